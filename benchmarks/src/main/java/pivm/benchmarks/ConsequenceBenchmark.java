package pivm.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.consequence.ConsequenceNeeds;
import pivm.engine.rails.consequence.Consequences;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;

/**
 * Measures the share of consequences in a plan: 1,000 guests, 100 changes and 20,000 backups. The
 * cluster is simulated in the same process, so the plan never waits for a network.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 2)
@NullUnmarked
public class ConsequenceBenchmark {
  private static final int GUESTS = 1000;
  private static final int CHANGED = 100;
  private static final int BACKUPS_EACH = 20;

  private InProcess proxmox;
  private Observer observer;
  private DesiredState desired;
  private Inventory inventory;
  private List<Step> steps;

  @Setup
  public void prepare() {
    SimulatedCluster cluster = Samples.cluster(GUESTS);
    proxmox = new InProcess(cluster, 1);
    observer = Observer.overAsRoot(proxmox);
    proxmox.call(
        ApiCall.post("/cluster/backup")
            .with("id", "nightly")
            .with("all", true)
            .with("schedule", "02:00")
            .with("storage", "local")
            .with("prune-backups", "keep-daily=20"));
    Inventory all = observer.observe(ObservationRequest.everything());
    for (int vmid : all.guests().keySet()) {
      for (int day = 0; day < BACKUPS_EACH; day++) {
        cluster.addBackup(vmid, "local", Duration.ofDays(day));
      }
    }
    desired = Samples.desired(Samples.manifest(all, CHANGED));
    steps = wholePlan().plan().steps();
    if (steps.size() < CHANGED) {
      throw new IllegalStateException("only " + steps.size() + " steps were planned");
    }
  }

  /** Reads the cluster, plans and reviews. */
  @Benchmark
  public ReviewedPlan wholePlan() {
    var planner = new Planner(List.of(new GuestPlanner()));
    Inventory seen = observer.observe(ObservationRequest.of(planner.managed(desired)));
    inventory =
        observer.details(seen, planner.draft(desired, seen, PlanOptions.defaults()).needs());
    Plan plan = planner.plan(desired, inventory, PlanOptions.defaults());
    needs(plan.steps());
    return Rails.review(
        ReviewRequest.of(
            plan,
            inventory,
            desired,
            RailPolicy.defaults(),
            new Actor.Human("benchmark"),
            proxmox.now()));
  }

  /** Does the part of {@link #wholePlan} that only serves the consequences. */
  @Benchmark
  public int consequences() {
    return needs(steps) + new Consequences(inventory, steps, proxmox.now()).all().size();
  }

  private int needs(List<Step> planned) {
    var needs = new ConsequenceNeeds(inventory, planned, proxmox.now());
    return needs.backupNodes().size() + needs.hosted().size();
  }
}
