package pivm.engine.answers;

import org.jspecify.annotations.Nullable;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.AccessRights;

/**
 * Decides who may ask for the undo of a change in Proxmox. Its plan shows old values and may edit
 * entries; the rights for its steps are left to {@code PermissionCheck}.
 */
public record UndoRights(AccessRights rights) {
  public static final String REFUSAL =
      "There is no such change to undo, or you don't have permission to change its object.";

  /**
   * @param change null if it isn't recorded
   */
  public boolean allow(@Nullable ObservedChange change) {
    ObservedChange shown = change == null ? null : Timeline.visible(change, rights);
    return change != null
        && shown != null
        && shown.fields().equals(change.fields())
        && (rights.everything() || mayChange(change));
  }

  private boolean mayChange(ObservedChange change) {
    ObjectKey object = change.object();
    String guest = "/vms/" + object.vmid();
    if (object.isGuest()) {
      return rights.on(guest).stream().anyMatch(one -> one.startsWith("VM.Config."));
    }
    if (object.vmid() != 0) {
      return rights.has(guest, "VM.Config.Network");
    }
    ClusterCollection row = ClusterCollections.find(object.kind());
    String node = object.subject().address().scope();
    return row != null
        ? row.toChange(object.id()).holds(rights)
        : rights.has(node.isEmpty() ? "/" : "/nodes/" + node, "Sys.Modify");
  }
}
