package pivm.engine.plan.result;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionEditor;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.memory.FieldSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.Rails;
import pivm.engine.report.LeftoverReport;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;

/**
 * A reviewed plan with its request.
 *
 * @param settled notes about guests that match already, or that an earlier run left unfinished
 * @param leftOut the reason why each container is left out, by VMID
 * @param packages the packages that nodes would get; null if that wasn't requested
 * @param remains the parts that an undo leaves as they are
 * @param edits the entries of guests after the run
 * @param objectEdits the entries of storages, pools and the like after the run
 * @param renewal updates the plan once its run has acquired the cluster's lock
 * @param texts how an undo gives entries their earlier text; null if it doesn't
 * @param leftovers what a clean-up has found; null for other requests
 */
public record PreparedPlan(
    Request request,
    PlanningResult planned,
    List<String> settled,
    SortedMap<Integer, String> leftOut,
    @Nullable TextTable packages,
    List<UndoRemainder> remains,
    List<EntryEdit> edits,
    List<ManifestChange> objectEdits,
    PlanRenewal renewal,
    @Nullable TextUndo texts,
    @Nullable LeftoverReport leftovers) {
  public PreparedPlan {
    settled = List.copyOf(settled);
    remains = List.copyOf(remains);
    edits = List.copyOf(edits);
    objectEdits = List.copyOf(objectEdits);
    leftOut = Collections.unmodifiableSortedMap(new TreeMap<>(leftOut));
  }

  /** Constructor for a plan that doesn't change manifests. */
  public PreparedPlan(
      Request request,
      PlanningResult planned,
      List<String> settled,
      SortedMap<Integer, String> leftOut,
      @Nullable TextTable packages,
      PlanRenewal renewal) {
    this(
        request, planned, settled, leftOut, packages, List.of(), List.of(), List.of(), renewal,
        null, null);
  }

  public static PreparedPlan of(Request request, PlanningResult planned) {
    return of(request, planned, PlanRenewal.none());
  }

  public static PreparedPlan of(Request request, PlanningResult planned, PlanRenewal renewal) {
    return new PreparedPlan(request, planned, List.of(), new TreeMap<>(), null, renewal);
  }

  /** Adds notes to be shown before the plan. */
  public PreparedPlan remarking(List<String> more) {
    List<String> all = new ArrayList<>(more);
    all.addAll(settled);
    return new PreparedPlan(
        request,
        planned,
        all,
        leftOut,
        packages,
        remains,
        edits,
        objectEdits,
        renewal,
        texts,
        leftovers);
  }

  /**
   * Removes the given steps from the plan, along with everything else that concerns those steps'
   * guests.
   */
  public PreparedPlan without(Collection<String> steps) {
    PlanningResult rest = planned.without(steps);
    SortedSet<Integer> gone = guests(planned);
    gone.removeAll(guests(rest));
    return new PreparedPlan(
        request,
        rest,
        settled,
        leftOut,
        packages,
        remains,
        editsWithout(steps).stream().filter(edit -> !gone.contains(edit.vmid())).toList(),
        objectEditsWithout(steps),
        renewal,
        texts,
        leftovers);
  }

  /** Adds a reason why an object isn't changed. */
  public PreparedPlan blocking(Obstacle obstacle) {
    ReviewRequest more = planned.request().withPlan(planned.request().plan().with(obstacle));
    return with(planned.withReview(more, Rails.review(more)));
  }

  /** True if manifests change too. */
  public boolean editsManifests() {
    return !edits.isEmpty() || !objectEdits.isEmpty() || !textLines().isEmpty();
  }

  /** Says which entries get their earlier text, where that differs from reverting their fields. */
  public List<TextUndo.Line> textLines() {
    return texts == null ? List.of() : texts.lines();
  }

  /** Returns the edits of guests' entries that the {@link #textLines} don't replace. */
  public List<EntryEdit> shownEdits() {
    return edits(null).stream().filter(edit -> !isReplaced(Address.guest(edit.vmid()))).toList();
  }

  /** Returns the same for other objects, in {@link #words}. */
  public List<String> shownObjectEdits() {
    return objectEdits(null).stream()
        .filter(edit ->
            edit instanceof ManifestChange.SetObject one
                ? !isReplaced(Address.of(one.collection(), one.id()))
                : !objects(edit).allMatch(this::isReplaced))
        .map(PreparedPlan::words)
        .toList();
  }

  private boolean isReplaced(Address object) {
    return texts != null
        && texts.replaced().touches(new FieldSet.Field(object.kind(), object.id(), FieldSet.ANY));
  }

  /**
   * Returns the manifest edits for the objects that have reached their planned state.
   *
   * @param result null if nothing had to be run
   */
  public List<ManifestChange> objectEdits(@Nullable RunResult result) {
    return objectEditsWithout(unfinished(result));
  }

  /** Returns the edits to guests' entries, without those that follow an unfinished object. */
  public List<EntryEdit> edits(@Nullable RunResult result) {
    return editsWithout(unfinished(result));
  }

  /** Returns the ids of the steps that haven't succeeded; none if nothing had to be run. */
  public static Set<String> unfinished(@Nullable RunResult result) {
    return result == null ? Set.of() : result.ids(step -> !step.done());
  }

  private List<EntryEdit> editsWithout(Collection<String> steps) {
    List<EntryEdit> kept = new ArrayList<>(edits);
    for (Address left : objectsLeft(steps)) {
      ClusterCollection row = ClusterCollections.find(left.kind());
      if (row != null) {
        kept.removeIf(edit -> {
          DesiredGuest guest = planned.desired().guest(edit.vmid());
          return guest != null && row.guestEnd().concerns(edit, guest, left.id());
        });
      }
    }
    return kept;
  }

  private List<ManifestChange> objectEditsWithout(Collection<String> steps) {
    Set<Address> left = objectsLeft(steps);
    return objectEdits.stream().filter(one -> objects(one).noneMatch(left::contains)).toList();
  }

  private static Stream<Address> objects(ManifestChange edit) {
    return switch (edit) {
      case ManifestChange.SetObject one ->
          Stream.of(ClusterCollections.get(one.collection()).asSubject(one.id()).address());
      case ManifestChange.SetFirewalls(var fields) ->
          fields.keySet().stream().map(owner -> FirewallOperation.subject(owner).address());
      case ManifestChange.SetNetwork one ->
          Stream.of(Address.network(one.id().split("/", 2)[0], ""));
      default -> Stream.empty();
    };
  }

  /** Returns the guests whose entries {@link #objectEdits} change. */
  public List<Integer> guestsOfObjectEdits(@Nullable RunResult result) {
    return objectEdits(result).stream()
        .flatMap(PreparedPlan::objects)
        .filter(Address::isGuest)
        .map(Address::vmid)
        .toList();
  }

  private Set<Address> objectsLeft(Collection<String> steps) {
    var left = new HashSet<Address>();
    planned.plan().obstacles().forEach(one -> left.add(one.about().address()));
    for (Step step : planned.plan().steps()) {
      if (steps.contains(step.id()) && step.operation() instanceof Work write) {
        left.add(write.asSubject().address());
      }
    }
    return left;
  }

  /** {@code storage nas: content=backup}. */
  public static String words(ManifestChange change) {
    return switch (change) {
      case ManifestChange.SetObject edit ->
          subject(edit)
              + ": "
              + String.join(", ", edit.fields()).replace("\n", CollectionEditor.NEXT_LINE);
      case ManifestChange.SetFirewalls rules -> rules.words();
      case ManifestChange.SetNetwork(String id, var fields) ->
          "network " + id + ": " + String.join(", ", fields);
      default -> "";
    };
  }

  private static String subject(ManifestChange.SetObject edit) {
    return ClusterCollections.get(edit.collection()).subject(edit.id());
  }

  /** Returns the guests that the plan changes. */
  public static SortedSet<Integer> guests(PlanningResult planned) {
    return planned.plan().ofSteps(Step::onGuest, Step::vmid);
  }

  /** Replaces the judged plan. */
  public PreparedPlan with(PlanningResult reviewed) {
    return new PreparedPlan(
        request,
        reviewed,
        settled,
        leftOut,
        packages,
        remains,
        edits,
        objectEdits,
        renewal,
        texts,
        leftovers);
  }

  public PreparedPlan with(LeftoverReport found) {
    return new PreparedPlan(
        request,
        planned,
        settled,
        leftOut,
        packages,
        remains,
        edits,
        objectEdits,
        renewal,
        texts,
        found);
  }

  public PreparedPlan with(TextUndo earlier) {
    return new PreparedPlan(
        request,
        planned,
        settled,
        leftOut,
        packages,
        remains,
        edits,
        objectEdits,
        renewal,
        earlier,
        leftovers);
  }

  /** True for an undo that has changes to revert, but can't revert any of them in the cluster. */
  public boolean revertsNothing() {
    return !remains.isEmpty() && planned.plan().isEmpty();
  }
}
