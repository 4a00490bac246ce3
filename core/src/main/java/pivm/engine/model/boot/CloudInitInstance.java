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
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;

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
  private static final String NOCLOUD = "nocloud";
  private static final String CONFIG_DRIVE = "configdrive2";
  private static final String CLOUDBASE = "cloudbase";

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
      String format = format(values);
      inputs.put("citype", format);
      dnsKeys(values).forEach(key -> inputs.put(key, values.getOrDefault(key, "")));
      for (NetworkCard card : NetworkCard.of(GuestType.QEMU, values)) {
        String addresses = values.get(card.key().replace("net", "ipconfig"));
        if (addresses != null) {
          inputs.put(card.key(), format.equals(NOCLOUD) ? card.mac() + " " + addresses : addresses);
        }
      }
    }
    return inputs;
  }

  /** Returns the values that count once a call has changed a configuration. */
  public static Map<String, String> inputsAfter(Operation.Configure call, GuestConfig config) {
    var after = new TreeMap<>(config.nextValues());
    after.keySet().removeAll(call.delete());
    // Even the same password gets another hash.
    call.set()
        .forEach((key, value) ->
            after.put(key, value instanceof Setting.Value(String text) ? text : "?"));
    return inputs(after);
  }

  /** True if a call replaces a VM's id by another. */
  public static boolean isChangedBy(Operation.Configure call, GuestConfig config) {
    Map<String, String> from = inputs(config.nextValues());
    Map<String, String> to = inputsAfter(call, config);
    return !from.isEmpty() && !to.isEmpty() && !from.equals(to);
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
        && dnsKeys(values).stream()
            .anyMatch(
                key -> (key.equals("nameserver") ? servers : search) && !values.containsKey(key))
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

  /** Returns the form of the network data. A config drive has one of its own for Windows. */
  private static String format(Map<String, String> values) {
    boolean windows = OsType.isWindows(values.get("ostype"));
    String type = values.getOrDefault("citype", windows ? CONFIG_DRIVE : NOCLOUD);
    return windows && type.equals(CONFIG_DRIVE) ? CLOUDBASE : type;
  }

  /** Windows gets no search domain, and name servers only with a static address. */
  private static List<String> dnsKeys(SortedMap<String, String> values) {
    if (!format(values).equals(CLOUDBASE)) {
      return List.of("nameserver", "searchdomain");
    }
    return NetworkCard.of(GuestType.QEMU, values).stream()
            .allMatch(card -> card.networks().isEmpty())
        ? List.of()
        : List.of("nameserver");
  }

  private static boolean isGenerated(FileRole role, Map<String, String> values) {
    String custom = values.get(role.key());
    return role.volumeIn(custom) == null && FileRole.META.volumeIn(custom) == null;
  }

  private CloudInitInstance() {}
}
