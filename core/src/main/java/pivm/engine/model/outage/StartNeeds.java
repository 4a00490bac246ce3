package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.DiskSetting.CdRom;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Digits;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.ApiHistory;
import pivm.proxmox.schema.ApiHistory.Feature;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.KeyNumber;

/**
 * The resources that a node must provide before a guest can start on it. The guest's pending
 * changes are taken into account.
 *
 * @param cpus the virtual CPUs of a VM; 0 for a container, which starts with fewer CPUs if
 *     necessary
 * @param cpuType the CPU type of a VM; empty if none is set
 * @param content the content type that the storages of its disks must allow
 * @param features what it uses that older versions of Proxmox VE lack
 */
public record StartNeeds(
    List<Item> items, int cpus, String cpuType, String content, List<Feature> features) {

  /** Devices that every node has. */
  private static final Pattern EVERYWHERE =
      Pattern.compile("/dev/(net/tun|fuse|kvm|null|zero|u?random|kmsg|loop-control)");

  private static final Pattern RAW_MOUNT =
      Pattern.compile("(?m)^lxc\\.mount\\.entry: *(/\\S+)(.*)");

  private static final Pattern OPTIONAL = Pattern.compile("[\\s,]optional(?![^\\s,])");

  /** A container's /dev is empty at each start. Elsewhere, the right target may exist already. */
  private static final Pattern BIND_TARGET =
      Pattern.compile("^\\s+dev/(?=.*[\\s,]r?bind\\b).*[\\s,]create=(dir|file)\\b");

  private static final Pattern SUBVOLUME = Pattern.compile("[:/]subvol-|\\.subvol$");

  /** The kinds of things. */
  public enum Kind {
    /** A storage that holds a replicated volume. */
    DISK,
    /** A storage that holds a volume excluded from replication. */
    UNREPLICATED_DISK,
    /** A storage for a cloud-init drive, which is created again if it is missing. */
    STORAGE,
    ISO,
    /** A hook script, or a file with cloud-init data. */
    SNIPPET,
    BRIDGE,
    MAPPING,
    /** A device or path, identified by its name on the guest's current node. */
    HOST_DEVICE,
    /** A path that is marked as being the same on all nodes. */
    SHARED_PATH,
    /** The source of a raw mount, without which the container starts with an empty stand-in. */
    OPTIONAL_PATH
  }

  /**
   * @param key the key in the configuration
   * @param name the storage, volume ID, bridge, mapping ({@code pci/gpu}) or device
   * @param subvolume true for a container's volume that is a folder, not an image
   * @param target what a raw mount creates to mount it on: {@code dir}, {@code file} or nothing
   */
  public record Item(Kind sort, String key, String name, boolean subvolume, String target) {
    public Item(Kind sort, String key, String name) {
      this(sort, key, name, false, "");
    }

    /** Returns the storage of a disk or ISO image. */
    public String storage() {
      return name.split(":", 2)[0];
    }

    /** True for a folder, file or device in the node's file system. */
    public boolean isPath() {
      return name.startsWith("/");
    }

    /** Names it with its setting: {@code /srv/media (mp0)}. */
    public String label() {
      return name + " (" + setting() + ")";
    }

    /** Returns its key, as a user writes it. */
    public String setting() {
      return key.equals(GuestConfig.RAW) ? "lxc.mount.entry" : key;
    }

    /** Returns the content type of an ISO image or a snippet; empty for other items. */
    public String content() {
      return sort == Kind.ISO ? "iso" : sort == Kind.SNIPPET ? "snippets" : "";
    }
  }

  public static StartNeeds of(GuestConfig config) {
    return of(config.type(), config.nextValues());
  }

  /** Includes the raw lines that were read separately; no needs if its configuration is unread. */
  public static StartNeeds of(ObservedGuest guest, Inventory inventory) {
    GuestConfig config = guest.config();
    return config == null
        ? of(guest.type(), Map.of())
        : of(inventory.hosting().paths().completed(guest.vmid(), config));
  }

  /** Returns its paths and snippets, which the API may not show. */
  public List<Item> files() {
    return items.stream().filter(item -> item.isPath() || item.sort() == Kind.SNIPPET).toList();
  }

  /** Returns the needs of a guest with the given config values. */
  public static StartNeeds of(GuestType type, Map<String, String> values) {
    List<Item> items = new ArrayList<>();
    values.forEach((key, value) -> {
      Item item = DiskSetting.isDisk(type, key) ? disk(type, key, value) : device(type, key, value);
      if (item != null) {
        items.add(item);
      }
    });
    snippets(values, items);
    String raw = values.get(GuestConfig.RAW);
    if (raw != null) {
      rawMounts(raw, items);
    }
    return type == GuestType.QEMU
        ? new StartNeeds(
            List.copyOf(items),
            count(values.get("sockets")) * count(values.get("cores")),
            CpuTypes.of(values),
            "images",
            ApiHistory.of(type, values))
        : new StartNeeds(List.copyOf(items), 0, "", "rootdir", ApiHistory.of(type, values));
  }

  /**
   * Returns the needs of a VM that is migrated live: those of its current configuration, and those
   * of its next start.
   */
  public static StartNeeds whileRunning(GuestConfig config) {
    StartNeeds next = of(config);
    if (config.pending().isEmpty()) {
      return next;
    }
    StartNeeds now = of(config.type(), config.values());
    return new StartNeeds(
        Stream.concat(now.items.stream(), next.items.stream()).distinct().toList(),
        Math.max(now.cpus, next.cpus),
        CpuTypes.isDemanding(now.cpuType) ? now.cpuType : next.cpuType,
        now.content,
        Stream.concat(now.features.stream(), next.features.stream()).distinct().toList());
  }

  /** Returns the mappings in a configuration, such as {@code pci/gpu}; none if it is null. */
  public static List<String> mappings(@Nullable GuestConfig config) {
    return config == null
        ? List.of()
        : config.nextValues().entrySet().stream()
            .filter(one -> !one.getKey().startsWith("net"))
            .flatMap(one -> Stream.ofNullable(device(config.type(), one.getKey(), one.getValue())))
            .filter(item -> item.sort() == Kind.MAPPING)
            .map(Item::name)
            .toList();
  }

  /** Proxmox reads the files in {@code cicustom} at each start of a VM with a cloud-init drive. */
  private static void snippets(Map<String, String> values, List<Item> items) {
    String script = values.get("hookscript");
    if (script != null) {
      items.add(new Item(Kind.SNIPPET, "hookscript", script));
    }
    String custom = values.get("cicustom");
    if (custom != null
        && values.values().stream().anyMatch(value -> value.matches("[^,]*[:-]cloudinit\\b.*"))) {
      for (String part : custom.split(",", -1)) {
        if (part.contains(":")) {
          items.add(new Item(Kind.SNIPPET, "cicustom", part.substring(part.indexOf('=') + 1)));
        }
      }
    }
  }

  /** Older guides pass devices to containers with {@code lxc.mount.entry}. */
  private static void rawMounts(String raw, List<Item> items) {
    RAW_MOUNT
        .matcher(raw)
        .results()
        .map(found ->
            new Item(
                OPTIONAL.matcher(found.group(2)).find() ? Kind.OPTIONAL_PATH : Kind.HOST_DEVICE,
                GuestConfig.RAW,
                found.group(1).replace("\\040", " "),
                false,
                BIND_TARGET
                    .matcher(found.group(2))
                    .results()
                    .map(one -> one.group(1))
                    .findFirst()
                    .orElse("")))
        .filter(
            item -> !EVERYWHERE.matcher(item.name()).matches() && !item.name().equals("/dev/net"))
        .forEach(items::add);
  }

  private static int count(@Nullable String text) {
    return text != null && Digits.only(text, 4) ? Integer.parseInt(text) : 1;
  }

  private static @Nullable Item disk(GuestType type, String key, String value) {
    if (key.startsWith("unused")) {
      return null;
    }
    DiskSetting setting = DiskSetting.read(type, key, value);
    if (setting == null) {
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
      boolean shared = BooleanText.isOn(setting.options().get("shared"));
      return new Item(shared ? Kind.SHARED_PATH : Kind.HOST_DEVICE, key, setting.volume());
    }
    boolean left = Boolean.FALSE.equals(BooleanText.parse(setting.options().get("replicate")));
    return new Item(
        left ? Kind.UNREPLICATED_DISK : Kind.DISK,
        key,
        storage,
        type == GuestType.LXC && SUBVOLUME.matcher(setting.volume()).find(),
        "");
  }

  /** A VM still starts if an unmapped USB device is missing, so such a device isn't required. */
  private static @Nullable Item device(GuestType type, String key, String value) {
    return switch (key.substring(0, KeyNumber.start(key))) {
      case "net" -> item(Kind.BRIDGE, key, "", part(type, key, value, "bridge"));
      case "usb" -> item(Kind.MAPPING, key, "usb/", part(type, key, value, "mapping"));
      case "virtiofs" -> item(Kind.MAPPING, key, "dir/", part(type, key, value, "dirid"));
      case "hostpci" -> {
        Item mapped = item(Kind.MAPPING, key, "pci/", part(type, key, value, "mapping"));
        yield mapped != null
            ? mapped
            : item(Kind.HOST_DEVICE, key, "", part(type, key, value, "host"));
      }
      case "dev" -> {
        String path = part(type, key, value, "path");
        yield path == null || EVERYWHERE.matcher(path).matches()
            ? null
            : new Item(Kind.HOST_DEVICE, key, path);
      }
      case "serial", "parallel" ->
          value.startsWith("/") ? new Item(Kind.HOST_DEVICE, key, value) : null;
      default -> null;
    };
  }

  private static @Nullable Item item(Kind kind, String key, String prefix, @Nullable String name) {
    return name == null ? null : new Item(kind, key, prefix + name);
  }

  public static @Nullable String part(GuestType type, String name, String value, String part) {
    GuestKey key = GuestKeys.of(type).find(name);
    return key == null ? null : PropertyString.parseLeniently(key, value).get(part);
  }
}
