package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;

/** Compares a declared disk, CD-ROM drive or mount point with a guest's config. */
final class DiskComparison {
  private static final long GIB = 1L << 30;

  private final GuestType type;
  private final GuestConfig config;
  private final EffectRules effects;
  private final DiskFormats formats;
  private final OmittedParts omitted;
  private final VolumeComparison volumes;

  /**
   * @param running true if the guest will be running when the changes are made
   */
  DiskComparison(
      GuestConfig config,
      EffectRules effects,
      DiskFormats formats,
      OmittedParts omitted,
      boolean running) {
    this.type = config.type();
    this.config = config;
    this.effects = effects;
    this.formats = formats;
    this.omitted = omitted;
    this.volumes = new VolumeComparison(config.type(), formats, running);
  }

  /**
   * @return the differences; empty if the disk is as declared
   */
  List<KeyDifference> of(GuestKey key, String name, Setting declared) {
    return switch (declared) {
      case Setting.Secret _ -> List.of();
      case Setting.Unset _ -> unset(key, name);
      case Setting.Value(String text) -> value(key, name, text);
    };
  }

  /**
   * True if {@code STORAGE:SIZE} is declared, and the guest has a volume with exactly that storage,
   * size and options. This is the common case, and leaves nothing else to compare.
   */
  boolean isAsAllocated(String name, Setting declared) {
    String now = config.value(name);
    return declared instanceof Setting.Value(String text)
        && DiskSetting.isDisk(type, name)
        && now != null
        && (config.pending().isEmpty() || now.equals(config.next(name)))
        && parseIfReadable(name, text) instanceof DiskSetting.Allocate wanted
        && parseIfReadable(name, now) instanceof DiskSetting.Attach present
        && present.volume().startsWith(wanted.storage() + ":")
        && Objects.equals(wanted.bytes(), present.bytes())
        && wanted.options().equals(present.options());
  }

  private List<KeyDifference> unset(GuestKey key, String name) {
    String now = config.value(name);
    String next = config.next(name);
    if (next == null) {
      return now == null ? List.of() : waiting(name, List.of(pendingField(name, now, null)));
    }
    if (key.base().equals("unused")) {
      return List.of(
          new KeyDifference.Purge(
              name,
              List.of(new FieldChange(name, next, null, ChangeEffect.NONE, "deleted for good"))));
    }
    EffectRules.Outcome outcome = effects.of(key, name, now, null);
    return List.of(
        new KeyDifference.Delete(
            name,
            outcome.effect(),
            List.of(KeyDifference.field(name, now == null ? next : now, null, outcome))));
  }

  private List<KeyDifference> value(GuestKey key, String name, String text) {
    if (key.base().equals("unused")) {
      // Proxmox maintains the {@code unused} keys itself. A manifest can only ask to delete such a
      // volume.
      return List.of();
    }
    DiskSetting declared = DiskSetting.parse(type, name, text);
    String next = config.next(name);
    boolean held = isReadable(name, config.value(name));
    if (!isReadable(name, next) || (next == null && !held)) {
      return unreadable(name);
    }
    List<KeyDifference> differences = readable(key, name, asBase(declared, name, next), next);
    // An unreadable value that will be replaced at the next stop is only a problem if something
    // else has to change.
    return held || differences.stream().allMatch(KeyDifference.Waiting.class::isInstance)
        ? differences
        : unreadable(name);
  }

  /** A declared volume is still the same one after a template has made it a base volume. */
  private DiskSetting asBase(DiskSetting declared, String name, @Nullable String next) {
    if (next == null || !(declared instanceof DiskSetting.Attach wanted)) {
      return declared;
    }
    String present = parseDisk(name, next).volume();
    return VolumeName.beforeTemplate(present).equals(wanted.volume())
        ? new DiskSetting.Attach(present, wanted.bytes(), wanted.options())
        : declared;
  }

  private static List<KeyDifference> unreadable(String name) {
    return List.of(
        new KeyDifference.Impossible(
            name,
            name
                + " has a value that PIVM can't read, so PIVM can't tell what would change; remove "
                + name
                + " from its entry, or set it in Proxmox"));
  }

