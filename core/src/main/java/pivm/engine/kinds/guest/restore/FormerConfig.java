package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/**
 * A guest's configuration after a run's changes have been undone. If someone else changed part of a
 * value after the run, that part is kept. Changes that can't be undone also remain in place.
 */
final class FormerConfig {
  private static final Pattern FIELD =
      Pattern.compile("memory|swap|cores|sockets|cpu|hostname|net\\d+");

  private static final Pattern CLOUD_INIT =
      Pattern.compile("ci.*|ipconfig\\d+|nameserver|searchdomain|sshkeys|name");

  private final GuestType type;
  private final GuestConfig config;
  private final String subject;
  private final int vmid;
  private final boolean declared;
  private final @Nullable DesiredGuest entry;
  private final Predicate<String> isGone;
  private final Supplier<String> restore;
  private final SortedMap<String, String> values;
  private final SortedMap<String, String> attached = new TreeMap<>();

  /** The former values of the disks that the run detached or replaced, by key. */
  private final SortedMap<String, DiskSetting> detached = new TreeMap<>();

  private final List<UndoRemainder> remains = new ArrayList<>();

  /**
   * @param declared true if a manifest declares the guest
   * @param entry see {@link FormerGuest#of}
   * @param isGone tells whether a volume that the config doesn't name is missing
   * @param restore says how to get lost data back
   */
  FormerConfig(
      ObservedGuest now,
      GuestConfig config,
      boolean declared,
      @Nullable DesiredGuest entry,
      Predicate<String> isGone,
      Supplier<String> restore) {
    this.entry = entry;
    this.isGone = isGone;
    this.restore = restore;
    this.type = now.type();
    this.config = config;
    this.vmid = now.vmid();
    this.subject = now.subject();
    this.declared = declared;
    this.values = new TreeMap<>(config.nextValues());
    config.pending().keySet().forEach(key -> values.computeIfPresent(key, this::withPresentSize));
  }

  /** A pending value has the size that its disk had then. */
  private String withPresentSize(String key, String next) {
    DiskSetting disk =
        GuestDisk.isDisk(type, key) ? GuestDisk.read(type, key, next).setting() : null;
    GuestDisk held = disk == null ? null : find(disk.volume(), config.values());
    Long bytes = held == null ? null : held.size();
    DiskSetting grown =
        disk == null || bytes == null || disk.bytes() == null || bytes.equals(disk.bytes())
            ? null
            : disk.withSize(bytes);
    return grown == null ? next : grown.text();
  }

  SortedMap<String, String> values() {
    return values;
  }

  /** Returns the volumes that were detached from the guest and still exist, by config key. */
  SortedMap<String, String> attached() {
    return attached;
  }

  List<UndoRemainder> remains() {
    return remains;
  }

  /** Restores a config key, or a disk's {@code .size} or {@code .storage}. */
  void putBack(FieldChange field) {
    String path = field.path();
    int dot = path.indexOf('.');
    if (path.endsWith(".size")) {
      size(path.substring(0, dot), field);
    } else if (path.endsWith(".storage")) {
      storage(path.substring(0, dot), field);
    } else {
      key(path, field.from(), field.to());
      if (path.equals("ostype") && OsType.isWindows(field.to())) {
        reportPinnedMachine();
      }
    }
  }

  /** The history doesn't say whether the run has made Proxmox pin the version. */
  private void reportPinnedMachine() {
    String machine = config.next("machine");
    if (MachineVersion.of(machine) != null && !OsType.isWindows(values.get("ostype"))) {
      remains.add(
          new UndoRemainder(
              subject, "machine stays " + machine + ", which Proxmox pins for Windows", ""));
    }
  }

  /**
   * Gives detached and replaced disks their keys back. This comes after {@link #putBack} for all
   * fields, because the run may have attached their volumes under other keys.
   */
  void reattach() {
    var back = new TreeMap<String, DiskSetting>();
    detached.forEach((name, disk) -> {
      if (disk instanceof DiskSetting.Attach && !exists(disk.volume())) {
        reportDeletedVolume(name);
      } else {
        back.put(name, disk);
      }
    });
    var staying = new TreeMap<>(values);
    staying.keySet().removeIf(name -> GuestDisk.isUnused(name) || back.containsKey(name));
    back.forEach((name, disk) -> {
      GuestDisk user = disk instanceof DiskSetting.Attach ? find(disk.volume(), staying) : null;
      if (user != null) {
        remains.add(
            new UndoRemainder(
                subject,
                name + " doesn't get its volume back: that is now attached as " + user.key(),
                ""));
        return;
      }
      // It may have grown since.
      GuestDisk held = find(disk.volume(), config.values());
      Long bytes = held == null ? null : held.size();
      DiskSetting grown = bytes == null ? null : disk.withSize(bytes);
      String text = (grown == null ? disk : grown).text();
      values.put(name, text);
      attached.put(name, text);
    });
  }

