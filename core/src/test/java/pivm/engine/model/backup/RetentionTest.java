package pivm.engine.model.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetentionTest {
  @Test
  void eachCountIsRead() {
    String text =
        "keep-last=1,keep-hourly=2,keep-daily=3,keep-weekly=4,keep-monthly=5,keep-yearly=6";
    assertThat(Retention.parse(text)).isEqualTo(new Retention(1, 2, 3, 4, 5, 6)).hasToString(text);
    assertThat(Retention.parse("keep-all=0,keep-daily=7").keepsAll()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"keep-all=1", "keep-all=0", "keep-last=0", "keep-all=1,keep-daily=0"})
  void withoutACountEverythingIsKept(String text) {
    assertThat(Retention.parse(text)).isEqualTo(Retention.KEEP_ALL).hasToString("keep-all=1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "keep-dayly=7|is not one of keep-last",
        "keep-all=1,keep-last=3|be combined",
        "keep-last=-1|whole number",
        "keep-last|whole number",
        "keep-last=1,keep-last=2|twice",
        "keep-last=1, keep-daily=2|is not one of"
      })
  void whatProxmoxRefusesIsRefused(String text, String reason) {
    assertThatThrownBy(() -> Retention.parse(text)).hasMessageContaining(reason);
  }
}
