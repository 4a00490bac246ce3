package pivm.benchmarks;

import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.MemoryLedger;

/** Reviews a plan with many steps, and then checks each step again, as PIVM does during a run. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@NullUnmarked
public class RailsBenchmark {
  private static final Instant NOW = Instant.parse("2026-11-24T12:00:00Z");

  @Param("1000")
  public int guests;

  private ReviewRequest request;
  private ReviewedPlan reviewed;

  @Setup
  public void prepare() {
    Inventory inventory = withoutSnapshots(Samples.inventory(guests));
    DesiredState desired = Samples.desired(Samples.manifest(inventory, guests));
    Plan plan =
        new Planner(List.of(new GuestPlanner())).plan(desired, inventory, PlanOptions.defaults());
    request =
        ReviewRequest.of(
            plan, inventory, desired, RailPolicy.defaults(), new Actor.Human("benchmark"), NOW);
    List<Answer> given =
        review().openConfirmations().stream()
            .map(question -> Answer.typed(question, Answer.When.NOW, question.word()))
            .toList();
    request = request.withGiven(given);
    reviewed = review();
    if (reviewed.plan().steps().size() < guests || reviewed.runnable().isEmpty()) {
      throw new IllegalStateException(
          reviewed.plan().steps().size()
              + " steps, "
              + reviewed.runnable().size()
              + " of them runnable: "
              + reviewed.verdicts().stream().filter(Verdict::isBlocked).findFirst());
    }
  }

  /** Returns the guests, substituting an empty list for any snapshot list that hasn't been read. */
  private static Inventory withoutSnapshots(Inventory read) {
    var guests = new TreeMap<Integer, ObservedGuest>();
    read.guests().forEach((vmid, guest) -> guests.put(vmid, guest.withSnapshots(List.of())));
    return new Inventory(
        read.cluster(), read.nodes(), guests, read.storages(), read.rights(), read.unknown());
  }

  @Benchmark
  public ReviewedPlan review() {
    return Rails.review(request);
  }

  /** Checks all runnable steps, using fresh data for each step. */
  @Benchmark
  public int recheck() {
    var ledger = new MemoryLedger();
    int worse = 0;
    for (var step : reviewed.runnable()) {
      var facts =
          new FreshReadings(
              request.inventory(), NOW, WindowState.NONE, new TreeMap<>(), new TreeSet<>());
      for (Verdict verdict : Rails.recheck(reviewed, step, facts, ledger)) {
        worse += verdict.isBlocked() ? 1 : 0;
      }
      ledger.release(step.id());
    }
    return worse;
  }
}
