package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class ScheduledSnapshotTest {
  private final ScheduledSnapshot own =
      new ScheduledSnapshot(210, Instant.parse("2027-01-09T17:00:12.5Z"), 12);

  @Test
  void itIsRecognizedByItsStoredNameAndDescription() {
    assertThat(
            ScheduledSnapshot.of(
                210,
                "scheduled_20270109T170012Z",
                "PIVM took scheduled_20270109T170012Z as number 12 of guest 210, for keep_snapshots."
                    + " Edit this text to keep it.\n"))
        .isEqualTo(own);
    assertThat(OwnSnapshot.is(own.name(), own.description())).isFalse();
  }

  @Test
  void aRenamedEditedOrForeignOneIsTheUsers() {
    assertThat(ScheduledSnapshot.of(211, own.name(), own.description())).isNull();
    assertThat(ScheduledSnapshot.of(210, "good", own.description())).isNull();
    assertThat(ScheduledSnapshot.of(210, "scheduled_20270109T170013Z", own.description())).isNull();
    assertThat(ScheduledSnapshot.of(210, "scheduled_soon", own.description())).isNull();
    assertThat(ScheduledSnapshot.of(210, own.name(), own.description() + "\nbefore the import"))
        .isNull();
    assertThat(ScheduledSnapshot.of(210, "autohourly270109170012", "cv4pve-autosnap")).isNull();
  }
}
