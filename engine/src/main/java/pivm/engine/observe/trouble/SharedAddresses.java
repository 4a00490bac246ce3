package pivm.engine.observe.trouble;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.rails.AddressUse;
import pivm.proxmox.config.GuestConfig;

/** Finds running guests that are configured with the same IP or MAC address. */
final class SharedAddresses {
  private SharedAddresses() {}

  /**
   * @param node empty if the address is taken on all nodes
   */
  private record Claim(AddressUse.Address address, String node) {}

  /** Returns the guests whose entries have one of a guest's addresses. */
  static Set<Integer> declaring(ObservedGuest guest, DesiredState entries) {
    GuestConfig config = guest.config();
    Set<AddressUse.Address> own =
        config == null ? Set.of() : AddressUse.of(guest.type(), config.values()).keySet();
    return entries.guests().stream()
        .filter(entry -> !Collections.disjoint(own, AddressUse.declared(entry)))
        .map(DesiredGuest::vmid)
        .collect(Collectors.toSet());
  }

  /** A risk names only its own guest, because its reader may not see the others. */
  static List<ClusterHealth.Risk> risks(Inventory seen) {
    Map<Claim, List<ObservedGuest>> holders = new LinkedHashMap<>();
    for (ObservedGuest guest : seen.guests().values()) {
      GuestConfig config = guest.config();
      if (config != null && guest.running() && !guest.rehearsalCopy()) {
        for (AddressUse.Address address : AddressUse.of(guest.type(), config.values()).keySet()) {
          // The installer's bridge joins the nodes. Another one may be private to its node.
          String node = address.segment().matches("vmbr0\\b.*") ? "" : guest.node();
          holders.computeIfAbsent(new Claim(address, node), _ -> new ArrayList<>()).add(guest);
        }
      }
    }
    return holders.entrySet().stream()
        .filter(one -> one.getValue().size() > 1)
        .flatMap(one ->
            one.getValue().stream()
                .map(guest ->
                    ClusterHealth.Risk.of(
                        guest,
                        ClusterHealth.Cause.ADDRESS_USED_TWICE,
                        "another running guest also has its address "
                            + one.getKey().address().text())))
        .toList();
  }
}
