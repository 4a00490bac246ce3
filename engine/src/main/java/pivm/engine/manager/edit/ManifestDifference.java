package pivm.engine.manager.edit;

import java.util.Map;
import java.util.TreeMap;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.network.RequestedNetwork;
import pivm.engine.manager.DeclaredResources;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.workspace.Workspace;

/**
 * Finds the fields in which two versions of the manifests differ. It compares what the manifests
 * declare, not their text, so a change to a profile counts for every guest that uses the profile.
 */
public final class ManifestDifference {

  private ManifestDifference() {}

  /**
   * Returns what has to be applied to get from one version to the other. If a manifest of the
   * earlier version has errors, everything that the later one declares counts as new.
   *
   * @throws PivmException if the later manifests have errors
   */
  public static RequestedFields between(Workspace earlier, Workspace later) {
    DesiredState was = new DeclaredResources(earlier).ifValid(ResourceKinds.GUESTS);
    return between(earlier, was, later, new DeclaredResources(later).guests());
  }

  /** This variant is for callers that have already read the guests. */
  public static RequestedFields between(
      Workspace earlier, DesiredState was, Workspace later, DesiredState now) {
    var before = new DeclaredResources(earlier);
    var after = new DeclaredResources(later);
    RequestedFields fields = GuestValues.between(was, now);
    for (ClusterCollection row : ClusterCollections.ALL) {
      ResourceKind<DesiredObjects> kind = ResourceKinds.of(row);
      fields =
          fields
              .and(RequestedObjects.between(row, before.ifValid(kind), after.of(kind)))
              .and(byGuests(row, was, now, after.of(kind)));
    }
    return fields
        .and(
            RequestedFields.between(
                FirewallOperation.KIND,
                before.ifValid(ResourceKinds.FIREWALL).values(),
                after.of(ResourceKinds.FIREWALL).values(),
                (_, added) -> added ? FieldSelection.ALL : FieldSelection.NONE))
        .and(
            RequestedNetwork.between(
                before.ifValid(ResourceKinds.NETWORK), after.of(ResourceKinds.NETWORK)))
        .and(
            before.ifValid(ResourceKinds.IMAGES).declaresAs(after.of(ResourceKinds.IMAGES))
                ? RequestedFields.NONE
                : RequestedFields.allOf(ImageOperation.KIND));
  }

  /** Returns what the edits of the guests' entries ask of a collection. */
  private static RequestedFields byGuests(
      ClusterCollection row, DesiredState before, DesiredState after, DesiredObjects declared) {
    Map<String, FieldSelection> objects = new TreeMap<>();
    for (DesiredGuest now : after.guests()) {
      row.guestEnd()
          .requested(before.guest(now.vmid()), now, declared)
          .forEach((id, fields) -> objects.merge(id, fields, FieldSelection::and));
    }
    return RequestedFields.of(row.kind(), objects);
  }
}
