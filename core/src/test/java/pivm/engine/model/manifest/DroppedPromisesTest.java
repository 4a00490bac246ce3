package pivm.engine.model.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DroppedPromisesTest {
  private static DesiredState promising(String text) {
    List<String> lines = List.of(text.split("; "));
    return new DesiredState(
        List.of(),
        text.contains("->") ? new Promises(lines, List.of()) : new Promises(List.of(), lines));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          never a -> b 22 | never a -> b # wider | 0
          never a -> b 22, 80 | never a -> b ssh; never a -> b 80 | 0
          never a -> b | never a -> b except 443 | 1
          never a -> b 22 | always a -> b 22 | 1
          never a -> b | never a -> c | 1
          only a@pve can delete db | nobody can delete db | 0
          only a@pve can delete db | only a@pve, b@pve can delete db | 1
          a@pve can never delete db | a@pve, b@pve can never delete db | 0
          a@pve, b@pve can never delete db | a@pve can never delete db | 1
          nobody can delete db | nobody can console db | 1
          """)
  void onlyWhatCoversLessCounts(String before, String after, int dropped) {
    assertThat(new DroppedPromises(promising(before), promising(after)).all()).hasSize(dropped);
  }
}
