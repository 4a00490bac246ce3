package pivm.engine.observe;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects references to VMIDs that no existing guest uses. */
final class VmidClaims {
  private final SortedSet<Integer> existing;
  private final SortedMap<Integer, String> found = new TreeMap<>();
  private final Map<Integer, Boolean> inHa = new HashMap<>();

  VmidClaims(SortedSet<Integer> existing) {
    this.existing = existing;
  }

  void addHa(@Nullable String vmid, String claimant) {
    addHa(vmid, claimant, true);
  }

  void addHa(@Nullable String vmid, String claimant, boolean managed) {
    Integer id = TextSets.vmid(vmid);
    if (id != null) {
      inHa.put(id, managed);
    }
    add(vmid, claimant);
  }

  /** Returns all VMIDs that HA refers to, including those of existing guests. */
  Map<Integer, Boolean> inHa() {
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
