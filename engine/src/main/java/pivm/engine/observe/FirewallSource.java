package pivm.engine.observe;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import pivm.engine.kinds.firewall.FirewallFacts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredState;
import pivm.proxmox.Proxmox;
import pivm.proxmox.files.ClusterFilesystem;

/** Reads the firewall for its planner and its import. */
public record FirewallSource(Proxmox proxmox, Observer observer) implements FirewallFacts {
  @Override
  public List<String> file(FirewallScope owner) {
    ClusterFilesystem files = observer.files();
    String text = files == null ? null : files.text(owner.file());
    return text == null ? List.of() : text.lines().toList();
  }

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

  /**
   * Reads guests, and the firewalls of those whose entries declare one, to update these entries.
   */
  public Inventory observe(ObservationRequest request, DesiredState declared) {
    List<FirewallScope> owners =
        DesiredFirewall.NONE.with(declared).owners().keySet().stream()
            .filter(one -> request.managed().contains(one.vmid()))
            .toList();
    Inventory inventory = observer.observe(request);
    return owners.isEmpty() ? inventory : withConfigs(inventory, owners);
  }
}
