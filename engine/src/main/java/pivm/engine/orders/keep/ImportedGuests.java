package pivm.engine.orders.keep;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.keep.KeepRules;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.request.Request;

/**
 * The guests that an import declares as they run.
 *
 * @param leftOut the reason for each one that can't be imported now
 */
public record ImportedGuests(List<ObservedGuest> ready, SortedMap<Integer, String> leftOut) {
  public SortedSet<Integer> vmids() {
    return new TreeSet<>(ready.stream().map(ObservedGuest::vmid).toList());
  }

  /**
   * @param named null for all undeclared guests that the settings don't exclude
   * @param read false if their configurations are yet to be read
   */
  public record Among(Inventory seen, @Nullable SortedSet<Integer> named, boolean read)
      implements Query<ImportedGuests> {
    @Override
    public ImportedGuests answer(ClusterSession cluster, Visibility viewer) {
      var found = new ImportedGuests(new ArrayList<>(), new TreeMap<>());
      for (int vmid : named == null ? seen.guests().keySet() : named) {
        DesiredGuest entry = cluster.declared().guests().guest(vmid);
        ObservedGuest guest = seen.guest(vmid);
        if (!viewer.seesGuest(vmid)
            || (named == null
                && (guest == null
                    || entry != null
                    || guest.rehearsalCopy()
                    || KeepRules.isExcluded(guest, cluster.workspace().settings())))) {
          continue;
        }
        String reason =
            guest != null
                ? notNow(guest)
                : SameGuest.missing(vmid, seen) != Fate.GONE
                    ? "it doesn't exist, or can't be seen"
                    : entry == null
                        ? "it doesn't exist"
                        : "it no longer exists; to remove its entry: pivm guest forget " + vmid;
        if (reason != null) {
          found.leftOut().put(vmid, reason);
        } else if (guest != null) {
          found.ready().add(guest);
        }
      }
      return found;
    }

    private @Nullable String notNow(ObservedGuest guest) {
      if (guest.isBeingCreated()) {
        return "it has the lock \""
            + guest.lock()
            + "\", so it is still being created; import it when its task has finished";
      }
      int ownerVmid = DiskKeeper.ownerVmid(guest);
      if (ownerVmid != 0 && DiskKeeper.isInRestore(guest)) {
        return "it is left over from an interrupted restore; to finish that: pivm resume";
      }
      if (ownerVmid != 0) {
        return "it is left over from an interrupted re-creation; to finish re-creating it: pivm guest recreate "
            + ownerVmid;
      }
      return read && guest.config() == null ? "its configuration could not be read" : null;
    }
  }

  /** The edits that keep a declared guest's changes in Proxmox, and spare its unapplied edits. */
  public record Keep(int vmid) implements Query<List<ManifestChange>> {
    @Override
    public List<ManifestChange> answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      var vmids = new TreeSet<>(List.of(vmid));
      UnappliedEdits edits;
      if (cluster.declared().guests().guest(vmid) != null && ChangeSurvey.isPossible(cluster)) {
        Request.Reconcile request =
            Request.Reconcile.of(ResourceKinds.GUESTS).on(vmids).keeping(true);
        ChangeSurvey.Result found =
            ChangeSurvey.of(cluster, request, cluster.plan(request).planned(), false);
        List<ProxmoxChange> own =
            found.changes().stream().filter(one -> one.address().vmid() == vmid).toList();
        if (!own.isEmpty() && own.stream().allMatch(one -> one.treatment() == Treatment.LEAVE)) {
          throw ManifestTexts.refused(
              ExitCode.BLOCKED,
              own.getFirst().difference().about()
                  + " keeps its entry: "
                  + own.getFirst().remark()
                  + ".",
              "");
        }
        edits = new UnappliedEdits(cluster, found.differences());
      } else {
        edits = UnappliedEdits.of(cluster, List.of(), vmids);
        edits.requireOwnCluster(vmids);
      }
      List<ManifestChange> changes = edits.removals(vmids);
      changes.add(new ManifestChange.AsItRuns(vmids, false, edits.rest()));
      return changes;
    }
  }
}
