package pivm.engine.observe;

import java.util.Collection;
import java.util.function.Predicate;
import pivm.engine.kinds.firewall.FirewallFacts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.Proxmox;

/** Reads the firewall for its planner and its import. */
public record FirewallSource(Proxmox proxmox, Observer observer) implements FirewallFacts {
  @Override
  public Inventory withConfigs(Inventory inventory, Collection<FirewallScope> owners) {
    return FirewallReader.whole(proxmox, observer, inventory, owners);
  }

  @Override
  public Inventory withAddresses(Inventory inventory, Predicate<ObservedGuest> guests) {
    return FirewallReader.withAddresses(proxmox, observer, inventory, guests);
  }

  @Override
  public Inventory withTraffic(Inventory inventory) {
    return FirewallReader.completedEvenIfOff(proxmox, observer, inventory, _ -> true);
  }
}
