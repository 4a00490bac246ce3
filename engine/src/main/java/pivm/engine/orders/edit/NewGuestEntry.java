package pivm.engine.orders.edit;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.FoundImage;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.request.Request;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.GuestType;

/**
 * What a new guest's entry needs besides its VMID and name.
 *
 * @param source the guest that is cloned, if it exists
 * @param fields in the order in which they are set
 */
public record NewGuestEntry(
    GuestType type, FoundImage image, @Nullable ObservedGuest source, List<String> fields) {
  /**
   * Completes the fields that were asked for. A viewer who doesn't see everything must name a
   * volume, a declared image, or a guest that they see.
   *
   * @param asked may name the image as {@code image=debian-13}, which is also the default
   * @param model the declared guest whose fields are copied
   * @param alone true if nothing else is changed; the planner itself spreads several new guests
   * @param addsKey true if the caller gives it a key where it has none
   */
  public record Of(
      Inventory seen,
      List<String> asked,
      @Nullable DesiredGuest model,
      boolean alone,
      boolean addsKey)
      implements Query<NewGuestEntry> {
    @Override
    public NewGuestEntry answer(ClusterSession cluster, Visibility viewer) {
      if (model != null) {
        viewer.requireEverything();
      }
      return new NewGuestCompletion(
              cluster, viewer, this, GuestManifests.of(cluster.workspace()).defaults())
          .entry();
    }
  }

  /** The request that creates a guest, with its image and its network if those are new. */
  public record Creation(List<ManifestChange> changes, int vmid, NetworkOptions network)
      implements Query<Request.Reconcile> {
    @Override
    public Request.Reconcile answer(ClusterSession cluster, Visibility viewer) {
      var resources = new TreeSet<ResourceKind<?>>(List.of(ResourceKinds.GUESTS));
      if (changes.stream().anyMatch(ManifestChange.AddImage.class::isInstance)) {
        resources.add(ResourceKinds.IMAGES);
      }
      var reader =
          new CollectionReading(cluster.connection().proxmox(), cluster.connection().observer());
      Set<String> vnets = cluster.declared().of(ResourceKinds.of(SdnRows.VNETS)).objects().keySet();
      if (!vnets.isEmpty()
          && bridges(cluster)
              .anyMatch(one -> vnets.contains(one) && reader.object(SdnRows.VNETS, one) == null)) {
        SdnRows.FAMILY.rows().forEach(row -> resources.add(ResourceKinds.of(row)));
      }
      return new Request.Reconcile(resources, new TreeSet<>(List.of(vmid)), network);
    }

    private Stream<String> bridges(ClusterSession cluster) {
      DesiredGuest guest =
          Objects.requireNonNull(
              new ManifestTexts(cluster.workspace()).apply(changes).guests().guest(vmid));
      return NetworkCard.of(guest.type(), Setting.values(guest.settings())).stream()
          .flatMap(card -> Stream.ofNullable(card.bridge()));
    }
  }
}
