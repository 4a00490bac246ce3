package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.rails.ScheduledSnapshot;

class SnapshotRotationTest {
  private final List<ScheduledSnapshot> kept = new ArrayList<>();
  private SnapshotRotation rotation = rotation("hourly=24,daily=7");
  private Instant now = Instant.parse("2026-10-15T10:00:30Z");
  private int taken;

  private static SnapshotRotation rotation(String schedule) {
    return new SnapshotRotation(SnapshotSchedule.parse(schedule), ZoneId.of("Europe/Rome"));
  }

  private void quarters(int count) {
    for (int round = 0; round < count; round++) {
      if (kept.isEmpty() || rotation.isDue(kept.getLast().taken(), now)) {
        kept.removeAll(rotation.spentBeforeTaking(kept, now));
        kept.add(new ScheduledSnapshot(100, now, ++taken));
        kept.removeAll(rotation.spent(kept, 0, now));
      }
      now = now.plus(Duration.ofMinutes(15));
    }
  }

  @Test
  void theEndOfSummerTimeNeitherDoublesNorSkipsAnHour() {
    quarters(4 * 24 * 13);

    assertThat(taken).isEqualTo(24 * 13);
    assertThat(kept.subList(0, 6))
        .extracting(one -> one.taken().toString().substring(8, 13))
        .containsExactly("21T22", "22T22", "23T22", "24T22", "25T23", "26T23");
    assertThat(kept).hasSize(6 + 24);
  }

  @Test
  void aClockThatJumpsAheadReplacesOneOfEachRule() {
    quarters(4 * 24 * 9);
    List<ScheduledSnapshot> before = new ArrayList<>(kept);
    now = now.plus(Duration.ofDays(400));

    quarters(1);

    before.removeAll(kept);
    assertThat(before).hasSize(2);
  }

  @Test
  void aClockThatKeepsFallingBackPrunesNoYoungDay() {
    rotation = rotation("daily=3");
    quarters(4 * (24 * 4 + 13));
    ScheduledSnapshot yesterday = kept.get(kept.size() - 2);

    for (int jump = 0; jump < 3; jump++) {
      now = now.minus(Duration.ofHours(2));
      quarters(8);
    }

    assertThat(kept).contains(yesterday);
  }

  @Test
  void aFullStorageLetsThemExpireButForTheLatest() {
    rotation = rotation("hourly=4");
    quarters(4 * 6);

    assertThat(rotation.spent(kept, 2, now.plusSeconds(3600))).isEqualTo(kept.subList(0, 2));
    assertThat(rotation.spent(kept, 50, now.plus(Duration.ofDays(3))))
        .isEqualTo(kept.subList(0, 3));
  }
}
