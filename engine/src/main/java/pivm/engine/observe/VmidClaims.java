package pivm.engine.observe;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects references to VMIDs that no existing guest uses. */
final class VmidClaims {
  private final SortedSet<Integer> existing;
  private final SortedMap<Integer, String> found = new TreeMap<>();
  private final Set<Integer> inHa = new HashSet<>();

  VmidClaims(SortedSet<Integer> existing) {
    this.existing = existing;
  }

  void addHa(@Nullable String vmid, String claimant) {
    Integer id = TextSets.vmid(vmid);
    if (id != null) {
      inHa.add(id);
    }
    add(vmid, claimant);
  }

  /** Returns all VMIDs that HA refers to, including those of existing guests. */
  Set<Integer> inHa() {
    return inHa;
  }

  void add(@Nullable String vmid, String claimant) {
    Integer id = TextSets.vmid(vmid);
    if (id != null && !existing.contains(id)) {
      found.merge(id, claimant, (before, more) -> before + ", " + more);
    }
  }

  SortedMap<Integer, String> found() {
    return found;
  }
}
