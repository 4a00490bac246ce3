package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.run.ToyFaults.afterCall;
import static pivm.engine.run.ToyFaults.onCall;
import static pivm.engine.run.ToyPlanner.start;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.JournalRecord;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.work.OperationWorkers;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;

/** Runs single steps on the toy cluster, one run at a time. */
class ExecutorTest extends ExecutorFixture {

  @Test
  void stepsRunInThePlansOrderAndTheNextPlanIsEmpty() {
    var trial = new Trial(cluster);
    List<Wanted> wanted =
        List.of(
            Wanted.lxc(210, "a", Wanted.Power.RUNNING),
            Wanted.vm(310, "b", Wanted.Power.RUNNING).memory(1024));

    RunResult run = trial.run(wanted);

    trial.ranInOrder("210/create", "210/start", "310/create", "310/start");
    assertThat(run.state()).isEqualTo(RunState.DONE);
    assertThat(ToyPlanner.plan(wanted, cluster.as("root@pam", ToyFaults.NONE)).plan().isEmpty())
        .isTrue();
  }

  @Test
  void aFailureCancelsOnlyWhatWaitsForIt() {
    cluster.lxc(1);
    cluster.lxc(2);
    cluster.lxc(3);
    var trial =
        new Trial(
            cluster,
            ToyFaults.fates(id ->
                id.equals("1")
                    ? ToyFaults.Fate.failing("command failed: exit code 1")
                    : ToyFaults.Fate.GOOD));

    RunResult run = trial.run(start(1), start(2, "1/start"), start(3));

    Trial.ended(run, "1/start", StepStatus.FAILED, "exit code 1");
    Trial.ended(run, "2/start", StepStatus.SKIPPED, "depends on 1/start");
    Trial.ended(run, "3/start", StepStatus.DONE, "");
    assertThat(run.state()).isEqualTo(RunState.FAILED);
  }

  @Test
  void moreFailuresThanThePolicyBearsEndTheRun() {
    List<Step> steps = new ArrayList<>();
    for (int vmid = 1; vmid <= 9; vmid++) {
      cluster.lxc(vmid);
      steps.add(start(vmid));
    }
    var trial = new Trial(cluster, ToyFaults.fates(_ -> ToyFaults.Fate.failing("no")));

    RunResult run = trial.run(steps.toArray(Step[]::new));

    assertThat(run.tooManyFailures()).isTrue();
    assertThat(run.count(StepStatus.FAILED)).isEqualTo(6);
    Trial.ended(run, "9/start", StepStatus.CANCELLED, "more than 5 steps have failed");
  }

  @Test
  void aGuestThatMovesUnderTheCallIsFollowed() {
    cluster.lxc(1);
    var trial = new Trial(cluster, onCall("/status/start", 1, _ -> cluster.moveByOther(1, "b")));

    RunResult run = trial.run(start(1));

    assertThat(run.succeeded()).isTrue();
    trial.ranInOrder("1/start", "1/start");
    assertThat(cluster.effects).containsExactly("start 1");
  }

  @Test
  void aConcurrentEditIsNeverOverwritten() {
    ToyGuest guest = cluster.add(GuestType.QEMU, 1, "a", "vm-1");
    var trial =
        new Trial(cluster, onCall("/config", 1, _ -> cluster.editByOther(1, "memory", "777")));

    RunResult run = trial.run(List.of(Wanted.vm(1, "a", Wanted.Power.RUNNING).memory(2048)));

    Trial.ended(run, "1/configure", StepStatus.REFUSED, "somebody changed memory");
    Trial.ended(run, "1/start", StepStatus.SKIPPED, "1/configure");
    assertThat(guest.values).containsEntry("memory", "777");
  }

  @Test
  void anEditBetweenPlanAndRunIsNoticedBeforeAnythingIsSent() {
    cluster.add(GuestType.QEMU, 1, "a", "vm-1");
    var plan =
        ToyPlanner.plan(
            List.of(Wanted.vm(1, "a", Wanted.Power.STOPPED).memory(2048)),
            cluster.as("root@pam", ToyFaults.NONE));
    cluster.editByOther(1, "description", "mine");
    var trial = new Trial(cluster);

    RunResult run = trial.run(plan);

    Trial.ended(run, "1/snapshot", StepStatus.REFUSED, "changed by someone else");
    assertThat(trial.sent()).isEmpty();
  }

