package pivm.engine.model.access;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.AccessRights;

/**
 * A list that Proxmox silently shortens for callers who lack a privilege (pve-access-control,
 * src/PVE/API2: ACL.pm, User.pm, Group.pm; pve-manager, PVE/API2/Cluster.pm).
 */
public enum AccessGap {
  ENTRIES("permissions", "/access", "Sys.Audit"),
  USERS("users", "/access/groups", "Sys.Audit"),
  POOLS("pools", "/pool", "Pool.Audit"),
  GUESTS("guests", "/vms", "VM.Audit");

  private final String noun;
  private final String path;
  private final String privilege;

  AccessGap(String noun, String path, String privilege) {
    this.noun = noun;
    this.path = path;
    this.privilege = privilege;
  }

  /**
   * @param rights the caller's, in which all paths with entries are explicit
   */
  public static Set<AccessGap> of(AccessRights rights) {
    Set<AccessGap> gaps = EnumSet.allOf(AccessGap.class);
    gaps.removeIf(gap ->
        switch (gap) {
          case ENTRIES -> rights.has(gap.path, gap.privilege);
          case USERS -> rights.has(gap.path, gap.privilege) || rights.has(gap.path, "User.Modify");
          case POOLS, GUESTS -> rights.hasBelow(gap.path, gap.privilege);
        });
    return gaps;
  }

  /** Returns the privileges that would close a state's gaps, by path. */
  public static SortedMap<String, SortedSet<String>> missing(AccessState state, AccessRights own) {
    AccessRights rights = explicit(own, state.entries());
    var missing = new TreeMap<String, SortedSet<String>>();
    for (AccessGap gap : state.gaps()) {
      boolean below =
          (gap == POOLS || gap == GUESTS) && rights.has(gap.path + "/any", gap.privilege);
      (below
              ? rights.byPath().subMap(gap.path + "/", gap.path + "0").keySet().stream()
                  .filter(path -> !rights.has(path, gap.privilege))
              : Stream.of(gap.path))
          .forEach(path -> missing.put(path, new TreeSet<>(Set.of(gap.privilege))));
    }
    return missing;
  }

  /** Adds the paths that Proxmox only omits from a caller's rights if it has none there. */
  public static AccessRights explicit(AccessRights rights, List<AccessEntry> entries) {
    return rights.withExplicitPaths(
        Stream.concat(AccessPaths.TOP.stream(), entries.stream().map(AccessEntry::path)).toList());
  }

  /** {@code PIVM can't see all users (that needs Sys.Audit on /access/groups)}. */
  public static String describe(Set<AccessGap> gaps) {
    return gaps.stream()
            .sorted()
            .map(gap -> gap.noun)
            .collect(Collectors.joining(", ", "PIVM can't see all ", ""))
        + gaps.stream()
            .sorted()
            .map(gap -> gap.privilege + " on " + gap.path)
            .collect(Collectors.joining(", ", " (that needs ", ")"));
  }
}
