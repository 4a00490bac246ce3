package pivm.engine.kinds.guest.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupDateTest {

  private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-10T12:00:00+01:00");

  @ParameterizedTest
  @CsvSource({
    "2026-03-01, 2026-03-01T22:59:59Z",
    "2026/3/1, 2026-03-01T22:59:59Z",
    "2026_03_01, 2026-03-01T22:59:59Z",
    "2026-03-01 02:00, 2026-03-01T01:00:59Z",
    "2026-03-01T02:00:04, 2026-03-01T01:00:04Z",
    "2026_03_01-02_00_04, 2026-03-01T01:00:04Z",
    "2026-03-01T02:00:04Z, 2026-03-01T02:00:04Z",
    "today, 2026-03-10T22:59:59Z",
    "Yesterday, 2026-03-09T22:59:59Z",
    "yesterday 22:14, 2026-03-09T21:14:59Z",
    "2:00, 2026-03-10T01:00:59Z",
    "24 DEC, 2025-12-24T22:59:59Z",
    "1 March 2025 02:00, 2025-03-01T01:00:59Z",
    "12:00, 2026-03-10T11:00:59Z",
    "14:00, 2026-03-09T13:00:59Z",
    "30m, 2026-03-10T10:30:00Z",
    "1w, 2026-03-03T22:59:59Z",
    "3d, 2026-03-07T22:59:59Z",
    "2 hours ago, 2026-03-10T09:00:00Z",
  })
  void aDateMeansItsLastSecond(String text, Instant end) {
    assertThat(BackupDate.end(text, NOW)).isEqualTo(end);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soon", "2026-02-30", "03/01/2026", "25:00", "31 Feb 2026"})
  void whatIsNoDateIsRefusedWithExamples(String text) {
    assertThatThrownBy(() -> BackupDate.end(text, NOW)).hasMessageContaining("such as 2026-12-24");
  }
}
