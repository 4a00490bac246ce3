package pivm.proxmox;

import java.util.List;
import pivm.proxmox.json.Json;

/** Reads the rows of a node's lists of disks and devices. */
public record NodeHardware(Proxmox proxmox, String node) {
  /** Reading SMART wakes sleeping disks. */
  public List<Json.Obj> disks(boolean smart) {
    return proxmox.call(get("/disks/list").with("skipsmart", !smart)).objects();
  }

  /** Returns none on a node without ZFS. */
  public List<Json.Obj> zfsPools() {
    try {
      return proxmox.call(get("/disks/zfs")).objects();
    } catch (ProxmoxException refused) {
      if (ProxmoxMessages.lacksZfs(String.valueOf(refused.getMessage()))) {
        return List.of();
      }
      throw refused;
    }
  }

  public Json.Obj zfsPool(String name) {
    return proxmox.call(get("/disks/zfs/" + name)).asObject();
  }

  public List<Json.Obj> pci() {
    return proxmox.call(get("/hardware/pci")).objects();
  }

  public List<Json.Obj> usb() {
    return proxmox.call(get("/hardware/usb")).objects();
  }

  private ApiCall get(String path) {
    return ApiCall.get("/nodes/" + node + path);
  }
}
