package pivm.engine.text.calendar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxmoxScheduleTest {
  private static final Instant TUESDAY_NOON = Instant.parse("2026-11-24T12:00:00Z");
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @CsvSource({
    "21:00, 2026-11-24T20:00:00Z",
    "21:00 UTC, 2026-11-24T21:00:00Z",
    "21:00UTC, 2026-11-24T21:00:00Z",
    "*/15, 2026-11-24T12:15:00Z",
    "*/15 UTC, 2026-11-24T12:15:00Z",
    "30, 2026-11-24T12:30:00Z",
    "*/2:00, 2026-11-24T13:00:00Z",
    "'2,22:30', 2026-11-24T21:30:00Z",
    "sat, 2026-11-27T23:00:00Z",
    "Saturday 2:0:30, 2026-11-28T01:00:30Z",
    "sat18:00, 2026-11-28T17:00:00Z",
    "fri..mon 04:00, 2026-11-27T03:00:00Z",
    "mon..fri 7..18:0/20, 2026-11-24T12:20:00Z",
    "sat *-1..7 15:00, 2026-12-05T14:00:00Z",
    "2031-02-03, 2031-02-02T23:00:00Z",
    "5/0:00, 2026-11-25T04:00:00Z",
    "semi-annually, 2026-12-31T23:00:00Z",
    "weekly UTC, 2026-11-30T00:00:00Z",
    "minutely, 2026-11-24T12:01:00Z",
    "monthly, 2026-11-30T23:00:00Z",
  })
  void theNextTimeIsFoundInTheNodesZone(String schedule, String next) {
    assertThat(ProxmoxSchedule.parse(schedule, BERLIN).next(TUESDAY_NOON))
        .isEqualTo(Instant.parse(next));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "UTC",
        "0 2 * * *",
        "25:00",
        "60",
        "*/60",
        "*/0",
        "*/24:00",
        "Daily",
        "daily 02:00",
        "mon-fri 04:00",
        "mon, tue 04:00",
        "*-*~1 03:00",
        "04:00 Europe/Berlin",
        "5..3:00",
        "*,5:00",
        "1,:00",
        "*-13-01",
        "1:2:3:4"
      })
  void whatProxmoxRefusesIsRefused(String schedule) {
    assertThatThrownBy(() -> ProxmoxSchedule.parse(schedule, BERLIN))
        .hasMessageStartingWith("'" + schedule + "' is not a schedule: ");
  }
}
