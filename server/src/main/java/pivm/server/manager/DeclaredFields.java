package pivm.server.manager;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Power;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** The editable fields of a manifest entry, by their names in the manifest. */
final class DeclaredFields {
  private static final String OPTIONS = "options.";

  /**
   * The most frequently changed fields. Any other fields that the entry sets are listed after
   * these.
   */
  private static final List<String> USUAL =
      List.of("hostname", "state", "memory", "swap", "cores", "sockets", "storage", "net0");

  static final List<String> USUAL_OPTIONS =
      List.of("options.onboot", "options.protection", "options.tags");

  /** The cards, disks, mounts and devices, which go if their field is null. */
  private static final Pattern HARDWARE =
      Pattern.compile(
          "(options\\.)?(net|scsi|sata|virtio|ide|mp|unused|virtiofs|dev|usb|hostpci)\\d+");

  /** The additional fields that a new guest needs. */
  private static final Pattern NEW =
      Pattern.compile(
          "type|template|node|ssh_keys|cloud_init\\.(ipconfig0|sshkeys)|net0\\.(ip|gw)6?");

  /**
   * The fields that can't be edited on the web page, because they run commands on the node or only
   * root may set them.
   */
  private static final Pattern NEVER =
      Pattern.compile("options\\.(hookscript|args|lxc.*|lock|unprivileged)");

  /**
   * Returns the values that an entry declares, with empty ones for the usual fields that it lacks.
   */
  static SequencedMap<String, String> of(DesiredGuest entry) {
    boolean container = entry.type() == GuestType.LXC;
    SequencedMap<String, String> values = new LinkedHashMap<>();
    USUAL.stream()
        .filter(name -> SchemaFields.ENTRY.get(name).types().contains(entry.type()))
        .forEach(name -> values.put(name, ""));
    USUAL_OPTIONS.forEach(name -> values.put(name, ""));
    values.put("backup_job", entry.backupJob().id());
    if (entry.origin() instanceof Origin.Image image) {
      values.put("template", image.text());
    }
    if (entry.hostname() != null) {
      values.put("hostname", entry.hostname());
    }
    for (Map.Entry<String, Setting> one : entry.settings().entrySet()) {
      String name = name(one.getKey(), container);
      // A form can't hold the null characters that separate variables.
      if (one.getValue() instanceof Setting.Value(String text)
          && !one.getKey().equals(GuestConfig.RAW)
          && may(name)
          && text.indexOf(0) < 0) {
        values.put(name, text);
      }
    }
    values.put("state", entry.power() == Power.UNMANAGED ? "" : entry.power().word());
    values.put("pool", Objects.toString(entry.pool(), ""));
    return values;
  }

  /** Returns the manifest field name that corresponds to a Proxmox key. */
  static String name(String key, boolean container) {
    if (key.equals(container ? "rootfs" : "scsi0")) {
      return "storage";
    }
    return isKey(key) ? key : OPTIONS + key;
  }

  private static boolean isKey(String name) {
    var field = SchemaFields.ENTRY.find(name);
    return field != null && field.shape() instanceof FieldShape.Key;
  }

  /**
   * True if this field can be edited on the web page; other fields can only be changed in the
   * manifests.
   */
  static boolean may(String name) {
    if (name.startsWith(OPTIONS)) {
      return name.matches("options\\.[a-z][a-z0-9_]*") && !NEVER.matcher(name).matches();
    }
    return isKey(name)
        || name.matches("hostname|state|storage|backup_job|pool|firewall\\.(add|remove)");
  }

  static boolean isHardware(String name) {
    return HARDWARE.matcher(name).matches();
  }

  static boolean mayNew(String name) {
    return may(name) || NEW.matcher(name).matches();
  }

  private DeclaredFields() {}
}
