package pivm.engine.answers.kind;

import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;

/**
 * The questions that every kind answers, by id and field. Front ends ask these instead of asking
 * which kind they hold. There are no defaults: a kind that can't do something refuses, and says
 * why.
 */
public sealed interface KindContract
    permits GuestsContract,
        RowContract,
        FirewallContract,
        NetworkContract,
        ImagesContract,
        UpdatesContract {
  static KindContract of(ResourceKind<?> kind) {
    return switch (kind.entry()) {
      case Edit.GUEST -> new GuestsContract();
      case "firewall" -> new FirewallContract();
      case "network" -> new NetworkContract();
      case "image" -> new ImagesContract();
      case "container_updates" -> new UpdatesContract(false);
      case "host_updates" -> new UpdatesContract(true);
      default -> new RowContract(ClusterCollections.get(kind.word()));
    };
  }

  /**
   * Finds where a manifest declares a field; null if it doesn't.
   *
   * @param field empty for the whole entry
   */
  @Nullable FieldSource source(String manifest, String id, String field);

  /** Reads the objects and their values. */
  ObjectListing list(ClusterSession manager, Inventory inventory);

  /** Compares the objects with their entries, without asking anything but the cluster. */
  Differences differences(ClusterSession manager) throws InterruptedException;

  /** True if a user may change an entry, which PIVM later applies with its own rights. */
  boolean mayDeclare(AccessRights rights, Edit edit);

  /** Translates an edit that creates, changes, removes or ignores. */
  ManifestChange write(Edit edit, DeclaredResources declared);

  /** Returns the edits after which the manifest declares objects as they are. */
  Adoption adopt(ClusterSession manager, Adoption.Scope scope);
}
