package pivm.engine.kinds.guest.compare;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFiles;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.config.WordList;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/** Lists the values of guests and their entries field by field; see {@link FieldSelection}. */
public final class GuestValues {

  public static final String POWER = "power";
  static final String NAME = "hostname";
  static final String CLOUD_INIT = "cloud_init";

  /** The parts of a disk's value that aren't options. */
  static final String VOLUME = "volume";

  static final String STORAGE = "storage";
  static final String SIZE = "size";

  /** Requests nothing, but says that an interrupted run has stopped the guest, not a person. */
  public static final String OWN_STOP = "own_stop";

  /** Fields that aren't values of the guest, but decide what happens to its values. */
  public static final String RESTART = "restart";

  static final String OTHERS = "others";

  private GuestValues() {}

  /** Returns the guests whose entries are new or have changed, with the fields that differ. */
  public static RequestedFields between(DesiredState before, DesiredState after) {
    var guests = new TreeMap<String, FieldSelection>();
    for (DesiredGuest now : changed(before, after).guests()) {
      DesiredGuest was = before.guest(now.vmid());
      guests.put(
          Integer.toString(now.vmid()),
          was == null || was.type() != now.type()
              ? FieldSelection.ALL
              : between(was.compared(), now.compared()));
    }
    return RequestedFields.of(ObjectKind.GUESTS, guests);
  }

  /** Returns the entries that are new or have changed. */
  public static DesiredState changed(DesiredState before, DesiredState after) {
    return new DesiredState(
        after.guests().stream()
            .filter(now -> {
              DesiredGuest was = before.guest(now.vmid());
              return was == null || !was.declaresAs(now);
            })
            .toList());
  }

  private static FieldSelection between(DesiredGuest was, DesiredGuest now) {
    Map<String, String> before = declared(was);
    if (now.settings().get("tags") instanceof Setting.Value(String tags) && !tags.isBlank()) {
      // An entry's first tags are added to those that the guest has.
      before.putIfAbsent("tags", FieldSelection.SET);
    }
    return FieldSelection.between(before, declared(now));
  }

  /** Returns the part of a guest's requested fields that a planned change has yet to set. */
  public static FieldSelection open(FieldSelection requested, Change change) {
    if (change.action() == ChangeAction.CREATE) {
      return FieldSelection.ALL;
    }
    if (change.action() == ChangeAction.DESTROY || change.action() == ChangeAction.GONE) {
      return requested;
    }
    Set<String> keys = new HashSet<>();
    change.planned().forEach(field -> keys.add(field(FieldSelection.key(field.path()))));
    if (change.fields().stream().anyMatch(GuestValues::changesCloudInitDrive)) {
      keys.add(CLOUD_INIT);
    }
    if (!requested.isAll()) {
      keys.addAll(Set.of(RESTART, OTHERS, CLOUD_INIT));
    }
    return requested.within(keys);
  }

  /** Returns the request for the keys of some planned changes. */
  public static FieldSelection selecting(List<FieldChange> changes) {
    return FieldSelection.of(
        changes.stream().map(one -> field(FieldSelection.key(one.path()))).toList());
  }

  private static boolean changesCloudInitDrive(FieldChange field) {
    return field.effect() != ChangeEffect.REPORTED
        && (CloudInitDrive.is(field.path(), field.from())
            || CloudInitDrive.is(field.path(), field.to()));
  }

  /** True if a planned change sets one of the requested fields. */
  public static boolean causes(FieldSelection requested, Change change) {
    return (change.action() == ChangeAction.CREATE || change.action() == ChangeAction.DESTROY)
        ? requested.has(POWER)
        : change.fields().stream()
            .anyMatch(field ->
                field.effect() != ChangeEffect.REPORTED && covers(requested, field.path()));
  }

  /** True if a field of a plan is requested, as a whole or in part. */
  public static boolean covers(FieldSelection requested, String path) {
    return requested.has(field(path)) || !requested.parts(path).isEmpty();
  }

  /** Translates a key in a plan to the field that causes the change. */
  public static String field(String key) {
    return switch (key) {
      case "name" -> NAME;
      case "template", "setup" -> POWER;
      default -> key.contains("[") ? key.substring(0, key.indexOf('[')) : key;
    };
  }

  /** Returns the values that an entry declares. */
  public static Map<String, String> declared(DesiredGuest entry) {
    var values = new HashMap<String, String>();
    entry
        .settings()
        .forEach((name, setting) -> {
          switch (setting) {
            case Setting.Value(String text) -> put(values, entry.type(), name, text);
            case Setting.Unset _ -> put(values, entry.type(), name, null);
            case Setting.Secret(var reference) -> values.put(name, reference.toString());
          }
        });
    entry.settings().forEach((name, setting) -> exclusion(values, name, setting));
    files(values, entry.files());
    put(values, NAME, entry.hostname());
    put(values, "pool", entry.pool());
    if (entry.origin() instanceof Origin.Image image) {
      values.put(Origin.Image.FIELD, image.text());
    }
    put(values, "node", entry.pinned() ? entry.node() : null);
    put(values, POWER, entry.power() == DesiredGuest.Power.UNMANAGED ? null : word(entry.power()));
    put(
        values,
        CLOUD_INIT,
        entry.cloudInitDrive()
            ? FieldSelection.SET
            : entry.surplusDrive() == DesiredGuest.SurplusDrive.REMOVE ? "off" : null);
    values.putAll(entry.firewall().values());
    values.put(RESTART, word(entry.restart()));
    values.put(OTHERS, word(entry.others()));
    HighAvailability ha = entry.ha();
    if (ha != null) {
      values.put("ha", "");
    }
    if (ha != null && !ha.equals(HighAvailability.NONE)) {
      ha(values, ha.state(), ha.failback(), ha.maxRestart(), ha.maxRelocate());
      put(values, "ha.auto-rebalance", ha.autoRebalance());
      ha.rules().forEach(rule -> values.put("ha.rules." + rule, FieldSelection.SET));
    }
    return values;
  }

