package pivm.server.manager;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.GuestDetails;
import pivm.engine.answers.GuestDetails.Cores;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HealthLimits;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.load.LoadFigure;
import pivm.engine.model.manifest.DiskSetting.CdRom;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.server.service.HardwareRow;
import pivm.server.service.HardwareRow.Use;

/** Puts a guest's hardware into words. */
record HardwareRows(
    ObservedGuest guest, GuestConfig config, Cores cores, GuestLoad load, HealthLimits limits) {
  private static final String DEFAULT_MEMORY = "512";

  /** Returns no rows if the configuration wasn't read. */
  static List<HardwareRow> of(GuestDetails details, HealthLimits limits) {
    GuestConfig config = details.guest().config();
    return config == null
        ? List.of()
        : new HardwareRows(details.guest(), config, details.cores(), details.load(), limits).all();
  }

  private List<HardwareRow> all() {
    List<HardwareRow> rows = new ArrayList<>(List.of(cpu(), memory()));
    Stream.of("rootfs", "(mp|scsi|virtio|sata|ide)\\d+", "unused\\d+")
        .flatMap(this::keys)
        .map(key -> GuestDisk.read(guest.type(), key, value(key)))
        .sorted(Comparator.comparing(disk -> disk.setting() instanceof CdRom))
        .forEach(disk -> rows.add(disk(disk)));
    keys("(dev|usb|hostpci|virtiofs)\\d+").forEach(key -> rows.add(device(key)));
    keys("net\\d+").forEach(key -> rows.add(card(key)));
    if (!guest.template()) {
      rows.add(boot());
    }
    return rows;
  }

  /** Includes the parts that are only added at the next restart. */
  private Stream<String> keys(String pattern) {
    return Stream.concat(config.values().keySet().stream(), config.pending().keySet().stream())
        .distinct()
        .filter(key -> key.matches(pattern))
        .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
  }

  private String value(String key) {
    return config.values().getOrDefault(key, Objects.requireNonNullElse(config.next(key), ""));
  }

  private boolean isContainer() {
    return guest.type() == GuestType.LXC;
  }

  private HardwareRow cpu() {
    return new HardwareRow(
        "CPU",
        cores instanceof Cores.Limited(int each, int sockets)
            ? (sockets == 1 ? "" : sockets + " × ") + CountedNouns.of(each, "core")
            : "All the node’s cores",
        first(CollectionField.parts(config.values().getOrDefault("cpu", "")), "", "cputype"),
        pending("cores", "sockets", "cpu"),
        guest.running() ? Use.of(now(LoadFigure.CPU), isShort(LoadFigure.CPU)) : null);
  }

  /** A VM without ballooning always looks full, so only its waiting for memory counts. */
  private HardwareRow memory() {
    String memory = config.values().getOrDefault("memory", DEFAULT_MEMORY);
    Double used = now(LoadFigure.MEMORY);
    Double share =
        used == null || load.maxMemory() == 0 ? null : Math.min(1, used / load.maxMemory());
    return new HardwareRow(
        "Memory",
        GuestFields.shown("memory", first(CollectionField.parts(memory), "", "current")),
        "",
        pending("memory"),
        guest.running()
            ? Use.of(share, limits.isMemoryFull(guest) || isShort(LoadFigure.MEMORY_WAIT))
            : null);
  }

  private @Nullable Double now(LoadFigure figure) {
    return load.series() == null ? null : load.series().now(figure);
  }

  private boolean isShort(LoadFigure figure) {
    return load.shortages().stream().anyMatch(one -> one.figure() == figure);
  }

  private HardwareRow disk(GuestDisk disk) {
    String key = disk.key();
    if (GuestDisk.isUnused(key)) {
      return new HardwareRow("Unused disk", disk.volume(), key, "", null);
    }
    if (disk.setting() instanceof CdRom drive) {
      String medium =
          switch (drive.medium()) {
            case CdRom.Empty _ -> "Empty";
            case CdRom.HostDrive _ -> "The node’s drive";
            case CdRom.CloudInit _ -> "cloud-init";
            case CdRom.Image(String volume) -> volume.substring(volume.lastIndexOf('/') + 1);
          };
      return new HardwareRow("CD drive", medium, key, pending(key), null);
    }
    boolean isRoot = key.equals("rootfs");
    Long size = disk.size();
    return new HardwareRow(
        isRoot ? "Root disk" : isContainer() && disk.isPath() ? "Mount" : "Disk",
        size == null || size == 0 ? disk.volume() : SpelledNumbers.size(size),
        joined(
            prefixed("on ", disk.storage()),
            isRoot ? "" : key,
            prefixed("at ", CollectionField.parts(disk.value()).get("mp"))),
        joined(disk.inBackup() ? "" : "not in backups", pending(key)),
        use(key, isRoot));
  }

  /** Of several file systems on a disk, the fullest counts. */
  private @Nullable Use use(String key, boolean isRoot) {

    return !guest.running()
        ? null
        : load.fileSystems().stream()
            .filter(one -> isRoot ? one.path().equals("/") : one.disk().equals(key))
            .max(Comparator.comparingInt(FileSystemUse::percent))
            .map(one -> new Use(one.percent(), one.full()))
            .orElse(isRoot ? new Use(null, false) : null);
  }

  private HardwareRow device(String key) {
    Map<String, String> parts = CollectionField.parts(value(key));
    return new HardwareRow(
        key.startsWith("virtiofs") ? "Mount" : "Device",
        first(parts, "", "path", "host", "mapping", "dirid"),
        joined(key, prefixed("group ", parts.get("gid"))),
        pending(key),
        null);
  }

  private HardwareRow card(String key) {
    Map<String, String> parts = CollectionField.parts(value(key));
    Map<String, String> addresses =
        isContainer() ? parts : CollectionField.parts(value(key.replace("net", "ipconfig")));
    return new HardwareRow(
        "Network",
        joined(parts.getOrDefault("bridge", "No bridge"), prefixed("VLAN ", parts.get("tag"))),
        joined(
            parts.getOrDefault("name", key),
            first(addresses, "ip", "ip6").replace("dhcp", "DHCP"),
            // The card's switch alone doesn't mean that anything is filtered.
            BooleanText.isOn(parts.get("firewall")) ? "" : "firewall off"),
        joined(BooleanText.isOn(parts.get("link_down")) ? "disconnected" : "", pending(key)),
        null);
  }

  private HardwareRow boot() {
    boolean starts = BooleanText.isOn(config.value("onboot"));
    String order = first(CollectionField.parts(value("startup")), "", "order");
    return new HardwareRow(
        "At boot",
        guest.byHa() ? "HA decides" : starts ? "Starts" : "Doesn’t start",
        starts && !guest.byHa() ? prefixed("order ", order) : "",
        "",
        null);
  }

  private String pending(String... keys) {
    return Stream.of(keys).anyMatch(key -> config.pending().containsKey(key))
        ? "a change waits for a restart"
        : "";
  }

  private static String first(Map<String, String> parts, String... names) {
    return Stream.of(names).map(parts::get).filter(Objects::nonNull).findFirst().orElse("");
  }

  private static String prefixed(String prefix, @Nullable String value) {
    return value == null || value.isEmpty() ? "" : prefix + value;
  }

  private static String joined(String... words) {
    return Stream.of(words).filter(one -> !one.isEmpty()).collect(Collectors.joining(", "));
  }
}
