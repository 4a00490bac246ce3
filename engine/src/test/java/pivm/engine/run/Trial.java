package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.review.Reviews;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.history.Journal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.work.OperationWorkers;

/** A run on the toy cluster, with assertions. */
final class Trial {
  static final String USER = "pivm@pve!main";

  final ToyCluster cluster;
  final List<JournalRecord> records = Collections.synchronizedList(new ArrayList<>());
  final List<RunEvent> events = new ArrayList<>();
  final StopSignal stop = new StopSignal();
  private RunContext context;

  Trial(ToyCluster cluster, ToyFaults faults) {
    this.cluster = cluster;
    this.context = RunContexts.with(context(cluster, faults, USER, records::add), stop);
  }

  Trial(ToyCluster cluster) {
    this(cluster, ToyFaults.NONE);
  }

  static RunContext context(ToyCluster cluster, ToyFaults faults, String user, Journal journal) {
    return RunContexts.of(
            new Actor.Human("root"),
            user,
            cluster.as(user, faults),
            journal,
            cluster,
            RunServices.none().withUnlocker(cluster.unlocker()))
        .withLimits(WaitLimits.defaults().withParallelism(1, 1));
  }

  Trial with(java.util.function.UnaryOperator<RunContext> change) {
    context = change.apply(context);
    return this;
  }

  RunResult run(ReviewedPlan plan) {
    return new Executor(RunCause.NONE, null).run(plan, context, events::add);
  }

  RunResult run(List<Wanted> wanted) {
    return run(ToyPlanner.plan(wanted, cluster.as("root@pam", ToyFaults.NONE)));
  }

  RunResult run(Step... steps) {
    return run(Reviews.allowed(ToyPlanner.of(Arrays.asList(steps), new java.util.TreeMap<>())));
  }

  RunResumer.Report resume() {
    RunResumer resumer = resumer(cluster, ToyFaults.NONE);
    return resumer.settle(new Run("run-1", records, 0), records::add, Map.of());
  }

  static RunResumer resumer(ToyCluster cluster, ToyFaults faults) {
    var proxmox = cluster.as(USER, faults);
    return new RunResumer(
        proxmox,
        Observer.over(proxmox),
        cluster,
        WaitLimits.defaults(),
        new StopSignal(),
        cluster.unlocker(),
        OperationWorkers.none());
  }

  /** The sent steps in order; repeated ones appear more than once. */
  List<String> sent() {
    return records.stream()
        .filter(JournalRecord.Intent.class::isInstance)
        .map(each -> ((JournalRecord.Intent) each).step())
        .toList();
  }

  void ranInOrder(String... steps) {
    assertThat(sent()).containsExactly(steps);
  }

  static StepResult result(RunResult run, String step) {
    return run.steps().stream().filter(each -> each.step().equals(step)).findFirst().orElseThrow();
  }

  static void ended(RunResult run, String step, StepStatus status, String message) {
    assertThat(result(run, step).status()).as(result(run, step).message()).isEqualTo(status);
    assertThat(result(run, step).message()).contains(message);
  }

  Duration took(Runnable work) {
    var began = cluster.now();
    work.run();
    return Duration.between(began, cluster.now());
  }
}
