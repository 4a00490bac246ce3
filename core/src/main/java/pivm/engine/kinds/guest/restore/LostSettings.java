package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.PinnedMachine;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.text.SizeText;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Names the settings that a guest loses when it is replaced. Values that may hold passwords are
 * left out.
 *
 * @param next the configuration of the guest that takes its place
 */
record LostSettings(ObservedGuest old, GuestConfig next) {
  /** Proxmox sets these itself, or can't show them. */
  private static final Set<String> GENERATED =
      Set.of("vmgenid", "arch", "name", "hostname", "template", "unprivileged", GuestConfig.RAW);

  /** Proxmox chooses these for a new guest, but a restore takes them from the backup. */
  private static final Set<String> BOOT = Set.of("boot", "bootdisk");

  /**
   * @param raw the old container's raw lines that the new one doesn't inherit
   */
  List<String> byRecreation(DesiredGuest entry, List<String> raw) {
    List<String> notes = new ArrayList<>();
    List<String> changed = changedBy(entry);
    if (!changed.isEmpty()) {
      notes.add("its entry changes " + String.join(", ", changed));
    }
    List<String> lost = keys();
    lost.removeIf(entry.settings()::containsKey);
    lost.removeIf(key -> !entry.files().only(key::equals).all().isEmpty());
    lost.removeIf(key -> BOOT.contains(FieldSelection.key(key)));
    if (!lost.isEmpty()) {
      notes.add("it loses what its entry doesn't declare: " + SpelledNumbers.list(lost));
    }
    if (!(entry.origin() instanceof Origin.Clone)
        && OsType.isWindows(next.value("ostype"))
        && MachineVersion.of(next.value("machine")) == null) {
      notes.add(PinnedMachine.NOTE);
    }
    if (old.template() != (entry.power() == DesiredGuest.Power.TEMPLATE)) {
      notes.add(old.template() ? "it is no longer a template" : "it becomes a template");
    }
    boolean unprivileged = BooleanText.isOn(next.values().getOrDefault("unprivileged", "1"));
    boolean otherPrivileges = BooleanText.isOn(old.value("unprivileged")) != unprivileged;
    if (old.type() == GuestType.LXC
        && otherPrivileges
        && !entry.settings().containsKey("unprivileged")) {
      notes.add(
          "it becomes "
              + (unprivileged ? "unprivileged" : "privileged")
              + ", because its entry doesn't declare \"unprivileged\"");
    }
    List<String> lines = onlyIn(raw, nextRaw());
    if (!lines.isEmpty() && RawLines.declared(entry) != null) {
      notes.add("it loses the raw lines that its entry lacks: " + String.join(", ", lines));
    } else if (!lines.isEmpty()) {
      notes.add(
          "it loses its raw lines (%s), which this run can't write; copy them from /etc/pve/lxc/%d.conf now, and put them back afterwards"
              .formatted(String.join(", ", lines), old.vmid()));
    }
    if (raw.stream().anyMatch(LostSettings::movesRoot)) {
      notes.add(
          "warning: its new root disk belongs to the standard IDs from 100000, so it won't work with this lxc.idmap; to keep the map, restore the guest instead");
    }
    boolean otherIds = lines.contains("lxc.idmap") || otherPrivileges;
    if (old.type() == GuestType.LXC && otherIds && GuestDisk.of(old).size() > 1) {
      notes.add(
          "its user IDs are mapped differently, so the files on its mount points show other owners");
    }
    return notes;
  }

  /** Names what only a clone's source has, such as a device of the node. */
  List<String> fromSource(
      DesiredGuest entry, ObservedGuest source, List<String> raw, List<String> sourceRaw) {
    List<String> gained = new ArrayList<>(returning(keys()));
    gained.removeIf(key ->
        entry.settings().containsKey(key) || BOOT.contains(key) || source.value(key) == null);
    gained.addAll(onlyIn(sourceRaw, raw));
    return gained.isEmpty()
        ? List.of()
        : List.of("it also gets from its template: " + SpelledNumbers.list(gained));
  }

