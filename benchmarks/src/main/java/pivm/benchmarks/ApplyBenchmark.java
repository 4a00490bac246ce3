package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Task;

/**
 * Creates and starts containers on a simulated cluster, and compares the simulated duration with
 * the theoretical minimum for any order of the steps.
 */
final class ApplyBenchmark {
  private static final int NODES = 8;
  private static final int SPEED = 5;

  /**
   * @param seconds simulated time from the start of the first step to the end of the last
   * @param bound the theoretical minimum, assuming that each step takes as long as its task. It is
   *     the largest of three durations: the longest chain of dependent steps, the sum of the steps
   *     in any one lane, and the sum of any one node's steps divided by the node's number of slots
   */
  record Result(int steps, double seconds, double bound) {
    double ratio() {
      return seconds / bound;
    }
  }

  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .seed(1)
          .time(SimulatedTime.following(Instant.parse("2026-11-24T12:00:00Z"), SPEED))
          .nodes(Samples.nodes(NODES))
          .hardware(64, 1L << 40)
          .build();
  private final WaitLimits limits = WaitLimits.defaults();
  private final PipelineContext context;

  private ApplyBenchmark(Path state) {
    var proxmox = new InProcess(cluster, SPEED);
    context =
        new PipelineContext(
            new RunConnection(proxmox, Observer.overAsRoot(proxmox), "root@pam", null),
            new RunSettings(
                new Actor.Human("benchmark"), "benchmark", RailPolicy.defaults(), limits),
            new RunServices(reference -> "", GuestUnlocker.none(), OperationWorkers.none()),
            proxmox,
            new FileStore(state),
            new PreflightReader(
                    proxmox,
                    NodeShell.none(),
                    proxmox,
                    new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
                ::read,
            (_, _) -> ClusterLock.NONE,
            NodeShell.none());
  }

  static Result run(int containers) throws IOException, InterruptedException {
    return new ApplyBenchmark(Files.createTempDirectory("pivm-applying")).apply(containers);
  }

  private Result apply(int containers) throws InterruptedException {
    var pipeline = new Pipeline(context);
    PlanningResult planned =
        pipeline.plan(Samples.desired(manifest(containers)), Pipeline.ReviewInput.none());
    List<Answer> given =
        planned.reviewed().openConfirmations().stream()
            .map(question -> Answer.typed(question, Answer.When.NOW, question.word()))
            .toList();
    PlanningResult confirmed = given.isEmpty() ? planned : pipeline.again(planned, given);
    var took = new AtomicReference<Double>();
    try (PlanApplier applier = PlanApplier.begin(context, "benchmark")) {
      RunResult result =
          applier.run(
              confirmed,
              new StopSignal(),
              event -> {
                if (event instanceof RunEvent.RunEnded ended) {
                  took.set(ended.took().toMillis() / 1000.0);
                }
              });
      if (result.count(StepStatus.DONE) != confirmed.plan().steps().size()) {
        throw new IllegalStateException("not all was done: " + result.steps());
      }
    }
    return new Result(confirmed.plan().steps().size(), took.get(), bound(confirmed));
  }

  private static String manifest(int containers) {
    var text = new StringBuilder("[");
    for (int i = 0; i < containers; i++) {
      text.append(i == 0 ? "" : ",")
          .append(
              """
              {"type": "lxc", "vmid": %d, "hostname": "ct-%d", "node": "%s",
               "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
               "memory": 512, "cores": 1, "storage": "local-lvm:2",
               "net0": "name=eth0,bridge=vmbr0,ip=dhcp", "state": "running"}
              """
                  .formatted(1000 + i, i, String.format(Locale.ROOT, "pve-%02d", 1 + i % NODES)));
    }
    return text.append("]").toString();
  }

  private double bound(PlanningResult planned) {
    Map<String, Double> tasks = taskTimes();
    Map<String, Double> chains = new HashMap<>();
    Map<String, Double> lanes = new HashMap<>();
    Map<String, Double> nodes = new HashMap<>();
    for (Step step : planned.plan().steps()) {
      double takes = tasks.getOrDefault(step.vmid() + " " + type(step.operation()), 0.0);
      double before =
          step.after().stream().mapToDouble(id -> chains.getOrDefault(id, 0.0)).max().orElse(0);
      chains.put(step.id(), before + takes);
      step.lanes().forEach(lane -> lanes.merge(lane, takes, Double::sum));
      nodes.merge(step.node(), takes / limits.perNode(), Double::sum);
    }
    return Math.max(greatest(chains), Math.max(greatest(lanes), greatest(nodes)));
  }

  /**
   * Returns the average duration of each type of task, by guest type and task type. The task lists
   * have a resolution of one second.
   */
  private Map<String, Double> taskTimes() {
    Map<String, Double> sums = new HashMap<>();
    Map<String, Integer> counts = new HashMap<>();
    List<Task> all = cluster.with(state -> List.copyOf(state.tasks().all()));
    for (Task task : all) {
      sums.merge(task.type(), (double) (task.endSeconds() - task.startSeconds()), Double::sum);
      counts.merge(task.type(), 1, Integer::sum);
    }
    Map<String, Double> times = new HashMap<>();
    for (Task task : all) {
      times.put(
          task.id() + " " + task.type(),
          sums.getOrDefault(task.type(), 0.0) / counts.getOrDefault(task.type(), 1));
    }
    return times;
  }

  private static String type(Operation operation) {
    return switch (operation) {
      case Operation.Create _ -> "vzcreate";
      case Operation.Start _ -> "vzstart";
      default -> operation.getClass().getSimpleName();
    };
  }

  private static double greatest(Map<String, Double> sums) {
    return sums.values().stream().mapToDouble(Double::doubleValue).max().orElse(0);
  }
}
