package pivm.engine.model.boot;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * What makes up a VM's instance id. Cloud-init repeats the first boot for a new one. Without custom
 * meta data, it is a hash of the user and network data (qemu-server,
 * src/PVE/QemuServer/Cloudinit.pm).
 */
public final class CloudInitInstance {
  /** Follows "repeat the first boot". */
  public static final String HOW = "at its next start, normally with new SSH host keys";

  private static final List<String> USER_DATA =
      List.of("name", "ciuser", "cipassword", "sshkeys", "searchdomain");
  private static final List<String> NETWORK_DATA = List.of("nameserver", "searchdomain");

  /** Returns the values that count, by their keys; empty without a cloud-init drive. */
  public static Map<String, String> inputs(SortedMap<String, String> values) {
    var inputs = new TreeMap<String, String>();
    if (!hasDrive(values)) {
      return inputs;
    }
    for (FileRole role : List.of(FileRole.USER, FileRole.NETWORK, FileRole.META)) {
      String volume = role.volumeIn(values.get(role.key()));
      if (volume != null) {
        // The same file may move to another storage.
        String name = volume.substring(volume.lastIndexOf('/') + 1);
        inputs.put(role.shown(), Objects.requireNonNullElse(FileRole.ownName(volume), name));
      }
    }
    if (isGenerated(FileRole.USER, values)) {
      USER_DATA.forEach(key -> inputs.put(key, values.getOrDefault(key, "")));
      inputs.put("ciupgrade", values.getOrDefault("ciupgrade", "1"));
    }
    if (isGenerated(FileRole.NETWORK, values)) {
      NETWORK_DATA.forEach(key -> inputs.put(key, values.getOrDefault(key, "")));
      for (NetworkCard card : NetworkCard.of(GuestType.QEMU, values)) {
        String addresses = values.get(card.key().replace("net", "ipconfig"));
        if (addresses != null) {
          inputs.put(card.key(), card.mac() + " " + addresses);
        }
      }
    }
    return inputs;
  }

  /**
   * True if a guest's id changes with the DNS settings of its node, which it has for lack of its
   * own.
   *
   * @param servers true if the node's name servers change
   * @param search true if its search domain changes
   */
  public static boolean followsNode(GuestConfig config, boolean servers, boolean search) {
    SortedMap<String, String> values = config.nextValues();
    return config.type() == GuestType.QEMU
        && ((servers && !values.containsKey("nameserver"))
            || (search && !values.containsKey("searchdomain")))
        && hasDrive(values)
        && isGenerated(FileRole.NETWORK, values);
  }

  /** Returns the VMs of a node that have a system which could boot again. */
  public static List<ObservedGuest> vmsOn(String node, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(one -> one.type() == GuestType.QEMU && one.node().equals(node) && !one.template())
        .toList();
  }

  public static boolean hasDrive(Map<String, String> values) {
    return new VmDrives(values, new Origin.Existing()).cloudInit().isPresent();
  }

  private static boolean isGenerated(FileRole role, Map<String, String> values) {
    String custom = values.get(role.key());
    return role.volumeIn(custom) == null && FileRole.META.volumeIn(custom) == null;
  }

  private CloudInitInstance() {}
}