  /**
   * Returns a guest's values for the keys that its entry declares, as they are after its next stop.
   */
  static Map<String, String> actual(DesiredGuest entry, ObservedGuest guest, GuestConfig config) {
    var values = new HashMap<String, String>();
    entry
        .settings()
        .forEach((name, setting) -> {
          // Proxmox hides secrets, and adds a version to the machine type.
          if (!(setting instanceof Setting.Secret) && !name.equals("machine")) {
            put(values, entry.type(), name, config.next(name));
          }
        });
    for (FileRole role : entry.files().roles()) {
      values.computeIfPresent(
          role.planned(),
          (_, volume) -> Objects.requireNonNullElse(FileRole.ownName(volume), volume));
    }
    values.computeIfPresent(
        GuestConfig.RAW, (_, _) -> Objects.toString(RawLines.text(RawLines.own(config)), ""));
    put(values, NAME, config.next(GuestDiff.nameKey(guest.type())));
    values.putAll(placement(guest));
    return values;
  }

  /** Returns a guest's values that aren't in its configuration. */
  static Map<String, String> placement(ObservedGuest guest) {
    var values = new HashMap<String, String>();
    values.put("pool", Objects.requireNonNullElse(guest.pool(), ""));
    values.put("node", guest.node());
    values.put(POWER, guest.template() ? "template" : guest.running() ? "running" : "stopped");
    values.put("ha", "");
    HaResource ha = guest.ha();
    if (ha != null) {
      ha(values, ha.state(), ha.failback(), ha.maxRestart(), ha.maxRelocate());
      put(values, "ha.auto-rebalance", ha.autoRebalance());
    }
    return values;
  }

  private static void ha(
      Map<String, String> values,
      @Nullable String state,
      @Nullable Boolean failback,
      @Nullable Integer restarts,
      @Nullable Integer relocations) {
    values.put("ha", FieldSelection.SET);
    put(values, "ha.state", state);
    put(values, "ha.failback", failback);
    put(values, "ha.max_restart", restarts);
    put(values, "ha.max_relocate", relocations);
  }

  /** A mount point's {@code backup=0} is Proxmox's default, but differs from leaving it out. */
  private static void exclusion(Map<String, String> values, String name, Setting setting) {
    if (name.startsWith("mp")
        && setting instanceof Setting.Value(String text)
        && text.contains(",backup=")) {
      values.putIfAbsent(name + ".backup", "0");
    }
  }

  /** Returns the fields of one config key. */
  static Map<String, String> of(GuestType type, String name, @Nullable String text) {
    var values = new HashMap<String, String>();
    put(values, type, name, text);
    return values;
  }

  private static void put(Map<String, String> values, String path, @Nullable Object value) {
    if (value != null) {
      values.put(path, value.toString());
    }
  }

  private static void put(
      Map<String, String> values, GuestType type, String name, @Nullable String text) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null) {
      values.put(name, Objects.requireNonNullElse(text, ""));
    } else if (key.kind() == ValueKind.TAGS) {
      words(values, name, WordList.tags(text));
    } else if (key.kind() != ValueKind.PROPERTY_STRING) {
      String value = text == null ? key.defaultText() : text;
      values.put(name, value == null ? "" : ValueComparison.normal(key, value));
    } else if (text == null) {
      values.put(name, "");
    } else {
      values.put(name, FieldSelection.SET);
      parts(key, name, text).forEach((part, value) -> values.put(name + "." + part, value));
    }
  }

  private static void words(Map<String, String> values, String name, Collection<String> words) {
    values.put(name, FieldSelection.SET);
    words.forEach(word -> values.put(name + "." + word, FieldSelection.SET));
  }

  private static Map<String, String> parts(GuestKey key, String name, String text) {
    var parts = new HashMap<>(ValueComparison.normalParts(key, text));
    DiskSetting disk = disk(key.guestType(), name, text);
    if (disk != null) {
      parts.keySet().retainAll(normalNames(disk.options().keySet()));
      boolean stored = disk.makesVolume() || disk instanceof DiskSetting.Attach;
      put(parts, STORAGE, stored ? disk.storage() : null);
      put(parts, SIZE, disk.bytes());
      put(parts, VOLUME, disk.makesVolume() ? null : disk.volume());
    }
    return parts;
  }

  private static Set<String> normalNames(Set<String> parts) {
    Set<String> names = new HashSet<>();
    parts.forEach(part -> names.add(ValueComparer.normalName(part)));
    return names;
  }

  /** Returns null if the key isn't a disk, or its value can't be read. */
  static @Nullable DiskSetting disk(GuestType type, String name, String text) {
    return DiskSetting.isDisk(type, name) ? DiskSetting.read(type, name, text) : null;
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** A file counts by its content, since its entry doesn't name a storage. */
  private static void files(Map<String, String> values, GuestFiles files) {
    if (files.roles().stream().anyMatch(role -> role != FileRole.HOOK)) {
      values.put(FileRole.CLOUD_INIT_KEY, FieldSelection.SET);
    }
    files.removed().forEach(role -> values.putIfAbsent(role.planned(), ""));
    files.all().forEach(file -> values.put(file.role().planned(), file.name()));
  }
}
