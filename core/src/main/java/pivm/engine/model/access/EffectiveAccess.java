package pivm.engine.model.access;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a holder may do on a path.
 *
 * @param propagated the privileges that Proxmox marks as propagating
 * @param entries the entries that decide; for a separated token, its own and its user's
 */
public record EffectiveAccess(
    Set<String> privileges, Set<String> propagated, List<AccessEntry> entries) {
  public static final EffectiveAccess NONE = new EffectiveAccess(Set.of(), Set.of(), List.of());

  EffectiveAccess limitedTo(EffectiveAccess user) {
    return new EffectiveAccess(
        both(privileges, user.privileges),
        both(propagated, user.propagated),
        Stream.concat(entries.stream(), user.entries.stream()).toList());
  }

  private static Set<String> both(Set<String> some, Set<String> others) {
    var both = new HashSet<>(some);
    both.retainAll(others);
    return both;
  }
}
