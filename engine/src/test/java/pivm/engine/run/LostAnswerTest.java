package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.run.ToyFaults.afterCall;
import static pivm.engine.run.ToyFaults.onCall;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.JournalRecord;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;

/** Determines the outcome of a call whose response was lost. */
class LostAnswerTest {
  private final ToyCluster cluster = new ToyCluster();

  private static Step reboot(int vmid) {
    return ToyPlanner.step(new Operation.Reboot(GuestType.LXC, vmid, 60), "reboot", "a");
  }

  @Test
  void anAnswerLostAfterTheEffectIsFoundInTheTaskList() {
    cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            afterCall(
                "/status/reboot",
                call -> {
                  throw ToyFaults.lost(call);
                }));

    RunResult run = trial.run(reboot(1));

    assertThat(run.succeeded()).isTrue();
    assertThat(cluster.effects).containsExactly("reboot 1");
    trial.ranInOrder("1/reboot");
  }

  @Test
  void anAnswerLostBeforeTheEffectIsSentAgainOnceThatIsProven() {
    cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            onCall(
                "/status/reboot",
                1,
                call -> {
                  throw ToyFaults.lost(call);
                }));

    Duration took = trial.took(() -> trial.run(reboot(1)));

    assertThat(cluster.effects).containsExactly("reboot 1");
    trial.ranInOrder("1/reboot", "1/reboot");
    assertThat(took).isGreaterThan(WaitLimits.defaults().quiet());
  }

  @Test
  void ofTwoClonesOfOneTemplateTheRightOneIsFoundAgain() {
    cluster.lxc(9).values.put("template", "1");
    var trial =
        new Trial(
            cluster,
            afterCall(
                "/clone",
                call -> {
                  throw ToyFaults.lost(call);
                }));

    RunResult run =
        trial.run(
            List.of(
                Wanted.lxc(21, "a", Wanted.Power.STOPPED).from(9),
                Wanted.lxc(22, "a", Wanted.Power.STOPPED).from(9)));

    assertThat(run.succeeded()).isTrue();
    assertThat(cluster.effects).containsExactly("clone 21", "clone 22");
  }

  @Test
  void aCopyThatSomebodyElseMadeOfTheSameTemplateIsNotTakenForOurs() {
    cluster.lxc(9).values.put("template", "1");
    var trial =
        new Trial(
            cluster,
            onCall(
                "/clone",
                1,
                call -> {
                  cluster.copyByOther(9, 31, Trial.USER);
                  throw ToyFaults.lost(call);
                }));

    RunResult run = trial.run(List.of(Wanted.lxc(21, "a", Wanted.Power.STOPPED).from(9)));

    assertThat(run.succeeded()).isTrue();
    assertThat(cluster.guests).containsOnlyKeys(9, 21, 31);
  }

  @Test
  void anAnswerThatProxmoxsOwnProxyLostIsFoundToo() {
    cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            afterCall(
                "/status/reboot",
                call -> {
                  throw new ProxmoxException.NodeUnreachable(call, "596 Broken pipe", true);
                }));

    assertThat(trial.run(reboot(1)).succeeded()).isTrue();
    assertThat(cluster.effects).containsExactly("reboot 1");
  }

  @Test
  void aTaskIsFoundWhileItRunsAndWhateverTheNodesClockShows() {
    cluster.lxc(1);
    cluster.ahead = Duration.ofMinutes(-5);
    var trial =
        new Trial(
            cluster,
            new ToyFaults() {
              private boolean lost;

              @Override
              public void after(ToyCluster all, ApiCall call) {
                if (!lost) {
                  lost = true;
                  throw ToyFaults.lost(call);
                }
              }

              @Override
              public Fate fate(String taskType, String id) {
                return new Fate(20, null, false);
              }
            });

    assertThat(trial.run(reboot(1)).succeeded()).isTrue();
    assertThat(cluster.effects).containsExactly("reboot 1");
  }

  @Test
  void whatSomebodyElseDidMeanwhileIsNotTakenForIt() {
    ToyGuest guest = cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            onCall(
                "/snapshot",
                1,
                call -> {
                  cluster.snapshotByOther(1, "theirs");
                  throw ToyFaults.lost(call);
                }));

    assertThat(trial.run(ToyPlanner.snapshot("ours")).succeeded()).isTrue();
    assertThat(guest.snapshots).containsOnlyKeys("ours", "theirs");
  }

  @Test
  void whatAnotherStepDidIsNotTakenForIt() {
    ToyGuest guest = cluster.lxc(1);
    int[] sent = {0};
    var trial =
        new Trial(
            cluster,
            new ToyFaults() {
              @Override
              public void before(ToyCluster all, ApiCall call) {
                if (!call.isRead() && ++sent[0] == 2) {
                  throw ToyFaults.lost(call);
                }
              }

              @Override
              public Fate fate(String taskType, String id) {
                return new Fate(0.01, null, false);
              }
            });

    assertThat(
            trial.run(ToyPlanner.snapshot("one"), ToyPlanner.snapshot("two", "1/one")).succeeded())
        .isTrue();
    trial.ranInOrder("1/one", "1/two", "1/two");
    assertThat(guest.snapshots).containsOnlyKeys("one", "two");
  }

  @Test
  void aGuestThatSomebodyMadeMeanwhileIsNotAdopted() {
    var trial =
        new Trial(
            cluster,
            onCall(
                "/lxc",
                1,
                call -> {
                  cluster.lxc(5);
                  throw ToyFaults.lost(call);
                }));

    RunResult run = trial.run(List.of(Wanted.lxc(5, "a", Wanted.Power.RUNNING)));

    Trial.ended(run, "5/create", StepStatus.FAILED, "there is no record that PIVM created it");
    trial.ranInOrder("5/create");
  }

  @Test
  void aGuestThatSomebodyMadeBeforeTheSecondSendingIsNotAdopted() {
    int[] sent = {0};
    var trial =
        new Trial(
            cluster,
            onCall(
                "/lxc",
                2,
                call -> {
                  if (++sent[0] == 1) {
                    throw ToyFaults.lost(call);
                  }
                  cluster.lxc(5);
                }));

    RunResult run = trial.run(List.of(Wanted.lxc(5, "a", Wanted.Power.RUNNING)));

    Trial.ended(run, "5/create", StepStatus.FAILED, "this run");
    Trial.ended(run, "5/start", StepStatus.SKIPPED, "");
  }

  @Test
  void whatCannotBeToldIsNotSentAgain() {
    ToyGuest guest = cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            onCall(
                "/config",
                1,
                call -> {
                  cluster.editByOther(1, "memory", "777");
                  throw ToyFaults.lost(call);
                }));
    Step configure =
        ToyPlanner.step(
            new Operation.Configure(
                GuestType.LXC,
                1,
                new TreeMap<>(Map.of("memory", Setting.of("1024"))),
                new TreeSet<>()),
            "configure",
            "a");

    Trial.ended(trial.run(configure), "1/configure", StepStatus.FAILED, "the outcome is unknown");
    trial.ranInOrder("1/configure");
    assertThat(guest.values).containsEntry("memory", "777");
  }

  @Test
  void aNodeThatIsAwayForAMomentIsWaitedFor() {
    cluster.lxc(1);
    var trial = new Trial(cluster, new Away(Duration.ofSeconds(50)));

    assertThat(trial.run(reboot(1)).succeeded()).isTrue();
    assertThat(cluster.effects).containsExactly("reboot 1");
  }

  @Test
  void whatNobodyCanBeAskedAboutStaysOpen() {
    cluster.lxc(1);
    var trial = new Trial(cluster, new Away(Duration.ofHours(1)));

    RunResult run = trial.run(reboot(1));

    Trial.ended(run, "1/reboot", StepStatus.UNSETTLED, "pivm resume");
    assertThat(trial.records).noneMatch(JournalRecord.RunEnded.class::isInstance);
  }

  /** A node that loses the response to the first write and is then unreachable for some time. */
  private static final class Away implements ToyFaults {
    private final Duration time;
    private @Nullable Instant back;

    Away(Duration time) {
      this.time = time;
    }

    @Override
    public void before(ToyCluster cluster, ApiCall call) {
      if (back != null && cluster.now().isBefore(back)) {
        throw new ProxmoxException.NodeUnreachable(call, "No route to host", false);
      }
    }

    @Override
    public void after(ToyCluster cluster, ApiCall call) {
      if (back == null) {
        back = cluster.now().plus(time);
        throw ToyFaults.lost(call);
      }
    }
  }
}
