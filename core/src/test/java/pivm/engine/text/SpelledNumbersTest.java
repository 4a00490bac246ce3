package pivm.engine.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpelledNumbersTest {

  @Test
  void aListKeepsTheCommasInsideItsItems() {
    assertThat(SpelledNumbers.list(List.of("a", "b (run 1, root)", "c (run 2, root)")))
        .isEqualTo("a, b (run 1, root) and c (run 2, root)");
  }
}
