package pivm.engine.answers.kind;

import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.text.JsonTreeReader;

/** The settings for updates, which have no objects in the cluster. */
record UpdatesContract(boolean nodes) implements KindContract {

  @Override
  public @Nullable FieldSource source(String manifest, String id, String field) {
    return FieldSource.in(manifest, JsonTreeReader.parse(manifest), field, "its settings");
  }

  @Override
  public ObjectListing list(ClusterSession manager, Inventory inventory) {
    throw onlySettings();
  }

  @Override
  public Differences differences(ClusterSession manager) {
    throw onlySettings();
  }

  /** A health check is a command for root on each node, or in each container, privileged or not. */
  @Override
  public boolean mayDeclare(AccessRights rights, Edit edit) {
    if (edit.set().stream().anyMatch(field -> field.matches("(?is)[^=]*health.?check.*"))) {
      return rights.everything();
    }
    return nodes ? rights.has("/nodes", "Sys.Modify") : rights.has("/vms", "VM.Console");
  }

  @Override
  public ManifestChange write(Edit edit, DeclaredResources declared) {
    if (edit.verb() != Edit.Verb.CHANGE) {
      throw onlySettings();
    }
    return new ManifestChange.SetUpdates(nodes, edit.set());
  }

  @Override
  public Adoption adopt(ClusterSession manager, Adoption.Scope scope) {
    throw onlySettings();
  }

  private static PivmException onlySettings() {
    return Order.refused(
        "The settings for updates only exist in their manifest, so they can only be changed.");
  }
}