  private List<KeyDifference> readable(
      GuestKey key, String name, DiskSetting declared, @Nullable String next) {
    if (next == null || !isPresent(declared, name, next)) {
      return keepOrPlace(key, name, declared, next);
    }
    DiskSetting present = parseDisk(name, next);
    List<KeyDifference> differences = ofVolume(name, declared, present);
    if (config.value(name) == null && !differences.isEmpty()) {
      // Proxmox can't move or resize a disk that is not attached yet.
      return List.of(placed(key, name, declared, next));
    }
    if (GuestDisk.isReplaced(config, name)
        && differences.stream().anyMatch(DiskComparison::isLive)) {
      return List.of(
          new KeyDifference.Impossible(
              name,
              name
                  + " gets another volume at the next stop, so Proxmox would move or enlarge the wrong one; restart the guest first"));
    }
    List<KeyDifference> options = options(key, name, declared, present, next);
    differences.addAll(volumes.withoutOld(declared, options, differences));
    if (present instanceof DiskSetting.CdRom
        && !Objects.equals(declared.storage(), present.storage())) {
      // Only cloud-init drives reach this point, and it doesn't matter which storage they are on.
      differences.add(
          new KeyDifference.Reported(
              name,
              List.of(
                  new FieldChange(
                      name, present.volume(), declared.volume(), ChangeEffect.REPORTED, ""))));
    }
    return differences;
  }

  private static boolean isLive(KeyDifference difference) {
    return KeyDifference.strongest(difference.fields()) == ChangeEffect.LIVE;
  }

  private List<KeyDifference> ofVolume(String name, DiskSetting declared, DiskSetting present) {
    return present instanceof DiskSetting.Attach volume
        ? volumes.of(name, declared, volume, held(name, volume))
        : new ArrayList<>();
  }

  /**
   * Returns the volume with its current size. The value of a pending change still contains the size
   * at the time of that change.
   */
  private DiskSetting.Attach held(String name, DiskSetting.Attach pending) {
    String now = config.value(name);
    return now != null
            && isReadable(name, now)
            && parseDisk(name, now) instanceof DiskSetting.Attach held
            && held.volume().equals(pending.volume())
        ? held
        : pending;
  }

  /**
   * Plans a disk that either fills an empty slot or replaces another disk. If the declared disk is
   * still attached and only its removal is pending, the removal is cancelled and the disk is
   * compared as usual.
   */
  private List<KeyDifference> keepOrPlace(
      GuestKey key, String name, DiskSetting declared, @Nullable String next) {
    String now = config.value(name);
    if (now == null || !isPresent(declared, name, now)) {
      return List.of(placed(key, name, declared, next));
    }
    DiskSetting present = parseDisk(name, now);
    List<KeyDifference> differences = ofVolume(name, declared, present);
    List<KeyDifference> options =
        volumes.withoutOld(declared, options(key, name, declared, present, now), differences);
    differences.addFirst(
        new KeyDifference.Keep(
            name,
            now,
            List.of(
                new FieldChange(
                    name,
                    next,
                    declared.text(),
                    ChangeEffect.NONE,
                    "cancels its pending removal"))));
    differences.addAll(options);
    return differences;
  }

  private boolean isPresent(DiskSetting declared, String name, String now) {
    return isSameDisk(declared, parseDisk(name, now));
  }

  /**
   * Parses a disk's value from the config.
   *
   * @throws IllegalArgumentException if the value can't be parsed
   */
  private DiskSetting parseDisk(String name, String text) {
    return DiskSetting.parse(type, name, text);
  }

  private boolean isReadable(String name, @Nullable String text) {
    return text == null || parseIfReadable(name, text) != null;
  }

  private @Nullable DiskSetting parseIfReadable(String name, String text) {
    try {
      return parseDisk(name, text);
    } catch (IllegalArgumentException newerForm) {
      return null;
    }
  }

