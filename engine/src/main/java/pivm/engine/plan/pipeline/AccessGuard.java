package pivm.engine.plan.pipeline;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.AccessTransition;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.AccessReader;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.review.AccessBounds;
import pivm.engine.rails.review.PersonalSteps;
import pivm.engine.report.NameList;
import pivm.engine.run.StepGuard;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Guards a run's changes to access: picks the login that sends them, checks each against the
 * current permissions, and compares its predicted effect with Proxmox's own answers.
 */
final class AccessGuard implements StepGuard {
  private static final int QUESTIONS_A_STEP = 4;
  private static final int QUESTIONS_A_RUN = 200;

  private final PipelineContext context;
  private final StepGuard rails;
  private final PersonalSteps personal;
  private final @Nullable Proxmox person;
  private final @Nullable AccessBounds bounds;
  private final Map<String, AccessBounds.Trial> predicted = new ConcurrentHashMap<>();
  private final AtomicInteger asked = new AtomicInteger();
  private volatile boolean mispredicted;

  /** Each takes a call, so a pool is only read again after the run has changed it or a storage. */
  private final Map<String, Set<String>> poolStorages = new ConcurrentHashMap<>();

  /**
   * @param person the approver's own connection; null if there is none
   */
  AccessGuard(
      PipelineContext context, PlanningResult planned, StepGuard rails, @Nullable Proxmox person) {
    this.context = context;
    this.rails = rails;
    this.person = person;
    personal = planned.reviewed().personal();
    bounds =
        onlyCreatesUnusedObjects(planned)
            ? null
            : AccessBounds.of(planned.request(), planned.reviewed().runnable());
  }

  /**
   * New pools through which nobody gains anything aren't worth reading all permissions for each.
   */
  private static boolean onlyCreatesUnusedObjects(PlanningResult planned) {
    return planned.reviewed().consequences().stream()
            .noneMatch(one -> one.topic() == Consequence.Topic.ACCESS)
        && planned.reviewed().runnable().stream()
            .allMatch(step ->
                !AccessSteps.isWrite(step)
                    && step.operation() instanceof ObjectOperation write
                    && write.action() == ChangeAction.CREATE);
  }

  @Override
  public @Nullable Proxmox accessSender(Step step) {
    if (!AccessSteps.isWrite(step)) {
      return null;
    }
    return person != null || personal.includes(step) ? person : context.proxmox();
  }

  @Override
  public @Nullable Proxmox rootSender(Step step) {
    return personal.root().contains(step.id()) ? person : null;
  }

  @Override
  public List<Verdict> check(Step step, String node, @Nullable ObservedGuest guest) {
    if (person == null && personal.root().contains(step.id())) {
      return List.of(Rail.RIGHTS.blocks(step, "only root's own login may send this"));
    }
    String objection =
        bounds != null && bounds.steps().stream().anyMatch(one -> one.id().equals(step.id()))
            ? objection(step, bounds)
            : null;
    return objection == null
        ? rails.check(step, node, guest)
        : List.of(Rail.DESTRUCTIVE.blocks(step, objection + "; plan again"));
  }

  @Override
  public @Nullable ObservedGuest justReviewed(Step step) {
    return rails.justReviewed(step);
  }

  private @Nullable String objection(Step step, AccessBounds bounds) {
    if (mispredicted) {
      return "an earlier change to access didn't have the predicted effect";
    }
    Inventory cluster = context.observer().outline();
    AccessState state =
        AccessReader.read(context.proxmox(), cluster, !step.onGuest(), poolStorages);
    if (!state.isComparable()) {
      return AccessGap.describe(state.gaps());
    }
    AccessBounds.Trial trial = bounds.attempt(step, new AccessEvaluator(state));
    predicted.put(step.id(), trial);
    String violation =
        trial.violation() == null && person == null && AccessSteps.isWrite(step)
            ? trial.change().gainBeyond(List.of(bounds.old()))
            : trial.violation();
    return violation == null
        ? null
        : "the change would now " + violation + ", which nobody has approved";
  }

  @Override
  public @Nullable String verify(Step step, Consumer<String> remarks) {
    AccessBounds.Trial trial = predicted.remove(step.id());
    if (trial == null) {
      return null;
    }
    try {
      for (AccessTransition.Shift shift : sample(trial)) {
        int number = asked.incrementAndGet();
        if (number == QUESTIONS_A_RUN + 1) {
          remarks.accept(
              "further permissions are not compared with the prediction: the limit is "
                  + QUESTIONS_A_RUN
                  + " in a run");
        }
        String difference = number > QUESTIONS_A_RUN ? null : difference(shift, trial.after());
        if (difference != null) {
          mispredicted = true;
          return difference;
        }
      }
    } catch (ProxmoxException unread) {
      remarks.accept(
          "the new permissions were not compared with the prediction: " + unread.getMessage());
    }
    return null;
  }

  /**
   * Spreads the questions over the changed accounts and paths. A hidden pool may add to any answer.
   */
  private static List<AccessTransition.Shift> sample(AccessBounds.Trial trial) {
    AccessState state = trial.after().state();
    List<AccessTransition.Shift> all =
        trial.change().shifts().stream()
            .filter(one ->
                !one.holder().isGroup() && state.exists(one.holder()) && !one.path().endsWith("*"))
            .filter(one -> state.gaps().isEmpty() || !one.path().matches("/(vms|storage)/.*"))
            .toList();
    int count = Math.min(all.size(), QUESTIONS_A_STEP);
    return IntStream.range(0, count).mapToObj(i -> all.get(i * all.size() / count)).toList();
  }

  private @Nullable String difference(AccessTransition.Shift shift, AccessEvaluator after) {
    String path = shift.path();
    Set<String> expected = after.on(shift.holder(), path).privileges();
    ApiCall call = Permissions.CALL.with("userid", shift.holder().id()).with("path", path);
    Set<String> found = Permissions.read(context.proxmox(), call).on(path);
    List<String> differing =
        Stream.concat(
                found.stream().filter(one -> !expected.contains(one)).map(one -> "has " + one),
                expected.stream().filter(one -> !found.contains(one)).map(one -> "lacks " + one))
            .sorted()
            .toList();
    return differing.isEmpty()
        ? null
        : "the change was made, but contrary to the plan, Proxmox says that on "
            + path
            + ", "
            + shift.holder().id()
            + " "
            + NameList.some(differing, 4)
            + "; check the account in Proxmox, under Permissions";
  }

  @Override
  public void ended(Step step, boolean done) {
    if (step.operation() instanceof ObjectOperation write) {
      poolStorages.keySet().removeIf(pool -> write.isOfStorage() || pool.equals(write.id()));
    }
    rails.ended(step, done);
  }
}
