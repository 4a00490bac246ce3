package pivm.engine.plan.stored;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.action.Action;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.request.Request;

/**
 * What a plan does, object by object. An approval covers a later plan of the same order if each
 * object in that plan has the same fingerprint, so work that has been done in the meantime is
 * simply skipped.
 *
 * @param objects the fingerprints by VMID, node or other object
 */
public record PlanEffect(SortedMap<String, String> objects) {

  /** The fingerprint of a guest that an earlier order of the same plan creates. */
  private static final String NEW = "new";

  /** How much about an object must stay the same. */
  public enum Depth {
    /** It is the same guest or node. The order does whatever is left to do on it. */
    IDENTITY,
    /**
     * A guest also gets the same values. Its steps depend on whether earlier orders leave it
     * running.
     */
    VALUES,
    /** It also gets the same steps. */
    STEPS,
    /** Its configuration and node are unchanged too. */
    CONFIG;

    /**
     * @param follows true if other orders run first, and may change the guests
     */
    public static Depth of(Order order, boolean follows) {
      if (order.isScheduled() || (follows && order.is(Action.Trait.SCHEDULABLE))) {
        return IDENTITY;
      }
      if (follows
          && !order.edits().isEmpty()
          && order.edits().stream().allMatch(one -> one.verb() == Edit.Verb.CHANGE)
          && !order.removesGuests()) {
        return VALUES;
      }
      return follows || order.request() != null || order.is(Action.Trait.SCHEDULABLE)
          ? STEPS
          : CONFIG;
    }
  }

  public PlanEffect {
    objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
  }

  public static PlanEffect ofNew(Collection<Integer> vmids) {
    var objects = new TreeMap<String, String>();
    vmids.forEach(vmid -> objects.put(vmid.toString(), NEW));
    return new PlanEffect(objects);
  }

  /**
   * Returns the effect of edits that only change manifests.
   *
   * @param before the present text of each edited file
   */
  public static PlanEffect ofFiles(SortedMap<String, String> before) {
    var objects = new TreeMap<>(before);
    objects.replaceAll((_, text) -> TextDigest.of(text, 8));
    return new PlanEffect(objects);
  }

  public static PlanEffect of(PreparedPlan prepared, Depth depth) {

    // An apply has no goal of its own: what it does depends on the manifests, which may change.
    return depth == Depth.IDENTITY && !(prepared.request() instanceof Request.Reconcile)
        ? identities(prepared)
        : steps(prepared, depth);
  }

  /** Moving the guests off a node only depends on the answers to its questions. */
  private static PlanEffect identities(PreparedPlan prepared) {
    var objects = new TreeMap<String, String>();
    var guests = new TreeSet<>(named(prepared.request()));
    for (Step step : prepared.planned().plan().steps()) {
      if (step.operation() instanceof PatchOperation) {
        guests.add(step.vmid());
      } else if (step.operation() instanceof HostOperation.Upgrade upgrade) {
        objects.put("node " + upgrade.node(), upgrade.node());
      }
    }
    guests.forEach(vmid -> objects.put(vmid.toString(), identity(prepared.planned(), vmid)));
    for (Step step : prepared.planned().plan().steps()) {
      if (step.operation() instanceof PatchOperation.Upgrading upgrade
          && upgrade.terms().app() != null) {
        objects.merge(
            Integer.toString(step.vmid()),
            TextDigest.of(upgrade.terms().app().text(), 8),
            String::concat);
      }
    }
    return new PlanEffect(objects);
  }

  private static Set<Integer> named(Request request) {
    return switch (request) {
      case Request.Act act -> act.vmids();
      case Request.BackUp backUp -> backUp.vmids();
      default -> Set.of();
    };
  }

  private static String identity(PlanningResult planned, int vmid) {
    ObservedGuest guest = planned.inventory().guest(vmid);
    return guest == null ? "" : GuestIdentity.label(guest);
  }

  private static PlanEffect steps(PreparedPlan prepared, Depth depth) {
    PlanningResult planned = prepared.planned();
    // Without the snapshots and backups that the rails and the answers add.
    Plan plan = planned.request().plan();
    // The fields include any pending changes that would take effect on a restart.
    Map<Integer, List<List<FieldChange>>> fields = new HashMap<>();
    for (Change change : plan.changes()) {
      Integer vmid = change.vmid();
      if (vmid != null) {
        fields
            .computeIfAbsent(vmid, _ -> new ArrayList<>())
            .add(
                change.fields().stream()
                    .filter(one -> one.effect() != ChangeEffect.REPORTED)
                    .toList());
      }
    }
    var objects = new TreeMap<String, String>();
    plan.steps().stream()
        .filter(step -> !ScheduledSteps.is(step.id()))
        .collect(
            Collectors.groupingBy(
                step -> step.onGuest() ? Integer.toString(step.vmid()) : step.unit()))
        .forEach((object, steps) -> {
          int vmid = steps.getFirst().vmid();
          if (depth == Depth.VALUES && steps.getFirst().onGuest()) {
            Set<String> values =
                fields.getOrDefault(vmid, List.of()).stream()
                    .flatMap(List::stream)
                    .filter(one -> !one.path().equals("power"))
                    .map(one -> one.path() + "=" + one.to())
                    .collect(Collectors.toSet());
            objects.put(
                object,
                Fingerprint.of(List.of()).and(List.of(identity(planned, vmid), values)).text());
            return;
          }
          List<Object> facts =
              new ArrayList<>(
                  List.of(identity(planned, vmid), fields.getOrDefault(vmid, List.of())));
          // The person has approved the plan for the guest of this name.
          Optional.ofNullable(planned.inventory().guest(vmid))
              .ifPresent(one -> facts.add(one.name()));
          if (depth == Depth.CONFIG) {
            facts.add(steps.getFirst().node());
            if (prepared.request() instanceof Request.Reconcile apply) {
              // These are the entry's values that the edit replaces, so a newer edit isn't
              // overwritten.
              facts.add(apply.requested().ofGuest(vmid));
            }
            Optional.ofNullable(plan.basis().get(vmid)).ifPresent(facts::add);
          }
          objects.put(object, Fingerprint.of(steps).and(facts).text());
        });
    return new PlanEffect(objects);
  }

  /** Returns the objects that an approved effect doesn't cover. */
  public SortedSet<String> beyond(PlanEffect approved) {
    var beyond = new TreeSet<String>();
    objects.forEach((object, now) -> {
      String then = approved.objects.get(object);
      if (!now.equals(then) && !NEW.equals(then)) {
        beyond.add(object);
      }
    });
    return beyond;
  }

  /** Returns the guests among the objects. */
  public SortedSet<Integer> guests() {
    return objects.keySet().stream()
        .filter(object -> object.chars().allMatch(Character::isDigit))
        .map(Integer::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
