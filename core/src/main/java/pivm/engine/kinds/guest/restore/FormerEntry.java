package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.adopt.FullEntry;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/** Computes the edits that an entry needs after the changes of a run are undone. */
final class FormerEntry {
  private static final List<String> HA = List.of("ha");
  private static final List<String> STATE = List.of("state");
  private static final List<String> CLOUD_INIT = List.of("cloud_init", "enable");

  private final DesiredGuest entry;
  private final FullEntry left;
  private final FullEntry former;

  private FormerEntry(DesiredGuest entry, FullEntry left, FullEntry former) {
    this.entry = entry;
    this.left = left;
    this.former = former;
  }

  /**
   * Returns the edits. Undeclared fields aren't added to the entry, unless the run removed them
   * from the guest.
   *
   * @param left the guest after the run
   * @param former the guest before the run
   * @param attached the disks that the undo attaches again, by key
   */
  static List<EntryEdit> edits(
      DesiredGuest entry, FullEntry left, FullEntry former, Map<String, String> attached) {
    var edits = new FormerEntry(entry, left, former);
    var paths = new LinkedHashSet<>(former.fields().keySet());
    paths.addAll(left.fields().keySet());
    List<EntryEdit> found = new ArrayList<>();
    if (former.get(HA) instanceof Json.Obj was) {
      paths.remove(HA);
      found.addAll(edits.ha(was));
      if (former.get(STATE) == null) {
        paths.remove(STATE);
        Optional.ofNullable(edits.stateUnderHa(was.text("state", ""))).ifPresent(found::add);
      } else if (entry.power() == DesiredGuest.Power.UNMANAGED) {
        paths.remove(STATE);
      }
    }
    for (List<String> path : paths) {
      if (!entry.files().only(path.getLast()::equals).all().isEmpty()) {
        found.addAll(edits.ofFiles(path));
        continue;
      }
      EntryEdit edit =
          edits.namesAnotherVolume(path, attached)
              ? new EntryEdit(entry.vmid(), path, former.get(path))
              : Objects.equals(left.get(path), former.get(path)) ? null : edits.of(path);
      if (edit != null) {
        found.add(edit);
      }
    }
    return found;
  }

  /** Full entries don't name a guest's own volumes, so they may not show that one was replaced. */
  private boolean namesAnotherVolume(List<String> path, Map<String, String> attached) {
    String key = DeclaredField.key(entry.type(), path);
    String back = attached.get(key);
    if (back == null
        || former.get(path) == null
        || !(entry.settings().get(key) instanceof Setting.Value(String text))) {
      return false;
    }
    GuestDisk declared = GuestDisk.read(entry.type(), key, text);
    return declared.setting() instanceof DiskSetting.Attach
        && !declared.volume().equals(GuestDisk.read(entry.type(), key, back).volume());
  }

  private @Nullable EntryEdit of(List<String> path) {
    Json was = former.get(path);
    if (path.equals(CLOUD_INIT)) {
      return decidesCloudInit() ? new EntryEdit(entry.vmid(), path, was) : null;
    }
    if (was == null && path.equals(List.of(GuestConfig.RAW)) && RawLines.declared(entry) != null) {
      // Without the field, its lines would no longer be compared.
      return new EntryEdit(entry.vmid(), path, new Json.Arr(List.of()));
    }
    String declaredValue = DeclaredField.declaredValue(entry, path);
    if (declaredValue == null && left.get(path) != null) {
      return null;
    }
    return edit(
        place(path),
        declaredValue,
        was == null || declaredValue == null ? was : merged(path, declaredValue, was));
  }

  private boolean decidesCloudInit() {
    return entry.cloudInitDrive() || entry.surplusDrive() == DesiredGuest.SurplusDrive.REMOVE;
  }

  /** A new {@code cloud_init} group would add a drive, so its keys go to the options instead. */
  private List<String> place(List<String> path) {
    return path.getFirst().equals("cloud_init")
            && !path.getLast().equals("sshkeys")
            && !decidesCloudInit()
            && Json.of(false).equals(former.get(CLOUD_INIT))
        ? List.of("options", DeclaredField.key(entry.type(), path))
        : path;
  }

  private @Nullable EntryEdit edit(
      List<String> path, @Nullable String declaredValue, @Nullable Json value) {
    return declaredValue != null && value != null && declaredValue.equals(value.asText())
        ? null
        : new EntryEdit(entry.vmid(), path, value);
  }