  /** True if the two values describe the same disk, ignoring size, storage and options. */
  private static boolean isSameDisk(DiskSetting declared, DiskSetting present) {
    return switch (declared) {
      case DiskSetting.Allocate _, DiskSetting.Import _ -> present instanceof DiskSetting.Attach;
      case DiskSetting.Attach(String volume, _, _) ->
          present instanceof DiskSetting.Attach(String presentVolume, _, _)
              && volume.equals(presentVolume);
      case DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, _) ->
          present instanceof DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, _);
      case DiskSetting.CdRom(var medium, _) ->
          present instanceof DiskSetting.CdRom(var presentVolume, _)
              && medium.equals(presentVolume);
      case DiskSetting.Passthrough(String path, _) ->
          present instanceof DiskSetting.Passthrough(String presentVolume, _)
              && path.equals(presentVolume);
      case DiskSetting.BindMount(String path, _) ->
          present instanceof DiskSetting.BindMount(String presentVolume, _)
              && path.equals(presentVolume);
    };
  }

  /**
   * Plans a disk that either fills an empty slot or replaces another disk. Proxmox keeps the
   * replaced disk as {@code unusedN}.
   */
  private KeyDifference placed(
      GuestKey key, String name, DiskSetting declared, @Nullable String replaced) {
    String sent =
        DiskParameter.text(
            DiskParameter.backedUp(name, declared), formats.forNewDisk(type, declared), GIB);
    String now = config.value(name);
    EffectRules.Outcome outcome = effects.of(key, name, now, sent);
    return new KeyDifference.Set(
        name,
        Setting.of(sent),
        outcome.effect(),
        List.of(KeyDifference.field(name, now == null ? replaced : now, declared.text(), outcome)));
  }

  private List<KeyDifference> options(
      GuestKey key, String name, DiskSetting wanted, DiskSetting present, String next) {
    DiskSetting declared = withoutSettledFormat(key, name, wanted, present);
    if (present.options().equals(declared.options()) && next.equals(config.value(name))) {
      return List.of();
    }
    var comparer = new ValueComparer(key, name, omitted);
    String now = config.value(name);
    Set<String> differing = differing(comparer, declared, next);
    if (differing.isEmpty()) {
      return waiting(comparer, name, declared, present);
    }
    PropertyString merged = PropertyString.parseLeniently(key, next);
    for (String option : comparer.beyond(declared.text(), next, OmittedParts.Handling.TAKEN_AWAY)) {
      merged = merged.with(option, null);
    }
    for (var option : declared.options().entrySet()) {
      merged = merged.with(option.getKey(), option.getValue());
    }
    if (type == GuestType.QEMU
        && now != null
        && present instanceof DiskSetting.Attach pending
        && pending.bytes() != null
        && !Objects.equals(pending.bytes(), held(name, pending).bytes())) {
      merged = merged.with("size", PropertyString.parseLeniently(key, now).get("size"));
    }
    EffectRules.Outcome outcome = effects.of(key, name, now, merged.print());
    return List.of(
        new KeyDifference.Set(
            name,
            Setting.of(merged.print()),
            outcome.effect(),
            fields(comparer, name, declared, next, differing, outcome)));
  }

  /**
   * Returns the declared changes that are already pending in Proxmox and will be applied at the
   * guest's next stop.
   */
  private List<KeyDifference> waiting(
      ValueComparer comparer, String name, DiskSetting declared, DiskSetting next) {
    String now = config.value(name);
    if (now == null
        || !isReadable(name, now)
        || !parseDisk(name, now).volume().equals(next.volume())) {
      return waiting(name, List.of(pendingField(name, now, declared.text())));
    }
    Set<String> options = differing(comparer, declared, now);
    return options.isEmpty()
        ? List.of()
        : waiting(name, fields(comparer, name, declared, now, options, effects.alreadyPending()));
  }

  /** Compares only the disk's options, not its volume or size. */
  private Set<String> differing(ValueComparer comparer, DiskSetting declared, String actual) {
    var differing = new TreeSet<>(comparer.differingParts(declared.text(), actual));
    differing.removeIf(part ->
        !declared.options().containsKey(part)
            && (part.equals("file") || part.equals("volume") || part.equals("size")));
    return differing;
  }

  private static List<FieldChange> fields(
      ValueComparer comparer,
      String name,
      DiskSetting declared,
      @Nullable String from,
      Set<String> parts,
      EffectRules.Outcome outcome) {
    return parts.stream()
        .map(part ->
            KeyDifference.field(
                name + "." + part,
                comparer.part(from, part),
                declared.options().get(part),
                outcome))
        .toList();
  }

  private FieldChange pendingField(String name, @Nullable String from, @Nullable String to) {
    return KeyDifference.field(name, from, to, effects.alreadyPending());
  }

  private static List<KeyDifference> waiting(String name, List<FieldChange> fields) {
    return List.of(new KeyDifference.Waiting(name, fields));
  }

  /**
   * The format belongs to the volume, and Proxmox only sometimes repeats it as an option. It needs
   * no option if the volume has that format, or gets it by being moved.
   */
  private DiskSetting withoutSettledFormat(
      GuestKey key, String name, DiskSetting declared, DiskSetting present) {
    String format = declared.options().get("format");
    if (format == null
        || !(present instanceof DiskSetting.Attach)
        || (Objects.equals(declared.storage(), present.storage())
            && !format.equals(GuestDisk.read(type, name, present.text()).format()))) {
      return declared;
    }
    return DiskSetting.parse(
        type,
        name,
        PropertyString.parseLeniently(key, declared.text())
            .with("format", present.options().get("format"))
            .print());
  }
}
