package pivm.engine.model.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotScheduleTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hourly=24,daily=7                | hourly=24,daily=7
          Daily = 7; HOURLY: 24            | hourly=24,daily=7
          keep-monthly=3 keep-weekly=4,    | weekly=4,monthly=3
          hourly=0,daily=7                 | daily=7
          hourly=0                         | off
          OFF                              | off
          """)
  void itIsReadAsPeopleWriteIt(String written, String meant) {
    assertThat(SnapshotSchedule.parse(written)).hasToString(meant);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          24                    | is not a period with a number
          hourli=24             | is not one of hourly, daily, weekly, monthly
          hourly=-1             | hourly needs a whole number
          daily=1,daily=2       | daily is given twice
          hourly=168,daily=33   | at most 200
          ,                     | names no period
          """)
  void aMistakeIsNamed(String written, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SnapshotSchedule.parse(written))
        .withMessageContaining(reason);
  }
}
