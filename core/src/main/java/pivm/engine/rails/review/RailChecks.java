package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AddressUse;
import pivm.engine.rails.MemoryEffect;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.VerdictDetail.Substitute;
import pivm.engine.rails.review.RailCheck.State;
import pivm.engine.rails.rule.BlastRadiusRail;
import pivm.engine.text.SpelledNumbers;

/**
 * Summarizes each rail's result. A rail that allows a step usually adds no verdict, so the numbers
 * in the summary are taken from the rail's input. A check doesn't count as passed if the facts that
 * it needs couldn't be read.
 */
public final class RailChecks {
  private static final int MOST = 4;

  private final ReviewedPlan reviewed;
  private final ReviewRequest request;
  private final IntPredicate guests;
  private final Predicate<String> nodes;
  private final Map<String, Step> all = new HashMap<>();
  private final List<Step> steps;
  private final ProjectedCluster after;
  private final List<RailCheck> checks = new ArrayList<>();

  private RailChecks(ReviewedPlan reviewed, IntPredicate guests, Predicate<String> nodes) {
    this.reviewed = reviewed;
    this.request = reviewed.request().withPlan(reviewed.plan());
    this.guests = guests;
    this.nodes = nodes;
    reviewed.plan().steps().forEach(step -> all.put(step.id(), step));
    this.steps = reviewed.plan().steps(step -> !reviewed.blockedSteps().contains(step.id()));
    this.after = new ProjectedCluster(request);
    steps.forEach(after::apply);
  }

  /**
   * Returns the result of each rail, limited to what the user may see.
   *
   * @param guests tests by VMID if the user may know about a guest
   * @param nodes tests if the user may know the memory of a node
   * @return blocking and asking rails first; empty for a plan without steps
   */
  public static List<RailCheck> of(
      ReviewedPlan reviewed, IntPredicate guests, Predicate<String> nodes) {
    if (reviewed.plan().steps().isEmpty()) {
      return List.of();
    }
    var result = new RailChecks(reviewed, guests, nodes);
    for (Rail rail : Rail.values()) {
      result.against(rail);
    }
    if (!result.steps.isEmpty()) {
      result.passed();
    }
    result.checks.sort(Comparator.comparing(RailCheck::state).thenComparing(RailCheck::rail));
    return List.copyOf(result.checks);
  }

  /** Adds the steps that a rail blocks and the questions that it asks. */
  private void against(Rail rail) {
    List<Verdict> blocked = of(rail, Verdict.Result.BLOCKED);
    if (!blocked.isEmpty()) {
      checks.add(
          new RailCheck(rail, rail.defers() ? State.WAITS : State.FORBIDS, describe(blocked)));
    }
    List<Verdict> asks = of(rail, Verdict.Result.CONFIRM);
    if (!asks.isEmpty()) {
      Set<String> names = names(asks);
      checks.add(
          new RailCheck(
              rail,
              State.ASKS,
              names.isEmpty()
                  ? "a change this large needs a person’s approval"
                  : some(names)
                      + (names.size() == 1 ? " needs" : " need")
                      + " a person’s approval"));
    }
  }

  private List<Verdict> of(Rail rail, Verdict.Result result) {
    return reviewed.verdicts().stream()
        .filter(one -> one.rail() == rail && one.result() == result)
        .toList();
  }

  /**
   * Returns the message of a single verdict. If there are several verdicts, only the guests' names
   * are returned, because the plan already shows the reasons.
   */
  private String describe(List<Verdict> verdicts) {
    Set<String> names = names(verdicts);
    Verdict first = verdicts.getFirst();
    if (first.step() == null) {
      return first.rail() == Rail.PLAN
          ? CountedNouns.of(verdicts.size(), "declared thing") + " can’t be planned"
          : first.summary();
    }
    boolean seen = verdicts.stream().allMatch(this::isSeen);
    return names.size() == 1 && seen ? some(names) + ": " + first.summary() : some(names);
  }

  private boolean isSeen(Verdict verdict) {
    Step step = step(verdict.step());
    return step == null || !step.onGuest() || guests.test(step.vmid());
  }

  private @Nullable Step step(@Nullable String id) {
    return id == null ? null : all.get(id);
  }

  /**
   * Returns the names of the guests that the verdicts refer to, hiding names that the user isn't
   * allowed to see.
   */
  private Set<String> names(List<Verdict> verdicts) {
    var names = new LinkedHashSet<String>();
    for (Verdict verdict : verdicts) {
      Step step = step(verdict.step());
      if (step != null) {
        names.add(isSeen(verdict) ? name(step) : "another guest");
      }
    }
    return names;
  }

  private String name(Step step) {
    return (!step.onGuest() && step.operation() instanceof Work work
            ? work.asSubject()
            : request.asSubject(step.vmid()))
        .shortName();
  }

