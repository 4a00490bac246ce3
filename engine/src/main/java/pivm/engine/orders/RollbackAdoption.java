package pivm.engine.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.keep.KeepRules;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.plan.RollbackHolds;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;

/**
 * Writes the settings that a person's rollback has brought back to the guest's entry, so that it
 * needs no hold.
 */
public record RollbackAdoption(ClusterManager manager) {

  /** Returns the guests that an apply has rolled back. */
  public static SortedSet<Integer> guests(ApplyOutcome outcome) {
    return outcome.wellDone(
        switch (outcome.prepared().request()) {
          case Request.Act(var vmids, GuestActionPlanner.Rollback _, _) -> vmids;
          case Request.Restore restore when restore.options().rollback() != null ->
              new TreeSet<>(Set.of(restore.vmid()));
          default -> new TreeSet<>();
        });
  }

  /** Returns what has happened, as sentences; none unless the folder keeps. */
  public List<String> after(ApplyOutcome outcome) throws InterruptedException {
    List<String> told = new ArrayList<>();
    for (int vmid : guests(outcome)) {
      told.addAll(after(vmid, outcome.prepared()));
    }
    return told;
  }

  private List<String> after(int vmid, PreparedPlan rollback) throws InterruptedException {
    Inventory before = rollback.planned().inventory();
    if (!FolderKeys.keeps(manager.workspace().settings())
        || !(manager.context().actor() instanceof Actor.Human)
        || manager.declared().guests().guest(vmid) == null
        || !ChangeSurvey.isPossible(manager)) {
      return List.of();
    }
    Request.Reconcile request =
        Request.Reconcile.of(ResourceKinds.GUESTS).on(new TreeSet<>(Set.of(vmid)));
    ChangeSurvey.Result found =
        ChangeSurvey.of(manager, request, manager.plan(request).planned(), false);
    List<ProxmoxChange> restored =
        found.changes().stream()
            .filter(one ->
                one.address().vmid() == vmid
                    && !one.isConflict()
                    && (one.treatment() == Treatment.KEEP
                        || isBroughtBack(one, before.guest(vmid), found.inventory().guest(vmid))))
            .toList();
    List<String> told = new ArrayList<>();
    if (!restored.isEmpty()) {
      ChangeAdoption.Result result =
          new ChangeAdoption(manager, request).write(restored, List.of());
      if (!result.problems().isEmpty()) {
        return result.problems().stream().map(one -> "Not written: " + one).toList();
      }
      told.add(
          "The entry of guest "
              + vmid
              + " follows the rollback: "
              + restored.stream()
                  .map(ProxmoxChange::key)
                  .distinct()
                  .collect(Collectors.joining(", "))
              + ".");
    }
    if (rollback.renewal() instanceof RollbackHolds holds) {
      holds.afterAdoption(vmid);
    }
    return List.copyOf(told);
  }

  /** The person has named the guest, but only for what the rollback itself has changed. */
  private static boolean isBroughtBack(
      ProxmoxChange change, @Nullable ObservedGuest was, @Nullable ObservedGuest now) {
    return was != null
        && now != null
        && change.treatment() == Treatment.BY_NAME
        && !KeepRules.isPower(change)
        && !change.key().equals(Notes.KEY)
        && !Objects.equals(was.value(change.key()), now.value(change.key()));
  }
}
