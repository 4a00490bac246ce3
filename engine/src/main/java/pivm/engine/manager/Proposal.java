package pivm.engine.manager;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.pipeline.PlanRenewal;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.report.TextTable;

/**
 * A reviewed plan with its request.
 *
 * @param settled notes about guests that match already, or that an earlier run left unfinished
 * @param leftOut by VMID, the reason why a container is left out
 * @param packages the packages that nodes would get; null if that wasn't requested
 * @param remains the parts that an undo leaves as they are
 * @param edits the entries of guests after the run
 * @param renewal updates the plan once its run has the cluster's lock
 */
public record Proposal(
    Request request,
    PlanningResult planned,
    List<String> settled,
    SortedMap<Integer, String> leftOut,
    @Nullable TextTable packages,
    List<UndoRemainder> remains,
    List<EntryEdit> edits,
    PlanRenewal renewal) {
  public Proposal {
    settled = List.copyOf(settled);
    remains = List.copyOf(remains);
    edits = List.copyOf(edits);
    leftOut = Collections.unmodifiableSortedMap(new TreeMap<>(leftOut));
  }

  /** Constructor for a plan that doesn't change manifests. */
  Proposal(
      Request request,
      PlanningResult planned,
      List<String> settled,
      SortedMap<Integer, String> leftOut,
      @Nullable TextTable packages,
      PlanRenewal renewal) {
    this(request, planned, settled, leftOut, packages, List.of(), List.of(), renewal);
  }

  static Proposal of(Request request, PlanningResult planned) {
    return new Proposal(request, planned, List.of(), new TreeMap<>(), null, PlanRenewal.none());
  }

  /** Adds notes to be shown before the plan. */
  Proposal remarking(List<String> more) {
    List<String> all = new ArrayList<>(more);
    all.addAll(settled);
    return new Proposal(request, planned, all, leftOut, packages, remains, edits, renewal);
  }

  /** Removes some steps, and everything else that concerns their guests. */
  Proposal without(Collection<String> steps) {
    PlanningResult rest = planned.without(steps);
    SortedSet<Integer> gone = guests(planned);
    gone.removeAll(guests(rest));
    return new Proposal(
        request,
        rest,
        settled,
        leftOut,
        packages,
        remains,
        edits.stream().filter(edit -> !gone.contains(edit.vmid())).toList(),
        renewal);
  }

  /** Returns the guests that the plan changes. */
  static SortedSet<Integer> guests(PlanningResult planned) {
    var guests = new TreeSet<Integer>();
    planned.plan().steps().stream().filter(Step::onGuest).forEach(step -> guests.add(step.vmid()));
    return guests;
  }

  /** Replaces the judged plan. */
  Proposal with(PlanningResult judged) {
    return new Proposal(request, judged, settled, leftOut, packages, remains, edits, renewal);
  }
}
