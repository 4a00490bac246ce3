package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedValueTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      nullValues = "-",
      textBlock =
          """
          # situation,                           here, agreed, cluster, counts, kept
          never held,                            -,    -,      -,       -,      -
          held everywhere,                       a,    a,      a,       a,      a
          held elsewhere,                        -,    -,      a,       a,      a
          replaced elsewhere,                    a,    a,      b,       b,      b
          released elsewhere,                    a,    a,      -,       -,      -
          held here,                             a,    -,      -,       a,      a
          replaced here,                         b,    a,      a,       b,      b
          released here,                         -,    a,      a,       -,      -
          sent without an answer,                a,    -,      a,       a,      a
          released on both sides,                -,    a,      -,       -,      -
          held on both sides,                    a,    -,      b,       b,      a
          replaced on both sides,                b,    a,      c,       c,      b
          released here and held anew elsewhere, -,    a,      b,       b,      b
          held anew here and released elsewhere, b,    a,      -,       b,      b
          """)
  void aReleaseOnlyEndsTheHoldThatItHasSeen(
      String situation,
      @Nullable String here,
      @Nullable String agreed,
      @Nullable String cluster,
      @Nullable String counts,
      @Nullable String kept) {
    var copy = new SharedValue<String>(here, agreed);
    SharedValue<String> next = copy.afterReading(cluster);
    assertThat(copy.merged(cluster)).as(situation).isEqualTo(counts);
    assertThat(next.value()).isEqualTo(kept);
    assertThat(next.merged(cluster)).isEqualTo(counts);
    assertThat(next.afterReading(cluster)).isEqualTo(next);
  }
}