  /**
   * @param raw the old container's raw lines
   */
  List<String> byRestore(List<String> raw) {
    List<String> lost = keys();
    lost.addAll(returning(lost));
    GuestConfig config = old.config();
    // A name that is replaced has a note of its own.
    if (config != null && (config.name() == null) != (next.name() == null)) {
      lost.add("name");
    }
    if (old.template() != next.template()) {
      lost.add("template");
    }
    Stream.of(onlyIn(raw, nextRaw()), onlyIn(nextRaw(), raw))
        .flatMap(List::stream)
        .distinct()
        .forEach(lost::add);
    return lost.isEmpty()
        ? List.of()
        : List.of("changed since that backup: " + String.join(", ", lost));
  }

  /** Names the unused disks among the destroyed ones, since the backup before lacks them. */
  static List<String> unusedDisks(List<FieldChange> destroyed) {
    List<String> unused =
        destroyed.stream().map(FieldChange::path).filter(GuestDisk::isUnused).toList();
    return unused.isEmpty()
        ? List.of()
        : List.of("it loses " + SpelledNumbers.list(unused) + ", which no backup contains");
  }

  /** Describes the declared values that differ from the old guest's current or pending ones. */
  private List<String> changedBy(DesiredGuest entry) {
    List<String> changed = new ArrayList<>();
    GuestConfig config = old.config();
    if (config == null) {
      return changed;
    }
    Map<String, String> now = ImageMark.without(config).values();
    Map<String, String> pending = ImageMark.without(config).nextValues();
    List<String> drives = CloudInitDrive.keys(next.values());
    ImageMark.without(next)
        .nextValues()
        .forEach((name, value) -> {
          GuestKey key = GuestKeys.of(old.type()).find(name);
          boolean declared =
              (name.equals("name") || name.equals("hostname"))
                  ? entry.hostname() != null
                  : entry.settings().get(name) instanceof Setting.Value || drives.contains(name);
          if (key != null && declared && !name.equals("cipassword")) {
            List<String> differences = changed(key, name, now.get(name), value);
            changed.addAll(
                differences.isEmpty() ? changed(key, name, pending.get(name), value) : differences);
          }
        });
    return changed;
  }

  private List<String> changed(GuestKey key, String name, @Nullable String was, String value) {
    if (key.holdsVolume()) {
      String from = was == null ? null : volume(name, was);
      String to = volume(name, value);
      if (was == null && to == null) {
        GuestConfig config = old.config();
        List<String> former =
            config != null && CloudInitDrive.keys(next.values()).contains(name)
                ? CloudInitDrive.keys(config.values())
                : List.of();
        return List.of(
            former.isEmpty() ? name : "the cloud-init drive " + former.getFirst() + " → " + name);
      }
      return to == null || to.equals(from)
          ? List.of()
          : List.of(name + " " + Objects.requireNonNullElse(from, "none") + " → " + to);
    }
    if (ValueComparison.same(key, was, value)) {
      return List.of();
    }
    if (RedactedValue.hasPassword(name, value)
        || (was != null && RedactedValue.hasPassword(name, was))) {
      return List.of(name);
    }
    if (was == null || key.parts().isEmpty()) {
      return List.of(difference(name, was, value));
    }
    Map<String, String> parts = ValueComparison.normalParts(key, was);
    return ValueComparison.normalParts(key, value).entrySet().stream()
        .filter(part -> !part.getValue().equals(parts.get(part.getKey())))
        .map(part ->
            difference(name + "." + part.getKey(), parts.get(part.getKey()), part.getValue()))
        .toList();
  }

  /** A new volume gets another name anyway, so only its storage and size count. */
  private @Nullable String volume(String name, String value) {
    GuestDisk disk = GuestDisk.read(old.type(), name, value);
    Long size = disk.size();
    return size == null || disk.storage() == null
        ? null
        : SizeText.of(size) + " on " + disk.storage();
  }

  /** Free text, such as a description, is only named. */
  private static String difference(String path, @Nullable String from, String to) {
    String was = Objects.requireNonNullElse(from, "none");
    return Stream.of(was, to).allMatch(value -> value.matches("\\S{1,80}"))
        ? path + " " + was + " → " + to
        : path;
  }

  private List<String> nextRaw() {
    return next.values().getOrDefault(GuestConfig.RAW, "").lines().toList();
  }

