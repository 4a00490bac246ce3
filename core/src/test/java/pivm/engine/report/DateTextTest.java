package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class DateTextTest {
  @Test
  void theTimeInAQuestionIsShownInTheReadersZone() {
    String words = "at or before 9 Jan 2027 23:01 UTC, not 39 Jan 2027 18:01 UTC";
    assertThat(new DateText(ZoneId.of("Europe/Berlin"), Instant.EPOCH, false).inZone(words))
        .isEqualTo("at or before 10 Jan 2027 00:01 CET, not 39 Jan 2027 18:01 UTC");
    assertThat(new DateText(ZoneOffset.UTC, Instant.EPOCH, false).inZone(words)).isEqualTo(words);
  }

  @Test
  void theTimeInTheNameOfABackupIsLeftAlone() {
    var dates = new DateText(ZoneOffset.UTC, Instant.parse("2027-01-03T00:00:00Z"), false);

    assertThat(
            dates.moments(
                "pbs:backup/vm/420/2027-01-02T08:59:00Z was made on 2027-01-02T08:59:00Z"))
        .isEqualTo("pbs:backup/vm/420/2027-01-02T08:59:00Z was made on 2 Jan 08:59");
  }
}
