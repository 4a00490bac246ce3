package pivm.engine.kinds.firewall;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.reach.ConnectionWords;

/** The maintained sets that clones have inherited, and that no entry keeps up to date. */
final class CopiedSets {
  private final Map<ObservedGuest, FirewallConfig> copies = new LinkedHashMap<>();

  CopiedSets(FirewallState state, Set<FirewallScope> maintained, Inventory inventory) {
    for (ObservedGuest guest : inventory.guests().values()) {
      FirewallScope scope = FirewallScope.guest(guest.vmid());
      if (!maintained.contains(scope) && !MaintainedSet.in(state.config(scope)).isEmpty()) {
        copies.put(guest, state.config(scope));
      }
    }
  }

  /** Names the copies that keep an address which the draft takes out. */
  void noteIn(OwnerDraft draft) {
    for (MaintainedSet set :
        copies.isEmpty() ? List.<MaintainedSet>of() : MaintainedSet.in(draft.after)) {
      Set<String> removed = addresses(draft.before, set);
      removed.removeAll(addresses(draft.after, set));
      List<String> stale =
          removed.isEmpty()
              ? List.of()
              : copies.entrySet().stream()
                  .filter(copy -> !Collections.disjoint(addresses(copy.getValue(), set), removed))
                  .map(copy -> copy.getKey().subject())
                  .toList();
      if (!stale.isEmpty()) {
        draft.notes.add(
            "the copy of "
                + set.word()
                + " in "
                + ConnectionWords.some(stale)
                + " keeps "
                + ConnectionWords.some(removed)
                + "; PIVM only updates the sets of declared rules");
      }
    }
  }

  private static Set<String> addresses(FirewallConfig config, MaintainedSet set) {
    return config.ipsets().getOrDefault(set.name(), set.with(List.of())).entries().stream()
        .map(FirewallConfig.Entry::cidr)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
