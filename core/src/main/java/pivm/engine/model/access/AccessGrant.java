package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Privileges that a holder has on some objects, for one reason.
 *
 * @param objects numbered by {@link AccessObjects}
 * @param indirect true if the holder lacks the privileges, but can give them to itself
 */
public record AccessGrant(
    BitSet objects,
    List<String> privileges,
    String reason,
    List<AccessEntry> entries,
    boolean indirect) {
  /** Separates pools, their future members, other objects, and paths that stand for nothing. */
  public List<AccessGrant> bySubject(AccessObjects all) {
    Map<List<Boolean>, BitSet> sets = new LinkedHashMap<>();
    objects.stream()
        .forEach(number -> {
          String path = all.paths().get(number);
          sets.computeIfAbsent(
                  List.of(AccessPaths.kind(path).equals("pool"), AccessPaths.isChecked(path)),
                  _ -> new BitSet())
              .set(number);
        });
    List<AccessGrant> parts = new ArrayList<>();
    for (BitSet set : sets.values()) {
      Map<String, List<String>> held = new LinkedHashMap<>();
      privileges.forEach(one ->
          held.computeIfAbsent(
                  AccessPaths.members(List.of(one), all.first(set)), _ -> new ArrayList<>())
              .add(one));
      held.values()
          .forEach(some -> parts.add(new AccessGrant(set, some, reason, entries, indirect)));
    }
    return parts;
  }
}
