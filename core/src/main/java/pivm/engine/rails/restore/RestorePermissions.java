package pivm.engine.rails.restore;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * The permissions that the configuration in a backup requires (qemu-server, src/PVE/QemuServer.pm
 * {@code check_restore_permissions}; pve-container, src/PVE/API2/LXC.pm {@code create_vm}). No
 * token counts as root. Other keys that only root can set, such as {@code hookscript}, {@code
 * args}, {@code features} and {@code dev0}, are restored for anyone.
 */
record RestorePermissions(IntendedRestore restore, AccessRights rights) {

  private static final String AS_ROOT = "; run this with --via cli, on a node or over ssh";

  /** True if only root's own login can send the restore, and the connection isn't that. */
  boolean needsRoot() {
    List<String> rootOnly = new ArrayList<>();
    collect(rootOnly, new ArrayList<>(), new ArrayList<>());
    return !rights.everything() && !rootOnly.isEmpty();
  }

  private void collect(
      List<String> rootOnly, List<RequiredPrivileges> needed, List<String> warnings) {
    GuestConfig saved = restore.saved();
    for (String key : saved.values().keySet()) {
      if (key.matches("net\\d+")) {
        bridge(key, needed);
      } else if (saved.type() == GuestType.QEMU) {
        device(key, rootOnly, needed);
      }
    }
    if (saved.type() == GuestType.LXC) {
      container(rootOnly, needed, warnings);
    }
  }

  void check(List<String> problems, List<String> warnings) {
    if (rights.everything()) {
      return;
    }
    List<String> rootOnly = new ArrayList<>();
    List<RequiredPrivileges> needed = new ArrayList<>();
    collect(rootOnly, needed, warnings);
    for (String storage : restore.sizes().keySet()) {
      needed.add(
          RequiredPrivileges.on(
              "/storage/" + storage, "restoring disks to " + storage, "Datastore.AllocateSpace"));
    }
    if (!rootOnly.isEmpty()) {
      problems.add("only root can restore " + SpelledNumbers.list(rootOnly) + AS_ROOT);
    }
    needed.stream()
        .filter(one -> !holds(one))
        .map(one ->
            one.what()
                + " needs "
                + one.privileges().getFirst()
                + " on "
                + one.paths().getFirst()
                + "; grant it, or run this with --via cli, on a node or over ssh")
        .distinct()
        .forEach(problems::add);
  }

  /** The zone of a bridge isn't known here, so the privilege counts in any zone. */
  private boolean holds(RequiredPrivileges needed) {
    String path = needed.paths().getFirst();
    String privilege = needed.privileges().getFirst();
    return rights.has(path, privilege)
        || rights.byPath().keySet().stream()
            .filter(one -> one.startsWith("/sdn/zones/"))
            .map(one -> one.split("/", -1)[3])
            .anyMatch(
                zone -> rights.has(path.replace("/localnetwork/", "/" + zone + "/"), privilege));
  }

  private static RequiredPrivileges onBridge(String path) {
    return RequiredPrivileges.on(
        "/sdn/zones/localnetwork/" + path, "using the bridge " + path.split("/", 2)[0], "SDN.Use");
  }

  /** A card with VLANs needs the privilege on each of them instead of on the whole bridge. */
  private void bridge(String key, List<RequiredPrivileges> needed) {
    String bridge = restore.part(key, "bridge");
    if (bridge == null) {
      return;
    }
    String tag = restore.part(key, "tag");
    String trunks = restore.part(key, "trunks");
    if (tag != null) {
      needed.add(onBridge(bridge + "/" + tag));
    }
    if (trunks != null) {
      for (String vlan : trunks.split(";", -1)) {
        needed.add(onBridge(vlan.contains("-") ? bridge : bridge + "/" + vlan));
      }
    } else if (tag == null) {
      needed.add(onBridge(bridge));
    }
  }

  private void device(String key, List<String> rootOnly, List<RequiredPrivileges> needed) {
    String mapping = null;
    if (key.matches("(usb|hostpci)\\d+")) {
      String host = restore.part(key, "host");
      if (host == null) {
        mapping = (key.startsWith("usb") ? "usb/" : "pci/") + restore.part(key, "mapping");
      } else if (!host.equalsIgnoreCase("spice")) {
        rootOnly.add("the passed-through device " + key + " (" + host + ")");
      }
    } else if (key.matches("virtiofs\\d")) {
      mapping = "dir/" + restore.part(key, "dirid");
    } else if (key.matches("rng\\d+") && "/dev/hwrng".equals(restore.part(key, "source"))) {
      mapping = "hwrng";
    }
    if (mapping != null) {
      needed.add(RequiredPrivileges.on("/mapping/" + mapping, "restoring " + key, "Mapping.Use"));
    }
  }

  private void container(
      List<String> rootOnly, List<RequiredPrivileges> needed, List<String> warnings) {
    GuestConfig saved = restore.saved();
    if (restore.manner() != IntendedRestore.Manner.COPY) {
      for (GuestDisk disk : GuestDisk.of(saved)) {
        if (disk.isPath()) {
          String kind = disk.volume().startsWith("/dev/") ? "device mount" : "bind mount";
          rootOnly.add("the " + kind + " " + disk.key() + " (" + disk.volume() + ")");
        }
      }
    }
    ObservedGuest old = restore.replaced();
    boolean staysPrivileged =
        restore.manner() == IntendedRestore.Manner.OVERWRITE
            && old != null
            && isPrivileged(old.config());
    if (isPrivileged(saved) && !staysPrivileged) {
      needed.add(RequiredPrivileges.on("/", "restoring a privileged container", "Sys.Modify"));
    }
    String raw = saved.value(GuestConfig.RAW);
    if (raw != null) {
      List<String> keys = raw.lines().map(line -> line.split("[:= ]", 2)[0]).distinct().toList();
      warnings.add(
          "Proxmox drops its raw lines ("
              + String.join(", ", keys)
              + ") unless root restores it; to keep them, run this with --via cli, on a node or over ssh");
    }
  }

  private static boolean isPrivileged(@Nullable GuestConfig config) {
    return config != null && !BooleanText.isOn(config.value("unprivileged"));
  }
}
