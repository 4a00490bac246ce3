package pivm.proxmox.config;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.ReadValues;

/**
 * A guest's config file, {@code qemu-server/VMID.conf} or {@code lxc/VMID.conf} (qemu-server
 * src/PVE/QemuServer.pm, {@code parse_vm_config} and {@code write_vm_config}; pve-container
 * src/PVE/LXC/Config.pm, {@code parse_pct_config} and {@code write_pct_config}).
 *
 * @param current the current settings
 * @param pending changes that wait for the guest to stop; null if the file has no such section
 * @param special Proxmox's internal sections by name, such as {@code cloudinit}; VMs only
 * @param snapshots the snapshots, by name
 */
public record GuestConfigFile(
    GuestType type,
    ConfigSection current,
    @Nullable ConfigSection pending,
    SortedMap<String, ConfigSection> special,
    SortedMap<String, ConfigSection> snapshots,
    ConfigDigest digest) {

  private static final String HIDDEN = "**********";

  public GuestConfigFile {
    special = Collections.unmodifiableSortedMap(new TreeMap<>(special));
    snapshots = Collections.unmodifiableSortedMap(new TreeMap<>(snapshots));
  }

  /** Parses a config file. Skips invalid lines, as Proxmox does. */
  public static GuestConfigFile read(GuestType type, byte[] content) {
    return new ConfigFileReader(type, true).read(content);
  }

  /** Returns a file's {@link #config}. It skips the snapshots, which can be most of the file. */
  public static GuestConfig configIn(GuestType type, byte[] content) {
    return new ConfigFileReader(type, false).read(content).config();
  }

  /**
   * Returns the configuration as the API would: the cloud-init password is hidden, and booleans are
   * 0 and 1.
   */
  public GuestConfig config() {
    SortedMap<String, String> values = shown(current);
    values.remove("snapstate");
    var waiting = new TreeMap<String, GuestConfig.Pending>();
    if (pending != null) {
      SortedMap<String, String> next = shown(pending);
      for (String key : WordList.split(next.remove("delete"))) {
        boolean destroys = key.startsWith("!");
        String name = destroys ? key.substring(1) : key;
        if (values.containsKey(name)) {
          waiting.put(name, new GuestConfig.Pending(null, destroys));
        }
      }
      next.forEach((key, value) -> {
        if (!value.equals(values.get(key))) {
          waiting.put(key, new GuestConfig.Pending(value));
        }
      });
    }
    return new GuestConfig(type, digest, values, waiting);
  }

  /** Returns the values of a section as the API shows them. */
  public SortedMap<String, String> shown(ConfigSection section) {
    // Most values are shown as they are written, and a copy needs no sorting.
    var shown = new TreeMap<>(section.values());
    section.values().forEach((key, value) -> show(shown, key, value));
    String description = section.description();
    if (description != null) {
      ReadValues.report("description", description);
      shown.put(
          "description", type == GuestType.QEMU ? description.stripTrailing() : description + "\n");
    }
    if (!section.environment().isEmpty()) {
      shown.put("env", String.join("\0", section.environment()));
    }
    if (!section.raw().isEmpty()) {
      shown.put(GuestConfig.RAW, section.rawText());
    }
    return shown;
  }

  private void show(SortedMap<String, String> shown, String key, String written) {
    String value = written.strip();
    String name = type == GuestType.QEMU && key.equals("cdrom") ? "ide2" : key;
    String spelled = name.equals("cipassword") ? HIDDEN : ValueSpelling.shown(type, name, value);
    if (value.isEmpty()) {
      shown.remove(key, written);
    } else if (!name.equals(key)) {
      shown.remove(key);
      if (shown.getOrDefault(name, "").isBlank()) {
        shown.put(name, spelled);
      }
    } else if (!spelled.equals(written)) {
      shown.put(key, spelled);
    }
  }
}
