package pivm.engine.model.manifest.read;

import java.util.HashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;

/** Collects the settings of an entry by config key. */
final class DeclaredSettings {
  private final EntryLayers layers;
  private final Findings findings;
  private final SequencedMap<String, Setting> all = new TreeMap<>();
  private final SortedMap<String, String> values = new TreeMap<>();

  /** The text that each value comes from. */
  private final Map<String, JsonTree> sources = new HashMap<>();

  DeclaredSettings(EntryLayers layers, Findings findings) {
    this.layers = layers;
    this.findings = findings;
  }

  SequencedMap<String, Setting> all() {
    return all;
  }

  /** The settings that are neither secret nor unset. */
  SortedMap<String, String> values() {
    return values;
  }

  /**
   * Adds a setting. If a key is declared in several places, the value from the highest layer wins.
   */
  void put(String key, String shown, JsonTree value, Setting setting) {
    JsonTree before = sources.get(key);
    if (before == null || layers.height(value) > layers.height(before)) {
      all.put(key, setting);
      if (setting instanceof Setting.Value(String text)) {
        values.put(key, text);
      } else {
        values.remove(key);
      }
      sources.put(key, value);
    } else if (layers.height(value) == layers.height(before)) {
      findings.error(value.start(), shown + " is declared twice in this entry; remove one");
    }
  }

  int place(String key) {
    return sources.getOrDefault(key, layers.entry()).start();
  }

  /** Finds settings that conflict with each other. */
  void checkTogether(GuestType type, Origin origin, UnknownKeyFindings unknownKeys) {
    SortedMap<String, String> checked = values;
    boolean blank = !origin.mayBringSettings();
    if (blank && type == GuestType.QEMU) {
      // These are the default values for a new VM.
      checked = new TreeMap<>(values);
      checked.putIfAbsent("memory", "512");
      checked.putIfAbsent("cores", "1");
    }
    ContradictionCheck.in(type, checked)
        .forEach(found -> unknownKeys.contradiction(found, place(found.keys().getFirst())));
  }
}