  /** A volume whose removal or attachment is only pending exists too. */
  private boolean exists(String volume) {
    return find(volume, config.values()) != null
        || find(volume, config.nextValues()) != null
        || !isGone.test(volume);
  }

  /** Removing an unused disk only deletes the guest's own volume, whose name may be reused. */
  private void reportUnused(GuestDisk unused) {
    if (unused.belongsTo(vmid) || !exists(unused.volume())) {
      reportDeletedVolume(unused.key());
    } else if (find(unused.volume(), config.nextValues()) == null) {
      remains.add(
          new UndoRemainder(
              subject,
              unused.key() + " isn't listed again, but " + unused.volume() + " still exists",
              ""));
    }
  }

  private @Nullable GuestDisk find(String volume, Map<String, String> among) {
    return among.entrySet().stream()
        .filter(one -> DiskSetting.isDisk(type, one.getKey()))
        .map(one -> GuestDisk.read(type, one.getKey(), one.getValue()))
        .filter(disk -> disk.volume().equals(volume))
        .findFirst()
        .orElse(null);
  }

  /** Proxmox refuses a boot order with a device that didn't come back. */
  void dropMissingBootDevices() {
    List<String> all = BootDevices.of(values.get(BootDevices.KEY));
    List<String> left = all.stream().filter(device -> values.get(device) != null).toList();
    if (!left.equals(all)) {
      values.compute(BootDevices.KEY, (_, _) -> left.isEmpty() ? null : BootDevices.order(left));
    }
  }

  /**
   * Proxmox adds a drive to the boot order when it gets a medium, and an interrupted undo leaves
   * that pending.
   */
  void keepBootOrder(Set<String> undone) {
    List<String> order = BootDevices.of(config.value(BootDevices.KEY));
    List<String> next = new ArrayList<>(BootDevices.of(config.next(BootDevices.KEY)));
    boolean added =
        next.removeIf(device ->
            !order.contains(device)
                && undone.contains(device)
                && BootDevices.isMedium(
                    device, Setting.of(Objects.toString(config.next(device), ""))));
    if (added && next.equals(order) && !order.isEmpty()) {
      values.put(BootDevices.KEY, BootDevices.order(order));
    }
  }

  /** Disks can't be shrunk. */
  private void size(String disk, FieldChange field) {
    String text = values.get(disk);
    DiskSetting present = text == null ? null : DiskSetting.read(type, disk, text);
    Long bytes = present == null ? null : present.bytes();
    ByteSize before = ByteSize.parse(field.from());
    if (bytes != null && before != null && bytes > before.bytes()) {
      remains.add(
          new UndoRemainder(
              subject,
              disk
                  + " stays "
                  + new ByteSize(bytes)
                  + " instead of "
                  + before
                  + ": disks can't shrink",
              ""));
    }
  }

  private void storage(String name, FieldChange field) {
    String text = values.get(name);
    GuestKey key = GuestKeys.of(type).find(name);
    DiskSetting disk = text == null ? null : DiskSetting.read(type, name, text);
    String from = field.from();
    if (key == null
        || text == null
        || disk == null
        || from == null
        || from.equals(disk.storage())) {
      return;
    }
    if (!Objects.equals(disk.storage(), field.to())) {
      changedSince(name + ".storage", disk.storage(), "");
      return;
    }
    String volume = disk.volume();
    String formerVolume = from + volume.substring(volume.indexOf(':'));
    values.put(name, PropertyString.parseLeniently(key, text).with(holder(), formerVolume).print());
  }

  private String holder() {
    return type == GuestType.QEMU ? "file" : "volume";
  }