  private static String some(Set<String> names) {
    return names.size() <= MOST ? SpelledNumbers.list(names) : SpelledNumbers.first(MOST, names);
  }

  /** Adds a result for each rail that the plan has passed. */
  private void passed() {
    quorum();
    managers();
    if (steps.stream().anyMatch(Step::onGuest)) {
      existence();
      addresses();
      memory();
      saved();
      destroyed();
      reach();
    }
    rights();
  }

  /** Merges a passed check into the rail's existing result. */
  private void add(Rail rail, boolean passed, String text) {
    var check = new RailCheck(rail, passed ? State.PASSED : State.OPEN, text);
    for (int i = 0; i < checks.size(); i++) {
      if (checks.get(i).rail() == rail) {
        checks.set(i, checks.get(i).and(check));
        return;
      }
    }
    checks.add(check);
  }

  /** True if a result was already recorded for the rail. */
  private boolean describe(Rail rail) {
    return checks.stream().anyMatch(one -> one.rail() == rail);
  }

  private void quorum() {
    if (describe(Rail.QUORUM)) {
      return;
    }
    Cluster cluster = request.inventory().cluster();
    long online = request.inventory().onlineNodes().size();
    int known = request.inventory().nodes().size();
    of(Rail.QUORUM, Verdict.Result.ALLOWED).stream()
        .findFirst()
        .ifPresent(verdict ->
            add(
                Rail.QUORUM,
                cluster.name() != null || cluster.quorate() != null,
                verdict.summary()
                    + (known > 1 ? "; " + online + " of " + known + " nodes are online" : "")));
  }

  private void managers() {
    List<Verdict> exceptions = of(Rail.MANAGERS, Verdict.Result.ALLOWED);
    add(
        Rail.MANAGERS,
        exceptions.isEmpty(),
        exceptions.isEmpty()
            ? "no other manager can change the cluster at the same time"
            : exceptions.getFirst().summary());
  }

  /** Adds a summary stating that the new guests' VMIDs are free. */
  private void existence() {
    Map<VerdictDetail.NewVmid, Set<String>> free = new LinkedHashMap<>();
    for (Verdict verdict : of(Rail.EXISTENCE, Verdict.Result.ALLOWED)) {
      Step step = step(verdict.step());
      if (step != null
          && guests.test(step.vmid())
          && verdict.detail() instanceof VerdictDetail.NewVmid found) {
        free.computeIfAbsent(found, _ -> new LinkedHashSet<>()).add(Integer.toString(step.vmid()));
      }
    }
    free.forEach((found, vmids) ->
        add(
            Rail.EXISTENCE,
            found.unused(),
            some(vmids) + (vmids.size() == 1 ? " is " : " are ") + found.state()));
    if (free.isEmpty() && !describe(Rail.EXISTENCE)) {
      add(Rail.EXISTENCE, true, CountedNouns.of(vmids().size(), "guest exists", "guests exist"));
    }
  }

  private SortedSet<Integer> vmids() {
    var vmids = new TreeSet<Integer>();
    steps.stream().filter(Step::onGuest).forEach(step -> vmids.add(step.vmid()));
    return vmids;
  }

  private void addresses() {
    int gained = 0;
    boolean shared = false;
    var all = new HashSet<AddressUse.Address>();
    for (int vmid : vmids()) {
      Set<AddressUse.Address> own = after.addresses().gained(vmid).keySet();
      gained += own.size();
      shared |=
          own.stream()
              .anyMatch(one -> !all.add(one) || !after.addresses().others(vmid, one).isEmpty());
    }
    if (describe(Rail.ADDRESSES) || gained == 0 || shared) {
      return;
    }
    long unread =
        request.inventory().guests().values().stream()
            .filter(guest -> guest.config() == null)
            .count();
    add(
        Rail.ADDRESSES,
        unread == 0,
        "no other guest has "
            + (gained == 1
                ? "the new MAC or IP address"
                : "any of the " + gained + " new addresses")
            + (unread == 0
                ? ""
                : ", as far as PIVM can tell: "
                    + CountedNouns.of(unread, "configuration is", "configurations are")
                    + " not readable"));
  }

