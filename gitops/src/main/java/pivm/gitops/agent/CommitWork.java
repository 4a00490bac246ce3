package pivm.gitops.agent;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Duty;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Owed;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestDifference;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.gitops.git.Commit;

/**
 * Finds what commits ask for, and turns it into requests. A commit asks for the fields that it
 * touches; manual changes to other fields don't belong to any commit.
 */
public final class CommitWork {

  /** The guests for which a person has approved a change. */
  static final Query<SortedSet<Integer>> APPROVED_GUESTS =
      (cluster, _) ->
          cluster.answers().approvals().stream()
              .flatMap(one -> one.question().guests().stream())
              .collect(Collectors.toCollection(TreeSet::new));

  /** The time zone in which the maintenance window is read. */
  static final Query.Brief<ZoneId> ZONE = (cluster, _) -> cluster.books().zone();

  private CommitWork() {}

  /**
   * Unlike a guest that a person shut down, one that a commit has left off is started by the next
   * attempt.
   */
  static Query.Brief<RequestedFields> owedStarts(IntPredicate guests) {
    return (cluster, _) -> {
      var power = new TreeMap<String, FieldSelection>();
      for (Owed owed : cluster.context().requests().owed(Duty.Start.class)) {
        JournalRecord.RunStarted start = owed.run().started();
        owed.starts().stream()
            .filter(vmid -> start != null && start.commit() != null && guests.test(vmid))
            .forEach(
                vmid -> power.put(vmid.toString(), FieldSelection.of(List.of(GuestValues.POWER))));
      }
      return RequestedFields.of(ObjectKind.GUESTS, power);
    };
  }

  /**
   * Returns the fields in which a commit differs from an earlier one.
   *
   * @param was null if there is no earlier commit or it can't be read, so that everything is new
   */
  static RequestedFields between(
      @Nullable CommitTree before, @Nullable DesiredState was, CommitTree next, DesiredState now) {
    if (before != null && was != null) {
      return ManifestDifference.between(before.workspace(), was, next.workspace(), now);
    }
    return everything(now);
  }

  static RequestedFields everything(DesiredState now) {
    RequestedFields all =
        RequestedFields.allOf(now.guests().stream().map(DesiredGuest::vmid).toList());
    for (ResourceKind<?> kind : ResourceKinds.planned()) {
      all = kind.equals(ResourceKinds.GUESTS) ? all : all.and(RequestedFields.allOf(kind.object()));
    }
    return all;
  }

  /**
   * Returns the request that sets the fields. If commits ask for them, it asks about the restarts
   * that entries don't allow; values that only correct manual changes stay pending instead.
   */
  static Request.Reconcile request(RequestedFields fields, Workspace settings) {
    var kinds = new TreeSet<>(ResourceKinds.planned());
    kinds.removeIf(kind -> !fields.has(kind.object()));
    var request =
        Request.Reconcile.unattended(kinds, fields.guests(), settings.settings()).only(fields);
    return fields.commits().isEmpty() ? request : request.askingRestarts();
  }

  /**
   * Plans the part of the applied commit that is still to be done, except for networks, just as the
   * agent will.
   *
   * @param manager reads the manifests of the applied commit
   * @return null if nothing is left
   */
  public static @Nullable PreparedPlan open(ClusterSession manager) throws InterruptedException {
    return open(manager, ResourceKinds.applied(), requested(manager));
  }

  /** Like {@link #open(ClusterSession)}, for guests and the given kinds. */
  public static Query<Optional<PreparedPlan>> open(List<ResourceKind<?>> kinds) {
    return (cluster, _) -> Optional.ofNullable(open(cluster, kinds, requested(cluster)));
  }

  /** Like {@link #open(ClusterSession)}, for some guests alone. */
  public static @Nullable PreparedPlan open(ClusterSession manager, Set<Integer> vmids)
      throws InterruptedException {
    RequestedFields left = requested(manager);
    SortedSet<Integer> guests = left.guests();
    guests.retainAll(vmids);
    return open(manager, List.of(), left.ofGuests(guests).withCommitsOf(left));
  }

  private static RequestedFields requested(ClusterSession manager) {
    return AgentState.of(manager.context().store()).requested();
  }

  private static @Nullable PreparedPlan open(
      ClusterSession manager, List<ResourceKind<?>> kinds, RequestedFields left)
      throws InterruptedException {
    RequestedFields usual = left.ofGuests(left.guests());
    for (ResourceKind<?> kind : kinds) {
      usual = kind.equals(ResourceKinds.GUESTS) ? usual : usual.and(left.ofKind(kind.object()));
    }
    return usual.isEmpty()
        ? null
        : manager.plan(request(usual.withCommitsOf(left), manager.workspace()));
  }

  /** Returns what the plan changes that a person confirms when the cluster begins to follow git. */
  public static RequestedFields.CommitPart confirmed(
      Commit commit, PreparedPlan shown, Workspace settings) {
    RequestedFields all = everything(shown.planned().desired());
    RequestedFields asked =
        shown.request() instanceof Request.Reconcile part && part.isPartial()
            ? part.requested()
            : all;
    RequestedFields left =
        new CommitResult(commit, false, new ApplyOutcome(shown, null, null), settings, List.of())
            .left(asked, RequestedFields.NONE)
            .fields();
    // The first run looks at every guest, because it also records their entries.
    var guests = new TreeMap<>(all.objects(ObjectKind.GUESTS));
    guests.replaceAll((_, _) -> FieldSelection.of(List.of(GuestValues.RESTART)));
    RequestedFields fields =
        shown.request().isPartial()
            ? RequestedFields.NONE
            : RequestedFields.of(ObjectKind.GUESTS, guests)
                .and(all.ofKind(ResourceKinds.IMAGES.object()));
    if (left != null) {
      SortedSet<Integer> free = left.guests();
      free.removeIf(vmid -> {
        Hold hold = shown.planned().request().activeHold(vmid);
        return hold != null && hold.isManualChange();
      });
      fields = fields.and(left.withoutGuests()).and(left.ofGuests(free));
    }
    return new RequestedFields.CommitPart(commit.id(), fields);
  }
}