  private void key(String name, @Nullable String before, @Nullable String after) {
    String present = values.get(name);
    GuestKey key = GuestKeys.of(type).find(name);
    if (name.startsWith("unused")) {
      if (present == null && before != null) {
        reportUnused(GuestDisk.read(type, name, before));
      }
    } else if (before != null && RedactedValue.isMasked(before)) {
      remains.add(
          new UndoRemainder(
              subject,
              name
                  + " can't be restored: its old value contains a secret, which the history doesn't"
                  + " store",
              ""));
    } else if (present != null
        && after != null
        && RedactedValue.isMasked(after)
        && after.equals(RedactedValue.of(name, present))) {
      remains.add(
          new UndoRemainder(
              subject,
              name
                  + " stays: it contains a secret, so the history can't tell whether it has been changed since",
              set(name, before == null ? "null" : before)));
    } else if (before == null && present != null && name.equals(GuestDiff.nameKey(type))) {
      remains.add(
          new UndoRemainder(
              subject,
              "it keeps the " + name + " " + present + ", because an entry can't remove one",
              type.command() + " set " + vmid + " --delete " + name));
    } else if (before == null) {
      if (present != null && isAsSet(key, name, after, present)) {
        values.remove(name);
      } else if (present != null) {
        changedSince(name, present, set(name, "null"));
      }
    } else if (after == null) {
      if (present == null || declares(key, name, null)) {
        removed(key, name, before);
      } else if (!same(key, name, before, present)) {
        changedSince(name, present, "");
      }
    } else if (present != null && replaces(name, before, after)) {
      if (same(key, name, after, present)) {
        removed(key, name, before);
      } else if (!same(key, name, before, present)) {
        changedSince(name, present, "");
      }
    } else if (present != null && composite(key)) {
      parts(Objects.requireNonNull(key), name, before, after, present);
    } else if (isAsSet(key, name, after, present)) {
      values.put(name, before);
    } else if (!same(key, name, before, present)) {
      changedSince(name, present, set(name, before));
    }
  }

  /**
   * Returns the command with which a user can set the key manually; empty if the value needs shell
   * quoting.
   */
  private String set(String name, String value) {
    boolean plain = value.matches("[\\w.,:=/@+-]+") && !CLOUD_INIT.matcher(name).matches();
    String field = FIELD.matcher(name).matches() ? name : "options." + name;
    return plain
        ? "pivm guest set " + vmid + " " + field + "=" + value + (declared ? "" : " --direct")
        : "";
  }

  /** True if the run put another disk in this one's place. Changing a CD replaces no drive. */
  private boolean replaces(String name, String before, String after) {
    if (!GuestDisk.isDisk(type, name) || name.equals("rootfs")) {
      return false;
    }
    DiskSetting one = DiskSetting.read(type, name, before);
    DiskSetting other = DiskSetting.read(type, name, after);
    return one != null
        && other != null
        && !one.volume().equals(other.volume())
        && !(one instanceof DiskSetting.CdRom && other instanceof DiskSetting.CdRom);
  }

  /** Restores a removed key, or leaves it to {@link #reattach}. */
  private void removed(@Nullable GuestKey key, String name, String before) {
    if (key == null || !key.holdsVolume()) {
      values.put(name, before);
      return;
    }
    DiskSetting disk = DiskSetting.read(type, name, before);
    if (lacksMedium(name, disk)) {
      values.put(name, "none,media=cdrom");
      return;
    }
    if (disk != null && disk.makesVolume()) {
      // This value is the request for a new volume. In a guest's config, the name of the created
      // volume would appear instead.
      String volume = disk.storage() + ":vm-" + vmid + "-disk-" + name;
      values.put(name, new DiskSetting.Attach(volume, disk.bytes(), disk.options()).text());
      return;
    }
    if (disk == null || disk instanceof DiskSetting.CdRom) {
      values.put(name, before);
      attached.put(name, before);
    } else {
      detached.put(name, disk);
    }
  }

  /** True if the drive had an image that has been deleted, which is then reported. */
  private boolean lacksMedium(String name, @Nullable DiskSetting before) {
    boolean gone =
        before != null
            && BootDevices.isMedium(name, Setting.of(before.text()))
            && isGone.test(before.volume());
    if (before != null && gone) {
      remains.add(
          new UndoRemainder(
              subject, name + " doesn't get " + before.volume() + " back: that file is gone", ""));
    }
    return gone;
  }

  private void reportDeletedVolume(String disk) {
    remains.add(new UndoRemainder(subject, disk + ": its volume was deleted", restore.get()));
  }

