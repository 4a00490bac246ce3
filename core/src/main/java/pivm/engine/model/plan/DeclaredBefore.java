package pivm.engine.model.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The earlier declarations of guests. An entry should specify the complete value of each key, but
 * older entries may omit parts of a value that the guest should keep. A part that is missing from
 * the entry is therefore removed from the guest only if the entry is known to be complete, or if
 * the entry contained the part before.
 *
 * @param whole guests that PIVM created or imported under this rule, or for which a user has
 *     approved the rule
 * @param parts the parts in each entry when it was last applied, by VMID: {@code net0.tag}
 * @param names the last name that each entry and its guest had in common, by VMID
 * @param identities the identity that each adopted guest had then, by VMID
 */
public record DeclaredBefore(
    SortedSet<Integer> whole,
    SortedMap<Integer, SortedSet<String>> parts,
    SortedMap<Integer, String> names,
    SortedMap<Integer, String> identities) {

  public static final DeclaredBefore UNKNOWN = new DeclaredBefore(new TreeSet<>(), new TreeMap<>());

  public DeclaredBefore {
    whole = Collections.unmodifiableSortedSet(new TreeSet<>(whole));
    parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    names = Collections.unmodifiableSortedMap(new TreeMap<>(names));
    identities = Collections.unmodifiableSortedMap(new TreeMap<>(identities));
  }

  public DeclaredBefore(SortedSet<Integer> whole, SortedMap<Integer, SortedSet<String>> parts) {
    this(whole, parts, new TreeMap<>(), new TreeMap<>());
  }

  /** Creates a record that marks the entries of the given guests as complete. */
  public static DeclaredBefore complete(Integer... vmids) {
    return new DeclaredBefore(new TreeSet<>(List.of(vmids)), new TreeMap<>());
  }

  public DeclaredBefore withComplete(Collection<Integer> vmids) {
    var all = new TreeSet<>(whole);
    all.addAll(vmids);
    return new DeclaredBefore(all, parts, names, identities);
  }

  /** Returns a copy in which the entries also had these parts. */
  public DeclaredBefore withParts(Map<Integer, SortedSet<String>> more) {
    var all = new TreeMap<>(parts);
    more.forEach((vmid, added) -> {
      var both = new TreeSet<>(added);
      both.addAll(parts.getOrDefault(vmid, added));
      all.put(vmid, both);
    });
    return new DeclaredBefore(whole, all, names, identities);
  }

  public boolean isComplete(int vmid) {
    return whole.contains(vmid);
  }

  /** Returns a copy that records the name shared by the entry and the guest. */
  public DeclaredBefore withName(int vmid, String name) {
    var all = new TreeMap<>(names);
    all.put(vmid, name);
    return new DeclaredBefore(whole, parts, all, identities);
  }

  /** Returns a copy in which nothing ties these guests to an entry with another name. */
  public DeclaredBefore withoutNames(Collection<Integer> vmids) {
    var rest = new TreeMap<>(names);
    rest.keySet().removeAll(vmids);
    return new DeclaredBefore(whole, parts, rest, identities);
  }

  /**
   * True if the guest and its entry previously shared this name. In that case, a different name in
   * the entry means that the guest is to be renamed.
   */
  public boolean isNamed(int vmid, String name) {
    return name.equalsIgnoreCase(names.get(vmid));
  }

  /** True if the given part was in the entry the last time the entry was applied. */
  public boolean named(int vmid, String part) {
    SortedSet<String> known = parts.get(vmid);
    return known != null && known.contains(part);
  }
}
