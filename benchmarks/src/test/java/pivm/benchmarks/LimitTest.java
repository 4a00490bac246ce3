package pivm.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LimitTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "12 × | 12.0 × (492 ms), CPU 600 ms | ok",
        "12 × | 12.1 × (492 ms) | ABOVE",
        "100 ms | 12 ms, 160 ms | ABOVE",
        "1 s | 0.51 s (up to date after 1.20 s) | ok",
        "at least 0.9 × | 0.89 × | BELOW",
        "at least 0.9 × | 1.10 × | ok"
      })
  void aFigureBeyondItsLimitIsMarked(String limit, String measured, String verdict) {
    assertThat(Limit.of(limit).verdict(measured)).contains(verdict);
  }

  @Test
  void aFigureInAnotherUnitNeverPasses() {
    assertThatIllegalArgumentException().isThrownBy(() -> Limit.of("2 s").verdict("1280 ms"));
  }
}
