package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.DiskSetting.CdRom;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The resources that a node must provide before a guest can start on it. The guest's pending
 * changes are taken into account.
 *
 * @param cpus the virtual CPUs of a VM; 0 for a container, which starts with fewer CPUs if
 *     necessary
 */
public record StartNeeds(List<Item> items, int cpus) {
  /** The kinds of things. */
  public enum Kind {
    /** A storage that holds a replicated volume. */
    DISK,
    /** A storage that holds a volume excluded from replication. */
    UNREPLICATED_DISK,
    /** A storage for a cloud-init drive, which is created again if it is missing. */
    STORAGE,
    ISO,
    BRIDGE,
    MAPPING,
    /** A device or path, identified by its name on the guest's current node. */
    HOST_DEVICE
  }

  /**
   * @param key the key in the configuration
   * @param name the storage, volume ID, bridge, mapping ({@code pci/gpu}) or device
   */
  public record Item(Kind sort, String key, String name) {
    /** Returns the storage of a disk or ISO image. */
    public String storage() {
      return name.split(":", 2)[0];
    }
  }

  public static StartNeeds of(GuestConfig config) {
    SortedMap<String, String> values = config.nextValues();
    List<Item> items = new ArrayList<>();
    values.forEach((key, value) -> {
      Item item =
          DiskSetting.isDisk(config.type(), key)
              ? disk(config.type(), key, value)
              : device(config.type(), key, value);
      if (item != null) {
        items.add(item);
      }
    });
    boolean vm = config.type() == GuestType.QEMU;
    return new StartNeeds(
        List.copyOf(items), vm ? count(values.get("sockets")) * count(values.get("cores")) : 0);
  }

  /** Returns the names of all resources of one type. */
  public Set<String> names(Kind kind) {
    var names = new TreeSet<String>();
    items.stream().filter(item -> item.sort() == kind).forEach(item -> names.add(item.name()));
    return names;
  }

  private static int count(@Nullable String text) {
    return text != null && text.matches("\\d{1,4}") ? Integer.parseInt(text) : 1;
  }

  private static @Nullable Item disk(GuestType type, String key, String value) {
    if (key.startsWith("unused")) {
      return null;
    }
    DiskSetting setting;
    try {
      setting = DiskSetting.parse(type, key, value);
    } catch (IllegalArgumentException unreadable) {
      return new Item(Kind.HOST_DEVICE, key, value);
    }
    if (setting instanceof CdRom drive && drive.medium() instanceof CdRom.Empty) {
      return null;
    }
    String storage = setting.storage();
    if (setting instanceof CdRom drive && drive.medium() instanceof CdRom.CloudInit(String on)) {
      return new Item(Kind.STORAGE, key, on);
    }
    if (setting instanceof CdRom drive
        && drive.medium() instanceof CdRom.Image(String volume)
        && !volume.startsWith("/")) {
      return volume.contains(":iso/")
          ? new Item(Kind.ISO, key, volume)
          : new Item(Kind.STORAGE, key, volume);
    }
    if (storage == null) {
      return BooleanText.isOn(setting.options().get("shared"))
          ? null
          : new Item(Kind.HOST_DEVICE, key, setting.volume());
    }
    boolean left = Boolean.FALSE.equals(BooleanText.parse(setting.options().get("replicate")));
    return new Item(left ? Kind.UNREPLICATED_DISK : Kind.DISK, key, storage);
  }

  /** A VM still starts if an unmapped USB device is missing, so such a device isn't required. */
  private static @Nullable Item device(GuestType type, String key, String value) {
    int end = key.length();
    while (end > 0 && Character.isDigit(key.charAt(end - 1))) {
      end--;
    }
    return switch (key.substring(0, end)) {
      case "net" -> item(Kind.BRIDGE, key, "", part(type, key, value, "bridge"));
      case "usb" -> item(Kind.MAPPING, key, "usb/", part(type, key, value, "mapping"));
      case "virtiofs" -> item(Kind.MAPPING, key, "dir/", part(type, key, value, "dirid"));
      case "hostpci" -> {
        Item mapped = item(Kind.MAPPING, key, "pci/", part(type, key, value, "mapping"));
        yield mapped != null
            ? mapped
            : item(Kind.HOST_DEVICE, key, "", part(type, key, value, "host"));
      }
      case "dev" -> item(Kind.HOST_DEVICE, key, "", part(type, key, value, "path"));
      case "serial", "parallel" ->
          value.startsWith("/") ? new Item(Kind.HOST_DEVICE, key, value) : null;
      default -> null;
    };
  }

  private static @Nullable Item item(Kind kind, String key, String prefix, @Nullable String name) {
    return name == null ? null : new Item(kind, key, prefix + name);
  }

  private static @Nullable String part(GuestType type, String name, String value, String part) {
    GuestKey key = GuestKeys.of(type).find(name);
    return key == null ? null : PropertyString.parseLeniently(key, value).get(part);
  }
}
