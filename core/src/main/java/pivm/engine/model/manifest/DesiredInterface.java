package pivm.engine.model.manifest;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A declared network interface of a node.
 *
 * @param place the entry's location
 * @param type the type as Proxmox names it: {@code bridge}, {@code bond}, {@code eth}, {@code
 *     vlan}; null only if it must be absent
 * @param absent true if it must be removed
 * @param set settings by Proxmox's own names, with flags as {@code 0} and {@code 1} and lists
 *     separated by blanks
 * @param unset settings that must be absent
 * @param ignored the settings that only count when it is created
 */
public record DesiredInterface(
    Place place,
    String name,
    @Nullable String type,
    boolean absent,
    SortedMap<String, String> set,
    SortedSet<String> unset,
    Set<String> ignored) {
  public DesiredInterface {
    set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
    unset = Collections.unmodifiableSortedSet(new TreeSet<>(unset));
  }

  /** Returns this entry, with missing fields taken from the entry that applies to all nodes. */
  DesiredInterface over(DesiredInterface defaults) {
    if (absent || defaults.absent) {
      return this;
    }
    var all = new TreeMap<>(defaults.set);
    var without = new TreeSet<>(defaults.unset);
    all.keySet().removeAll(unset);
    without.removeAll(set.keySet());
    all.putAll(set);
    without.addAll(unset);
    return new DesiredInterface(
        place, name, type, false, all, without, ignored.isEmpty() ? defaults.ignored : ignored);
  }
}