  /** Returns the keys of the raw lines that the other guest lacks. */
  private List<String> onlyIn(List<String> raw, List<String> others) {
    return raw.stream()
        .filter(line -> others.stream().map(String::strip).noneMatch(line.strip()::equals))
        .map(RawLines::key)
        .filter(key -> ImageMark.imageOf(old.config()) == null || !ImageMark.RAW_KEYS.contains(key))
        .distinct()
        .toList();
  }

  private List<String> keys() {
    List<String> lost = new ArrayList<>();
    GuestConfig config = old.config();
    if (config == null) {
      return lost;
    }
    GuestConfig now = ImageMark.without(config);
    GuestConfig then = ImageMark.without(next);
    // A setting whose removal is pending is still in effect.
    var values = new TreeMap<>(now.values());
    values.putAll(now.nextValues());
    values.forEach((name, value) -> {
      if (isSetting(name, value)) {
        lost.addAll(lost(name, value, then.value(name)));
      }
    });
    return lost;
  }

  /** Returns the keys that only the backup has, or whose pending removal a restore discards. */
  private List<String> returning(List<String> lost) {
    GuestConfig config = old.config();
    if (config == null) {
      return List.of();
    }
    List<String> named = lost.stream().map(FieldSelection::key).toList();
    List<String> returning = new ArrayList<>();
    ImageMark.without(next)
        .values()
        .forEach((name, value) -> {
          if (config.next(name) == null
              && isSetting(name, value)
              && !named.contains(name)
              && (GuestDisk.isDisk(old.type(), name) || !lost(name, value, null).isEmpty())) {
            returning.add(name);
          }
        });
    return List.copyOf(returning);
  }

  private static boolean isSetting(String name, String value) {
    return !GENERATED.contains(name) && !ConfigFingerprint.isBookkeeping(name, value);
  }

  /** Returns the key, or its parts that are lost. */
  private List<String> lost(String name, String value, @Nullable String then) {
    GuestKey key = GuestKeys.of(old.type()).find(name);
    if (value.equals(then) || (then == null ? isInitial(name, value) : name.equals("cipassword"))) {
      return List.of();
    }
    if (key == null) {
      return List.of(name);
    }
    if (key.holdsVolume()) {
      if (then != null) {
        return lostParts(key, name, value, then);
      }
      return isOnlyPending(name) || isUnlisted(GuestDisk.read(old.type(), name, value))
          ? List.of(name)
          : List.of();
    }
    if (ValueComparison.same(key, then, value)) {
      return List.of();
    }
    List<String> parts =
        then == null || key.parts().isEmpty() ? List.of() : lostParts(key, name, value, then);
    return parts.isEmpty() ? List.of(name) : parts;
  }

  private static List<String> lostParts(GuestKey key, String name, String value, String then) {
    var parts = new TreeSet<>(ValueComparison.normalParts(key, value).keySet());
    parts.removeAll(ValueComparison.normalParts(key, then).keySet());
    parts.removeAll(ProxmoxWrittenParts.of(key));
    return parts.stream().map(part -> name + "." + part).toList();
  }

  private boolean isOnlyPending(String name) {
    GuestConfig config = old.config();
    return config != null && config.value(name) == null;
  }

  private boolean isInitial(String name, String value) {
    return old.type() == GuestType.LXC
        ? name.equals("ostype") || (Set.of("memory", "swap").contains(name) && value.equals("512"))
        : name.equals("smbios1") && !value.contains(",");
  }

  /** The plan already lists the volumes that are destroyed. */
  private boolean isUnlisted(GuestDisk disk) {
    return disk.setting() instanceof DiskSetting.CdRom drive
        ? !(drive.medium() instanceof DiskSetting.CdRom.CloudInit && CloudInitDrive.present(next))
        : disk.isPath() || disk.isForeignTo(old.vmid()) || DiskSetting.isFirmware(disk.key());
  }

  /** True for a line that maps the container's root to other IDs than Proxmox does. */
  private static boolean movesRoot(String line) {
    return line.matches("lxc\\.idmap\\s*[:=]\\s*[ug]\\s+0\\s+(?!100000\\s)\\d+\\s.*");
  }
}