  @Test
  void aGuestOfSomebodyElseIsNeverAdopted() {
    var plan =
        ToyPlanner.plan(
            List.of(Wanted.lxc(5, "a", Wanted.Power.RUNNING)),
            cluster.as("root@pam", ToyFaults.NONE));
    var trial = new Trial(cluster, onCall("/lxc", 1, _ -> cluster.lxc(5)));

    RunResult run = trial.run(plan);

    Trial.ended(run, "5/create", StepStatus.FAILED, "this run");
    Trial.ended(run, "5/start", StepStatus.SKIPPED, "");
  }

  @Test
  void anHaMigrationIsFollowedThroughItsSecondTask() {
    cluster.lxc(1).ha = true;
    var trial = new Trial(cluster);

    RunResult run = trial.run(List.of(Wanted.lxc(1, "a", Wanted.Power.STOPPED).pinned("b")));

    assertThat(run.succeeded()).isTrue();
    assertThat(cluster.effects).containsExactly("migrate 1");
    assertThat(trial.events)
        .anyMatch(event ->
            event instanceof RunEvent.StepLog log && log.line().equals("starting migration"));
  }

  @Test
  void anHaMigrationThatFailsInItsSecondTaskHasFailed() {
    cluster.lxc(1).ha = true;
    var trial =
        new Trial(
            cluster,
            ToyFaults.fates(
                _ -> ToyFaults.Fate.failing("storage 'local-zfs' is not available on node 'b'")));

    RunResult run = trial.run(List.of(Wanted.lxc(1, "a", Wanted.Power.STOPPED).pinned("b")));

    Trial.ended(run, "1/migrate", StepStatus.FAILED, "not available on node 'b'");
  }

  @Test
  void aRailThatSaysNoRightBeforeTheStepKeepsItFromBeingSent() {
    cluster.lxc(1);
    List<String> asked = new ArrayList<>();
    StepGuard guard =
        new StepGuard() {
          @Override
          public List<Verdict> check(Step step, String node, @Nullable ObservedGuest guest) {
            asked.add("check " + step.id() + " on " + node);
            return List.of(
                new Verdict(Rail.RAM, step.id(), Verdict.Result.BLOCKED, "a has 19 % left"));
          }

          @Override
          public void ended(Step step, boolean done) {
            asked.add("ended " + step.id() + " " + done);
          }
        };

    RunResult run = new Trial(cluster).with(context -> context.withGuard(guard)).run(start(1));

    Trial.ended(run, "1/start", StepStatus.REFUSED, "ram: a has 19 % left");
    assertThat(asked).containsExactly("check 1/start on a", "ended 1/start false");
    assertThat(cluster.effects).isEmpty();
  }

  @Test
  void askedToEndItBeginsNothingNewAndFollowsWhatRuns() {
    cluster.lxc(1);
    cluster.lxc(2);
    var trial = new Trial(cluster);
    ToyFaults faults = afterCall("/1/status/start", _ -> trial.stop.ask());
    trial.with(context ->
        RunContexts.with(
            Trial.context(cluster, faults, Trial.USER, trial.records::add), trial.stop));

    RunResult run = trial.run(start(1), start(2));

    assertThat(run.interrupted()).isTrue();
    Trial.ended(run, "1/start", StepStatus.DONE, "");
    Trial.ended(run, "2/start", StepStatus.CANCELLED, "the run was stopped");
  }

  @Test
  void askedTwiceItLeavesWhatRunsToBeSettledLater() {
    ToyGuest guest = cluster.lxc(1);
    var trial = new Trial(cluster);
    ToyFaults faults =
        afterCall(
            "/1/status/start",
            _ -> {
              trial.stop.ask();
              trial.stop.ask();
            });
    trial.with(context ->
        RunContexts.with(
            Trial.context(cluster, faults, Trial.USER, trial.records::add), trial.stop));

    RunResult run = trial.run(start(1));

    Trial.ended(run, "1/start", StepStatus.UNSETTLED, "pivm resume");
    assertThat(trial.records).noneMatch(JournalRecord.RunEnded.class::isInstance);
    RunResumer.Report report = trial.resume();
    assertThat(report.settled()).isTrue();
    assertThat(report.findings())
        .singleElement()
        .satisfies(finding -> assertThat(finding.decision()).isEqualTo("done"));
    assertThat(guest.running).isTrue();
  }