  /** Restores each part separately, so that later changes to other parts are kept. */
  private void parts(GuestKey key, String name, String before, String after, String present) {
    SequencedMap<String, String> was = PropertyString.parseLeniently(key, before).values();
    SequencedMap<String, String> then = PropertyString.parseLeniently(key, after).values();
    PropertyString now = PropertyString.parseLeniently(key, present);
    var parts = new TreeSet<>(was.keySet());
    parts.addAll(then.keySet());
    if (key.holdsVolume()) {
      DiskSetting former = DiskSetting.read(type, name, before);
      parts.removeAll(Set.of("file", "volume", "size"));
      if (hasOutdatedSize(DiskSetting.read(type, name, present), former)) {
        now = now.with("size", was.get("size"));
      }
      if (former instanceof DiskSetting.CdRom
          && DiskSetting.read(type, name, after) instanceof DiskSetting.CdRom inserted
          && !former.volume().equals(inserted.volume())
          && !lacksMedium(name, former)) {
        parts.add("file");
        now = Objects.equals(then.get("file"), now.get("file")) ? now.with("size", null) : now;
      }
    }
    for (String part : parts) {
      String from = was.get(part);
      String to = then.get(part);
      String is = now.get(part);
      boolean own = to == null && ProxmoxWrittenParts.of(key).contains(part);
      if (Objects.equals(from, to) || Objects.equals(from, is) || own) {
        continue;
      }
      if (Objects.equals(to, is)
          && from == null
          && name.equals("efidisk0")
          && ProxmoxWrittenParts.of(key).contains(part)) {
        remains.add(
            new UndoRemainder(
                subject,
                name + " keeps " + part + "=" + is + ", because an entry can't remove it",
                ""));
      } else if (Objects.equals(to, is) || declaresPart(key, name, part, to)) {
        now = now.with(part, from);
      } else {
        changedSince(name + "." + part, is, "");
      }
    }
    values.put(name, now.print());
  }

  /** A pending value brings back the size that its disk had then, but the volume doesn't shrink. */
  private static boolean hasOutdatedSize(
      @Nullable DiskSetting present, @Nullable DiskSetting former) {
    if (!(present instanceof DiskSetting.Attach) || former == null) {
      return false;
    }
    Long now = present.bytes();
    Long before = former.bytes();
    return present.volume().equals(former.volume())
        && now != null
        && before != null
        && now < before;
  }

  private boolean isAsSet(
      @Nullable GuestKey key, String name, @Nullable String after, @Nullable String present) {
    return same(key, name, after, present) || declares(key, name, after);
  }

  /** An entry never gains or loses a disk that somebody else has attached or detached. */
  private boolean declares(@Nullable GuestKey key, String name, @Nullable String value) {
    if (entry == null || (key != null && key.holdsVolume())) {
      return false;
    }
    if (name.equals(GuestDiff.nameKey(type))) {
      return value != null && value.equals(entry.hostname());
    }
    Setting setting = entry.settings().get(name);
    return setting instanceof Setting.Value(String text)
        ? same(key, name, value, text)
        : setting instanceof Setting.Unset && value == null;
  }

  private boolean declaresPart(GuestKey key, String name, String part, @Nullable String value) {
    return entry != null
        && entry.settings().get(name) instanceof Setting.Value(String text)
        && Objects.equals(value, PropertyString.parseLeniently(key, text).get(part));
  }

  private void changedSince(String path, @Nullable String present, String remedy) {
    remains.add(
        new UndoRemainder(
            subject,
            path
                + " stays "
                + (present == null ? "unset" : RedactedValue.of(path, present))
                + ": it has been changed since",
            remedy));
  }

  private static boolean composite(@Nullable GuestKey key) {
    return key != null && key.kind() == ValueKind.PROPERTY_STRING;
  }

  /**
   * True if the current value still matches the value that the run sent to Proxmox. Parts that
   * Proxmox has added are ignored.
   */
  private boolean same(
      @Nullable GuestKey key, String name, @Nullable String sent, @Nullable String present) {
    if (key == null || !composite(key) || sent == null || present == null) {
      return key == null ? Objects.equals(sent, present) : ValueComparison.same(key, sent, present);
    }
    var one = new TreeMap<>(ValueComparison.normalParts(key, sent));
    var other = new TreeMap<>(ValueComparison.normalParts(key, present));
    if (key.holdsVolume()) {
      DiskSetting asked = DiskSetting.read(type, name, sent);
      DiskSetting presentDisk = DiskSetting.read(type, name, present);
      boolean alike =
          asked != null
              && presentDisk != null
              && (asked.makesVolume()
                  ? Objects.equals(asked.storage(), presentDisk.storage())
                  : asked.volume().equals(presentDisk.volume()));
      if (!alike) {
        return false;
      }
      Set.of("file", "volume", "size", "import-from")
          .forEach(part -> {
            one.remove(part);
            other.remove(part);
          });
    }
    var parts = new TreeSet<>(one.keySet());
    parts.addAll(other.keySet());
    parts.removeIf(part ->
        ProxmoxWrittenParts.of(key).contains(part)
            && (one.get(part) == null || other.get(part) == null));
    return parts.stream().allMatch(part -> Objects.equals(one.get(part), other.get(part)));
  }
}
