package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartValues;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The changes that Proxmox has {@linkplain EffectTable.When#STORED stored}, but a running guest
 * lacks. They count like pending ones.
 *
 * @param started the guest's {@link StartValues}
 */
public record StoredChanges(GuestType type, SortedMap<String, String> started) {
  public static final String WHY = "saved in Proxmox, but it hasn't started since";

  /** The record is a part of Proxmox's list of users, whose size is limited. */
  private static final int LONGEST = 64;

  private static final String OTHER_SECRET = "(another)";

  public static StoredChanges of(GuestType type, int vmid, Inventory seen) {
    ObservedGuest guest = seen.guest(vmid);
    return new StoredChanges(
        type, guest == null ? new TreeMap<>() : seen.cluster().startValues().of(guest));
  }

  /** Returns what a guest lacks; nothing if its configuration wasn't read. */
  public static List<FieldChange> lackedBy(int vmid, Inventory seen) {
    GuestConfig config = seen.config(vmid);
    return config == null ? List.of() : of(config.type(), vmid, seen).lacked(config);
  }

  /** Returns the fields in which a configuration is ahead of its guest. */
  public List<FieldChange> lacked(GuestConfig config) {
    if (started.isEmpty()) {
      return List.of();
    }
    List<FieldChange> fields = new ArrayList<>();
    started.forEach((path, had) -> {
      String key = FieldSelection.key(path);
      String value = config.value(key);
      String stored = fields(type, key, value).getOrDefault(path, "");
      // A card or a disk that is gone takes its options along.
      if (!brief(stored).equals(had) && (value != null || path.equals(key))) {
        fields.add(new FieldChange(path, orNull(had), orNull(stored), ChangeEffect.PENDING, WHY));
      }
    });
    return List.copyOf(fields);
  }

  /** True if a change only gives a key the values back that the guest still runs with. */
  public boolean isCancelledBy(String key, @Nullable String from, @Nullable String to) {
    SortedMap<String, String> changed = fields(type, key, to);
    changed.entrySet().removeAll(fields(type, key, from).entrySet());
    return !changed.isEmpty()
        && changed.entrySet().stream()
            .allMatch(one -> brief(one.getValue()).equals(started.get(one.getKey())));
  }

  /** Returns the values that steps replace while their guests run, by VMID and path. */
  public static SortedMap<Integer, SortedMap<String, String>> replacedBy(
      List<Step> steps, Inventory seen) {
    var all = new TreeMap<Integer, SortedMap<String, String>>();
    Set<Integer> stopped = new HashSet<>();
    for (Step step : steps) {
      ObservedGuest guest = seen.guest(step.vmid());
      GuestConfig config = guest == null || !guest.running() ? null : guest.config();
      if (step.operation().stopsGuest()) {
        stopped.add(step.vmid());
      } else if (step.operation() instanceof Operation.Configure call
          && config != null
          && !stopped.contains(step.vmid())) {
        for (String key : EffectTable.keys(EffectTable.When.STORED, call, config)) {
          all.computeIfAbsent(step.vmid(), _ -> new TreeMap<>())
              .putAll(replaced(config, key, call.set().get(key)));
        }
      }
    }
    all.values().removeIf(Map::isEmpty);
    return all;
  }

  private static SortedMap<String, String> replaced(
      GuestConfig config, String key, @Nullable Setting setting) {
    SortedMap<String, String> had = fields(config.type(), key, config.value(key));
    if (setting instanceof Setting.Secret) {
      // Proxmox shows all passwords alike.
      had.replaceAll((_, value) -> value.isEmpty() ? "" : OTHER_SECRET);
    } else {
      String to = setting instanceof Setting.Value(String text) ? text : null;
      had.entrySet().removeAll(fields(config.type(), key, to).entrySet());
    }
    had.replaceAll((_, value) -> brief(value));
    return had;
  }

  /** Of a card or a disk, only some parts wait for a start. */
  private static SortedMap<String, String> fields(
      GuestType type, String name, @Nullable String value) {
    var fields = new TreeMap<String, String>();
    GuestKey key = GuestKeys.of(type).find(name);
    List<String> parts = key == null ? List.of() : SettingChange.storedParts(key);
    if (key == null || parts.isEmpty()) {
      fields.put(name, Objects.toString(value, ""));
    } else {
      PropertyString parsed = PropertyString.parseLeniently(key, Objects.toString(value, ""));
      parts.forEach(part -> fields.put(name + "." + part, Objects.toString(parsed.get(part), "")));
    }
    return fields;
  }

  private static String brief(String value) {
    return value.length() <= LONGEST ? value : "(another, " + Agreement.hash(value) + ")";
  }

  private static @Nullable String orNull(String value) {
    return value.isEmpty() ? null : value;
  }
}