  @Test
  void noSecretReachesJournalOrEvents() {
    ToyGuest guest = cluster.lxc(1);
    var set = new TreeMap<String, Setting>();
    set.put(
        "description",
        new Setting.Secret(new SecretReference(SecretReference.Source.ENV, "MY_PASSWORD")));
    Step step =
        ToyPlanner.step(
            new Operation.Configure(GuestType.LXC, 1, set, new TreeSet<>()), "configure", "a");
    var trial =
        new Trial(cluster)
            .with(context ->
                RunContexts.with(
                    context,
                    new RunServices(
                        _ -> "canary-4711", cluster.unlocker(), OperationWorkers.none())));

    assertThat(trial.run(step).succeeded()).isTrue();
    assertThat(guest.values).containsEntry("description", "canary-4711");
    assertThat(trial.records.toString() + trial.events).doesNotContain("canary");
    assertThat(trial.events.toString()).contains("--description \"$DESCRIPTION\"");
  }

  @Test
  void aRefusalOfProxmoxIsToldInItsOwnWords() {
    cluster.lxc(1);
    var trial =
        new Trial(
            cluster,
            onCall(
                "/status/start",
                1,
                call -> {
                  throw new ProxmoxException.Forbidden(
                      call, "Permission check failed (/vms/1, VM.PowerMgmt)", false);
                }));

    Trial.ended(trial.run(start(1)), "1/start", StepStatus.FAILED, "/vms/1, VM.PowerMgmt");
  }

  @Test
  void eachCallIsOnRecordWithTheConfigThatItRestsOnBeforeItIsSent() {
    ToyGuest guest = cluster.add(GuestType.QEMU, 1, "a", "vm-1");
    List<JournalRecord> before = new ArrayList<>();
    var trial = new Trial(cluster);
    String digest = guest.digest();
    ToyFaults look = onCall("/config", 1, _ -> before.addAll(trial.records));
    trial.with(_ -> Trial.context(cluster, look, Trial.USER, trial.records::add));

    assertThat(trial.run(configure("1024")).succeeded()).isTrue();
    assertThat(before)
        .last()
        .isInstanceOfSatisfying(
            JournalRecord.Intent.class,
            intent -> {
              assertThat(intent.step()).isEqualTo("1/configure");
              assertThat(intent.digest()).isEqualTo(digest);
            });
  }

  @Test
  void anEditBetweenTwoStepsOfARunIsNoticed() {
    cluster.add(GuestType.QEMU, 1, "a", "vm-1");
    Step start =
        ToyPlanner.step(new Operation.Start(GuestType.QEMU, 1), "start", "a", "1/configure");

    RunResult run =
        new Trial(cluster)
            .with(context -> context.withGuard(editingAfterEachStep()))
            .run(configure("1024"), start);

    Trial.ended(run, "1/start", StepStatus.REFUSED, "somebody changed memory");
  }

  @Test
  void anEditDuringARestartDoesNotLeaveTheGuestStopped() {
    ToyGuest guest = cluster.lxc(1);
    guest.running = true;
    Step shutdown = ToyPlanner.step(new Operation.Shutdown(GuestType.LXC, 1, 60), "reboot", "a");
    Step start = ToyPlanner.step(new Operation.Start(GuestType.LXC, 1), "start", "a", "1/reboot");

    RunResult run =
        new Trial(cluster)
            .with(context -> context.withGuard(editingAfterEachStep()))
            .run(shutdown, start);

    assertThat(Trial.result(run, "1/start").status()).isEqualTo(StepStatus.DONE);
    assertThat(cluster.guest(1).running).isTrue();
  }

  private StepGuard editingAfterEachStep() {
    return new StepGuard() {
      @Override
      public List<Verdict> check(Step step, String node, @Nullable ObservedGuest guest) {
        return List.of();
      }

      @Override
      public void ended(Step step, boolean done) {
        cluster.editByOther(1, "memory", "777");
      }
    };
  }

  @Test
  void aGuestThatSomebodyStartedSinceThePlanIsNotDestroyed() {
    ToyGuest guest = cluster.lxc(1);
    var plan =
        ToyPlanner.plan(
            List.of(Wanted.lxc(1, "a", Wanted.Power.ABSENT)),
            cluster.as("root@pam", ToyFaults.NONE));
    guest.running = true;

    RunResult run = new Trial(cluster).run(plan);

    Trial.ended(run, "1/destroy", StepStatus.REFUSED, "was stopped and is running now");
    assertThat(cluster.guests).containsKey(1);
  }

  @Test
  void withoutTheClusterLockNoStepIsSent() {
    cluster.lxc(1);
    var trial = new Trial(cluster).with(context -> context.withLock(new LostLock()));

    Trial.ended(trial.run(start(1)), "1/start", StepStatus.REFUSED, "cluster lock was lost");
    assertThat(trial.sent()).isEmpty();
  }
}
