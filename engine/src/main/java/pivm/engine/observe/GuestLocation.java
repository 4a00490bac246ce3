package pivm.engine.observe;

import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.GuestType;

/** The current node of a guest. */
public record GuestLocation(GuestType type, int vmid, String node) {
  public static GuestLocation of(ObservedGuest guest) {
    return new GuestLocation(guest.type(), guest.vmid(), guest.node());
  }

  /** The guest's API path. */
  public String path() {
    return type.path(node, vmid);
  }

  /** The guest's HA service ID. */
  String serviceId() {
    return (type == GuestType.QEMU ? "vm:" : "ct:") + vmid;
  }
}
