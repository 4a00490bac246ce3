package pivm.engine.run.follow;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.AttachmentCalls;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.Observer;
import pivm.engine.observe.SnapshotList;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/** Reads the current state of a guest on any node. */
public final class CurrentGuestReader {

  private final Observer observer;
  private final Proxmox proxmox;

  public CurrentGuestReader(Observer observer, Proxmox proxmox) {
    this.observer = observer;
    this.proxmox = proxmox;
  }

  /**
   * Returns the node that a guest is on, even if that node is offline.
   *
   * @return null if the guest doesn't exist
   * @throws ProxmoxException if the cluster can't be reached
   */
  public @Nullable GuestLocation locate(int vmid) {
    return observer.locate(vmid);
  }

  /**
   * Reads a guest from the node where it is expected, or from another node if it has moved.
   *
   * @return null if the guest doesn't exist
   * @throws ProxmoxException if it can't be read
   */
  public @Nullable ObservedGuest read(GuestType type, int vmid, String expected) {
    return observer.guest(new GuestLocation(type, vmid, expected));
  }

  /**
   * Reads a guest of either type from any node, including its pool.
   *
   * @return null if the guest doesn't exist
   * @throws ProxmoxException if it can't be read
   */
  public @Nullable ObservedGuest find(int vmid) {
    return observer.guest(vmid);
  }

  /** Returns a guest's snapshots, without the "current" entry that Proxmox adds. */
  public List<Snapshot> snapshots(ObservedGuest guest) {
    return SnapshotList.read(proxmox, path(guest.type(), guest.node(), guest.vmid()));
  }

  /** True if HA has a resource for the guest. The guest's status hides one that HA ignores. */
  public boolean hasHaResource(ObservedGuest guest) {
    String service = OperationCalls.serviceId(guest.type(), guest.vmid());
    return proxmox.call(ApiCall.get(AttachmentCalls.HA_RESOURCES)).objects().stream()
        .anyMatch(resource -> service.equals(resource.text("sid")));
  }

  public static String path(GuestType type, String node, int vmid) {
    return type.path(node, vmid);
  }
}
