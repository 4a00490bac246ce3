package pivm.engine.model.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The earlier declarations of guests. An entry describes a declared key completely, but older
 * entries may omit parts that should stay. A part that is missing in the entry is therefore removed
 * only if the entry is known to be complete, or if it contained the part before.
 *
 * @param whole guests that PIVM created or imported under this rule, or for which a user has
 *     approved the rule
 * @param parts by VMID: the parts in the entry when it was last applied, {@code net0.tag}
 * @param names by VMID: the last name that the entry and the guest had in common
 */
public record DeclaredBefore(
    SortedSet<Integer> whole,
    SortedMap<Integer, SortedSet<String>> parts,
    SortedMap<Integer, String> names) {

  public static final DeclaredBefore UNKNOWN = new DeclaredBefore(new TreeSet<>(), new TreeMap<>());

  public DeclaredBefore {
    whole = Collections.unmodifiableSortedSet(new TreeSet<>(whole));
    parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    names = Collections.unmodifiableSortedMap(new TreeMap<>(names));
  }

  public DeclaredBefore(SortedSet<Integer> whole, SortedMap<Integer, SortedSet<String>> parts) {
    this(whole, parts, new TreeMap<>());
  }

  /** Creates a record in which the entries of these guests are complete. */
  public static DeclaredBefore whole(Integer... vmids) {
    return new DeclaredBefore(new TreeSet<>(List.of(vmids)), new TreeMap<>());
  }

  public DeclaredBefore withWhole(Collection<Integer> vmids) {
    var all = new TreeSet<>(whole);
    all.addAll(vmids);
    return new DeclaredBefore(all, parts, names);
  }

  public boolean isWhole(int vmid) {
    return whole.contains(vmid);
  }

  /** Returns a copy that records the name shared by the entry and the guest. */
  public DeclaredBefore withName(int vmid, String name) {
    var all = new TreeMap<>(names);
    all.put(vmid, name);
    return new DeclaredBefore(whole, parts, all);
  }

  /**
   * True if the declared guest had this name, so that a different name in the entry renames the
   * guest.
   */
  public boolean isNamed(int vmid, String name) {
    return name.equalsIgnoreCase(names.get(vmid));
  }

  /** True if the entry contained the part when it was last applied. */
  public boolean named(int vmid, String part) {
    SortedSet<String> known = parts.get(vmid);
    return known != null && known.contains(part);
  }
}
