package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static pivm.engine.run.ToyPlanner.start;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.review.Reviews;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/** Locked guests, and the remains of interrupted tasks. */
class LockedGuestTest {
  private final ToyCluster cluster = new ToyCluster();

  @Test
  void aLockThatGoesAwayIsWaitedFor() {
    ToyGuest guest = cluster.lxc(1);
    guest.lock = "backup";
    cluster.task(
        "a",
        "vzdump",
        "1",
        "root@pam",
        ToyFaults.Fate.GOOD,
        List.of(),
        () -> {
          guest.lock = null;
          return "OK";
        });
    var trial = new Trial(cluster);

    assertThat(trial.run(start(1)).succeeded()).isTrue();
    assertThat(trial.events)
        .anyMatch(event ->
            event instanceof RunEvent.Waiting waiting
                && waiting.reason().contains("locked (backup)"));
  }

  @Test
  void aLockThatStaysIsSkippedWithTheReason() {
    cluster.lxc(1).lock = "backup";
    var trial = new Trial(cluster);

    RunResult run = trial.run(start(1));

    Trial.ended(run, "1/start", StepStatus.SKIPPED, "\"backup\" for over 120 s");
    assertThat(trial.sent()).isEmpty();
  }

  @Test
  void aLockedGuestIsNotChangedEither() {
    cluster.lxc(1).lock = "backup";

    RunResult run = new Trial(cluster).run(ToyPlanner.snapshot("one"));

    Trial.ended(run, "1/one", StepStatus.SKIPPED, "\"backup\" for over 120 s");
  }

  @Test
  void aLockFileTimeoutIsTriedAgain() {
    cluster.lxc(1);
    int[] left = {2};
    var trial =
        new Trial(
            cluster,
            ToyFaults.fates(_ ->
                left[0]-- > 0
                    ? ToyFaults.Fate.failing(
                        "can't lock file '/run/lock/lxc/pve-config-1.lock' - got timeout")
                    : ToyFaults.Fate.GOOD));

    assertThat(trial.run(start(1)).succeeded()).isTrue();
    trial.ranInOrder("1/start", "1/start", "1/start");
    assertThat(cluster.effects).containsExactly("start 1");
  }

  @Test
  void aHalfMadeGuestOfACutOffTaskIsRemoved() {
    var trial = new Trial(cluster, ToyFaults.fates(_ -> ToyFaults.Fate.CUT_OFF));

    RunResult run = trial.run(List.of(Wanted.lxc(5, "a", Wanted.Power.STOPPED)));

    Trial.ended(run, "5/create", StepStatus.FAILED, "removed the incomplete guest 5");
    assertThat(cluster.guests).isEmpty();
    assertThat(cluster.volumes).isEmpty();
  }

  @Test
  void aContainerWhoseMakingWasCutOffIsNotChangedThoughItsLockIsGone() {
    ToyGuest halfMade = cluster.add(GuestType.LXC, 5, "a", "ct-5");
    ReviewedPlan plan =
        ToyPlanner.plan(
            List.of(Wanted.lxc(5, "a", Wanted.Power.RUNNING)),
            cluster.as(Trial.USER, ToyFaults.NONE));
    halfMade.values.remove("rootfs");
    plan = Reviews.allowed(ToyPlanner.of(plan.plan().steps(), new TreeMap<>()));

    RunResult run = new Trial(cluster).run(plan);

    Trial.ended(run, "5/start", StepStatus.REFUSED, "incomplete");
    assertThat(halfMade.running).isFalse();
  }

  @Test
  void aRemovalThatAKillCutOffAfterTheLockWasClearedIsEndedByTheNextRun() {
    var trial =
        new Trial(
            cluster,
            new ToyFaults() {
              private boolean killed;

              @Override
              public void before(ToyCluster all, ApiCall call) {
                if (!killed && call.method() == ApiCall.Method.DELETE) {
                  killed = true;
                  throw new Killed();
                }
              }

              @Override
              public Fate fate(String taskType, String id) {
                return Fate.CUT_OFF;
              }
            });
    assertThatThrownBy(() -> trial.run(List.of(Wanted.lxc(5, "a", Wanted.Power.STOPPED))))
        .isInstanceOf(Killed.class);
    assertThat(cluster.guest(5).lock).isNull();

    assertThat(trial.resume().settled()).isTrue();
    assertThat(cluster.guests).isEmpty();
  }

  @Test
  void withoutANodeShellTheCommandIsTold() {
    var trial =
        new Trial(cluster, ToyFaults.fates(_ -> ToyFaults.Fate.CUT_OFF))
            .with(context ->
                RunContexts.with(context, context.services().withUnlocker(GuestUnlocker.none())));

    RunResult run = trial.run(List.of(Wanted.lxc(5, "a", Wanted.Power.STOPPED)));

    Trial.ended(run, "5/create", StepStatus.FAILED, "pct unlock 5 && pct destroy 5 --purge 1");
  }

  private static Step backup() {
    var backup = new Operation.Backup(GuestType.LXC, 1, "store", "stop", "PIVM", null);
    return ToyPlanner.step(backup, "backup", "a");
  }

  @Test
  void theLockOfACutOffBackupIsCleared() {
    ToyGuest guest = cluster.lxc(1);
    var trial = new Trial(cluster, ToyFaults.fates(_ -> ToyFaults.Fate.CUT_OFF));

    Trial.ended(trial.run(backup()), "1/backup", StepStatus.FAILED, "removed the lock");
    assertThat(guest.lock).isNull();
  }

  /** The task of such a job contains no VMID, so a search for the guest's tasks doesn't find it. */
  @Test
  void theLockOfAJobOverManyGuestsIsLeftAlone() {
    ToyGuest guest = cluster.lxc(1);
    List<String> locks = new ArrayList<>();
    var trial =
        new Trial(
            cluster,
            ToyFaults.onCall(
                "/vzdump",
                1,
                _ -> {
                  guest.lock = "backup";
                  cluster.task(
                      "a",
                      "vzdump",
                      "",
                      "root@pam",
                      new ToyFaults.Fate(5, null, false),
                      List.of(),
                      () -> {
                        locks.add(String.valueOf(guest.lock));
                        guest.lock = null;
                        return "OK";
                      });
                }));

    trial.run(backup());
    cluster.settleDown();
    assertThat(locks).containsExactly("backup");
  }

  @Test
  void aLockThatAnotherJobMayHaveLeftIsForAPerson() {
    ToyGuest guest = cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            ToyFaults.onCall(
                "/vzdump",
                1,
                _ -> {
                  guest.lock = "backup";
                  cluster.task(
                      "a",
                      "vzdump",
                      "",
                      "root@pam",
                      ToyFaults.Fate.GOOD,
                      List.of(),
                      () -> "killed");
                }));

    Trial.ended(trial.run(backup()), "1/backup", StepStatus.FAILED, "pivm guest unlock 1");
    assertThat(guest.lock).isEqualTo("backup");
  }
}
