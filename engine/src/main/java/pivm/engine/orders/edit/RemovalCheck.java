package pivm.engine.orders.edit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.HiddenGuests;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.pipeline.EntryIdentities;

/**
 * What a person has to know before a guest is destroyed.
 *
 * @param gone true if it is known not to exist
 * @param doubt why the guest may not be that of its entry; null if it is
 */
public record RemovalCheck(
    boolean gone, @Nullable ObservedGuest guest, @Nullable GuestMatch doubt) {
  /**
   * Fails if its entry couldn't be removed afterwards, or if PIVM can't tell whether it exists.
   *
   * @param proposed true if the newest commit declares it, so that its removal is only proposed
   */
  public record Of(int vmid, boolean proposed) implements Query<RemovalCheck> {
    @Override
    public RemovalCheck answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      if (!proposed) {
        new ManifestTexts(cluster.workspace())
            .apply(List.of(new ManifestChange.RemoveDestroyed(vmid)));
      }
      DesiredGuest entry = cluster.declared().guests().guest(vmid);
      if (entry == null && !proposed) {
        return new RemovalCheck(false, null, null);
      }
      var identities = EntryIdentities.read(cluster.context(), List.of(vmid));
      Inventory seen = identities.seen();
      ObservedGuest guest = seen.guest(vmid);
      if (guest != null) {
        GuestMatch match =
            entry == null || entry.power() == DesiredGuest.Power.ABSENT
                ? null
                : identities.of(entry);
        return new RemovalCheck(
            false, guest, match != null && match.fate().mayBeAnother() ? match : null);
      }
      String unknown = "PIVM can't tell whether " + vmid + " exists";
      HiddenGuests.requireNone(cluster, seen, unknown);
      if (SameGuest.missing(vmid, seen) != Fate.GONE) {
        throw new PivmException(ExitCode.FAILED, unknown + " while the cluster has no quorum.");
      }
      return new RemovalCheck(true, null, null);
    }
  }
}