  /** For a value with several parts, restores only the parts that the run changed. */
  private Json merged(List<String> path, String declaredValue, Json was) {
    GuestKey key = GuestKeys.of(entry.type()).find(DeclaredField.key(entry.type(), path));
    String before = was.asText();
    Json after = left.get(path);
    String then = after == null ? null : after.asText();
    if (key != null && key.base().equals("tags") && before != null && then != null) {
      // Tags that the run left alone, such as a tool's, don't enter the entry.
      SortedSet<String> tags = WordList.tags(before);
      tags.removeIf(
          tag -> WordList.tags(then).contains(tag) && !WordList.tags(declaredValue).contains(tag));
      return tags.equals(WordList.tags(before)) ? was : Json.of(WordList.joinTags(tags));
    }
    if (key == null || key.kind() != ValueKind.PROPERTY_STRING || before == null || then == null) {
      return was;
    }
    PropertyString text = PropertyString.parseLeniently(key, declaredValue);
    PropertyString one = PropertyString.parseLeniently(key, then);
    PropertyString other = PropertyString.parseLeniently(key, before);
    var parts = new TreeSet<>(one.values().keySet());
    parts.addAll(other.values().keySet());
    for (String part : parts) {
      if (!Objects.equals(one.get(part), other.get(part))) {
        text = text.with(part, other.get(part));
      }
    }
    String volume = entry.type() == GuestType.QEMU ? "file" : "volume";
    if (key.holdsVolume()
        && other.get("size") == null
        && !Objects.equals(one.get(volume), other.get(volume))) {
      // STORAGE:SIZE has replaced a volume's name, which had the size as a part of its own.
      text = text.with("size", null);
    }
    String mergedText = text.print();
    return mergedText.equals(before) ? was : Json.of(mergedText);
  }

  /** Reverts the HA settings that the entry declares. Its rules follow their own undo. */
  private List<EntryEdit> ha(Json.Obj was) {
    HighAvailability declared = entry.ha();
    if (declared == null) {
      return List.of();
    }
    if (!(left.get(HA) instanceof Json.Obj then)) {
      return HighAvailability.NONE.equals(declared)
          ? List.of(new EntryEdit(entry.vmid(), HA, was.without("rules")))
          : List.of();
    }
    Map<String, String> values =
        Map.of(
            "state",
            Objects.toString(declared.state(), ""),
            "failback",
            Objects.toString(declared.failback(), ""),
            "max_restart",
            Objects.toString(declared.maxRestart(), ""),
            "auto-rebalance",
            Objects.toString(declared.autoRebalance(), ""),
            "max_relocate",
            Objects.toString(declared.maxRelocate(), ""));
    return was.members().keySet().stream()
        .filter(name ->
            !values.getOrDefault(name, "").isEmpty() && !was.get(name).equals(then.get(name)))
        .flatMap(
            name -> Stream.ofNullable(edit(List.of("ha", name), values.get(name), was.get(name))))
        .toList();
  }

  /** A full entry leaves the state to HA, but one that declares it must agree with HA's. */
  private @Nullable EntryEdit stateUnderHa(String haState) {
    String declared = DeclaredField.declaredValue(entry, STATE);
    boolean same = left.get(HA) instanceof Json.Obj then && haState.equals(then.text("state"));
    return declared == null || same || haState.equals("ignored")
        ? null
        : edit(STATE, declared, Json.of(haState.equals("started") ? "running" : "stopped"));
  }

  /** The folder may no longer have a file's former text, so the entry names the former snippet. */
  private List<EntryEdit> ofFiles(List<String> path) {
    Json was = former.get(path);
    if (Objects.equals(was, left.get(path))) {
      return List.of();
    }
    String value = was == null ? null : was.asText();
    List<EntryEdit> edits = new ArrayList<>();
    String rest = entry.files().rest(path.getLast(), value);
    String declared = DeclaredField.declaredValue(entry, path);
    if (!Objects.equals(rest, declared)) {
      edits.add(new EntryEdit(entry.vmid(), path, rest == null ? null : Json.of(rest)));
    }
    entry
        .files()
        .contradicting(path.getLast(), value)
        .forEach(field -> edits.add(new EntryEdit(entry.vmid(), field, Json.Null.NULL)));
    return List.copyOf(edits);
  }
}
