package pivm.engine.model.manifest;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import pivm.engine.model.firewall.FirewallScope;

/** The declared firewalls, by owner. */
public record DesiredFirewall(Map<FirewallScope, DeclaredFirewall> owners) {
  public static final DesiredFirewall NONE = new DesiredFirewall(Map.of());

  public DeclaredFirewall of(FirewallScope owner) {
    return owners.getOrDefault(owner, DeclaredFirewall.NONE);
  }

  /** Adds what the guests' entries declare. */
  public DesiredFirewall with(DesiredState guests) {
    var all = new LinkedHashMap<>(owners);
    for (DesiredGuest guest : guests.guests()) {
      if (!guest.firewall().isEmpty() && guest.power() != DesiredGuest.Power.ABSENT) {
        all.put(FirewallScope.guest(guest.vmid()), guest.firewall());
      }
    }
    return new DesiredFirewall(all);
  }

  /** Returns each owner's declared values, by its word. */
  public Map<String, Map<String, String>> values() {
    var values = new HashMap<String, Map<String, String>>();
    owners.forEach((owner, declared) -> values.put(owner.word(), declared.values()));
    return values;
  }
}
