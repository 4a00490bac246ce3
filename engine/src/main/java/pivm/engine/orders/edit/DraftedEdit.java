package pivm.engine.orders.edit;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.edit.ManifestDifference;
import pivm.engine.plan.stored.Edit;
import pivm.engine.request.Request;

/** A person's edit in a copy of the manifests, and the request that applies it and nothing else. */
public final class DraftedEdit implements AutoCloseable {
  private final Workspace workspace;
  private final ManifestCopy copy;

  public DraftedEdit(Workspace workspace) {
    this.workspace = workspace;
    this.copy = ManifestCopy.of(workspace);
  }

  /**
   * @param named the fields that were typed, which count even if their entries already have these
   *     values
   * @return null if there is nothing to apply
   */
  public Request.@Nullable Reconcile edit(
      List<ManifestChange> changes, List<Edit> named, NetworkOptions network) {
    return edit(
        changes,
        named,
        network,
        _ -> {
          throw new IllegalStateException("an import needs the cluster");
        });
  }

  /** Variant for changes that declare guests as they run. */
  public Request.@Nullable Reconcile edit(
      List<ManifestChange> changes,
      List<Edit> named,
      NetworkOptions network,
      Function<ObservationRequest, Inventory> cluster) {
    copy.edit(changes, cluster).forEach(note -> workspace.remark("warning: " + note + "."));
    // Any change of their manifest would request all images.
    Edit image =
        named.stream()
            .filter(one -> one.kind().equals(ResourceKinds.IMAGES.entry()))
            .findFirst()
            .orElse(null);
    RequestedFields fields =
        image != null
            ? RequestedFields.of(
                ResourceKinds.IMAGES.object(), Map.of(image.id(), FieldSelection.ALL))
            : RequestedChanges.fields(
                    named, ManifestDifference.between(workspace, copy.workspace()))
                .and(wholeDevices(named));
    var kinds = new TreeSet<ResourceKind<?>>(ResourceKinds.planned());
    kinds.removeIf(kind -> !fields.has(kind.object()));
    return kinds.isEmpty()
        ? null
        : new Request.Reconcile(kinds, fields.guests(), network).only(fields);
  }

  /** The workspace with the edited manifests. */
  public Workspace workspace() {
    return copy.workspace();
  }

  /** Returns the removed and added lines. */
  public List<String> lines() {
    return copy.lines();
  }

  /** Writes the edit to the real manifests, and returns the action that takes it back. */
  public Runnable declare() throws IOException {
    return copy.declare();
  }

  @Override
  public void close() {
    copy.close();
  }

  /** A device that is typed as a whole is wanted as a whole, even if the guest lacks it so far. */
  private static RequestedFields wholeDevices(List<Edit> named) {
    var guests = new TreeMap<String, FieldSelection>();
    for (Edit edit : named) {
      List<String> devices =
          edit.fields().stream()
              .map(RequestedChanges::path)
              .filter(path -> path.matches("[a-z]+\\d+"))
              .toList();
      if (edit.isOfGuests() && edit.verb() == Edit.Verb.CHANGE && !devices.isEmpty()) {
        edit.guests()
            .forEach(vmid ->
                guests.merge(vmid.toString(), FieldSelection.of(devices), FieldSelection::and));
      }
    }
    return RequestedFields.of(ObjectKind.GUESTS, guests);
  }
}