  /** Reports the memory that remains free on each node where guests need more memory. */
  private void memory() {
    List<String> measured =
        reviewed.plan().steps().stream()
            .filter(step -> MemoryEffect.grants(step) && reviewed.measuresFirst(step))
            .map(Step::node)
            .toList();
    List<String> free = new ArrayList<>();
    boolean hidden = false;
    for (String node : request.inventory().nodes().keySet()) {
      NodeMemory.Known known = after.added(node) > 0 ? after.memory(node).known() : null;
      if (known != null && nodes.test(node)) {
        long freed = after.freed(node).stream().mapToLong(ProjectedCluster.Freed::bytes).sum();
        long promised = known.promised(request.policy().ramBasis()) + after.added(node) - freed;
        long left = Math.max(0, SpelledNumbers.percent(known.total() - promised, known.total()));
        // The run refuses a guest that would leave less.
        free.add(
            measured.contains(node)
                ? node + " at least " + request.policy().ramHeadroomPercent() + " %"
                : node + " " + left + " %");
      }
      hidden |= known != null && !nodes.test(node);
    }
    int limit = request.policy().ramHeadroomPercent();
    if (!free.isEmpty()) {
      add(
          Rail.RAM,
          true,
          "free afterwards: "
              + some(new LinkedHashSet<>(free))
              + "; "
              + limit
              + " % must stay free");
    } else if (hidden) {
      add(Rail.RAM, true, "at least " + limit + " % of each node's memory stays free");
    } else if (!describe(Rail.RAM)) {
      add(Rail.RAM, true, "no guest needs more memory");
    }
  }

  /** Adds the snapshots and backups from which changed guests can be restored. */
  private void saved() {
    var snapshots = new TreeSet<Integer>();
    var backups = new TreeSet<Integer>();
    var destroyed = new TreeSet<Integer>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.TakeSnapshot taken
          && OwnSnapshot.isLastingName(taken.name())) {
        snapshots.add(step.vmid());
      } else if (step.operation() instanceof Operation.Backup) {
        backups.add(step.vmid());
      } else if (step.operation() instanceof Operation.Destroy
          && request.inventory().guest(step.vmid()) != null) {
        destroyed.add(step.vmid());
      }
    }
    reviewed
        .backupsOnApproval()
        .forEach((vmid, offer) -> {
          if (offer.possible() && steps.stream().anyMatch(step -> step.vmid() == vmid)) {
            backups.add(vmid);
          }
        });
    destroyed.removeAll(backups);
    long without = allowed(Substitute.NONE);
    long recent = allowed(Substitute.RECENT_BACKUP);
    List<String> parts = new ArrayList<>();
    if (!snapshots.isEmpty()) {
      parts.add(
          CountedNouns.of(snapshots.size(), "guest gets", "guests get") + " one before the change");
    }
    if (!backups.isEmpty()) {
      parts.add(CountedNouns.of(backups.size(), "guest is", "guests are") + " backed up first");
    }
    long deleted =
        steps.stream()
            .map(Step::operation)
            .filter(one ->
                (one instanceof Operation.DeleteSnapshot old
                        && OwnSnapshot.isLastingName(old.name()))
                    || (one instanceof Operation.RemoveBackup backup && !backup.release()))
            .count();
    if (deleted > 0) {
      parts.add(
          CountedNouns.of(deleted, "earlier safety copy is", "earlier safety copies are")
              + " deleted");
    }
    if (recent > 0) {
      parts.add(CountedNouns.of(recent, "guest has", "guests have") + " a recent backup");
    }
    if (!destroyed.isEmpty()) {
      parts.add(
          CountedNouns.of(destroyed.size(), "guest is", "guests are")
              + " destroyed without a backup");
    }
    if (without > 0) {
      parts.add(
          CountedNouns.of(without, "guest is", "guests are")
              + " changed without a snapshot or backup, as the manifest allows");
    }
    if (!parts.isEmpty()) {
      add(Rail.SNAPSHOT, without == 0 && destroyed.isEmpty(), String.join("; ", parts));
    } else if (!describe(Rail.SNAPSHOT)) {
      add(Rail.SNAPSHOT, true, "no change needs one");
    }
  }

  /** Counts the allowed changes that use the given alternative to a snapshot. */
  private long allowed(Substitute substitute) {
    return of(Rail.SNAPSHOT, Verdict.Result.ALLOWED).stream()
        .filter(one ->
            one.detail() instanceof VerdictDetail.Protection instead
                && instead.means() == substitute)
        .count();
  }

  private void destroyed() {
    List<Verdict> approved = of(Rail.DESTRUCTIVE, Verdict.Result.ALLOWED);
    if (!approved.isEmpty()) {
      add(Rail.DESTRUCTIVE, true, some(names(approved)) + ": approved, or allowed by the manifest");
    } else if (!describe(Rail.DESTRUCTIVE)) {
      add(Rail.DESTRUCTIVE, true, "nothing is destroyed, stopped or restarted");
    }
  }

  private void reach() {
    if (!describe(Rail.BLAST_RADIUS)) {
      add(Rail.BLAST_RADIUS, true, BlastRadiusRail.figures(new ProjectedCluster(request)));
    }
  }

  private void rights() {
    if (!describe(Rail.RIGHTS) && !describe(Rail.TOKEN)) {
      add(
          Rail.RIGHTS,
          true,
          "PIVM may do "
              + (request.inventory().rights().everything()
                  ? "everything on this cluster"
                  : "everything that "
                      + CountedNouns.of(steps.size(), "step requires", "steps require")));
    }
  }
}
