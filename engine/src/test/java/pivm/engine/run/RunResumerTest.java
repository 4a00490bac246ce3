package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static pivm.engine.run.ToyPlanner.snapshot;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.JournalRecord;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.proxmox.ApiCall;

/** Determines the outcome of a call that a killed run was about to send. */
class RunResumerTest {
  private final ToyCluster cluster = new ToyCluster();
  private final ToyGuest guest = cluster.lxc(1);

  /** A run that is killed before the request for the last snapshot reaches Proxmox. */
  private Trial killed(Step... steps) {
    int[] sent = {0};
    var trial =
        new Trial(
            cluster,
            new ToyFaults() {
              @Override
              public void before(ToyCluster all, ApiCall call) {
                if (!call.isRead() && ++sent[0] == steps.length) {
                  throw new Killed();
                }
              }

              @Override
              public Fate fate(String taskType, String id) {
                return new Fate(0.01, null, false);
              }
            });
    assertThatThrownBy(() -> trial.run(steps)).isInstanceOf(Killed.class);
    return trial;
  }

  private static void isNotDone(Trial trial) {
    assertThat(trial.resume().findings())
        .singleElement()
        .satisfies(finding -> assertThat(finding.decision()).isEqualTo("not-done"));
    assertThat(trial.records)
        .filteredOn(JournalRecord.Outcome.class::isInstance)
        .last()
        .satisfies(end ->
            assertThat(((JournalRecord.Outcome) end).result()).isEqualTo(StepStatus.CANCELLED));
    assertThat(trial.records.getLast()).isInstanceOf(JournalRecord.RunEnded.class);
  }

  @Test
  void aCallThatNeverArrivedIsNotDone() {
    isNotDone(killed(snapshot("one")));
    assertThat(guest.snapshots).isEmpty();
  }

  @Test
  void anEarlierStepsTaskIsNotTakenForIt() {
    isNotDone(killed(snapshot("one"), snapshot("two", "1/one")));
  }

  @Test
  void somebodyElsesTaskIsNotTakenForIt() {
    Trial trial = killed(snapshot("one"));
    cluster.snapshotByOther(1, "theirs");
    isNotDone(trial);
  }

  @Test
  void whatHaWasAskedForIsDoneOnlyWhenHaHasDoneIt() {
    guest.ha = true;
    var trial =
        new Trial(
            cluster,
            new ToyFaults() {
              @Override
              public void before(ToyCluster all, ApiCall call) {
                if (call.isRead() && call.path().contains(":hamigrate:")) {
                  throw new Killed();
                }
              }
            });
    List<Wanted> wanted = List.of(Wanted.lxc(1, "a", Wanted.Power.STOPPED).pinned("b"));
    assertThatThrownBy(() -> trial.run(wanted)).isInstanceOf(Killed.class);
    assertThat(cluster.effects).isEmpty();

    assertThat(trial.resume().findings())
        .singleElement()
        .satisfies(finding -> assertThat(finding.decision()).isEqualTo("done"));
    assertThat(cluster.effects).containsExactly("migrate 1");
  }

  @Test
  void aRunStaysOpenUntilItsNodeCanBeAsked() {
    Trial trial = killed(snapshot("one"));
    cluster.offline.add("a");

    assertThat(trial.resume().settled()).isFalse();
    assertThat(trial.records).noneMatch(JournalRecord.RunEnded.class::isInstance);

    cluster.offline.clear();
    isNotDone(trial);
  }
}
