package pivm.engine.observe;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.engine.kinds.firewall.FirewallFacts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredState;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.files.ClusterFilesystem;

/** Reads the firewall for its planner and its import. */
public record FirewallSource(Proxmox proxmox, Observer observer, NodeShell shell)
    implements FirewallFacts {
  private static final String ROOT = "/etc/pve/";

  @Override
  public Map<FirewallScope, String> files(List<FirewallScope> owners, Inventory inventory) {
    ClusterFilesystem local = observer.files();
    Map<String, String> remote =
        local != null || owners.isEmpty() ? Map.of() : remote(owners, inventory);
    var texts = new HashMap<FirewallScope, String>();
    for (FirewallScope owner : owners) {
      String text = local == null ? remote.get(owner.file()) : local.text(owner.file());
      if (text != null) {
        texts.put(owner, text);
      }
    }
    return texts;
  }

  /** Reads the files with one command. Every node has all of them. */
  private Map<String, String> remote(List<FirewallScope> owners, Inventory inventory) {
    List<String> command = new ArrayList<>(List.of("grep", "-asH", "^"));
    owners.forEach(owner -> command.add(ROOT + owner.file()));
    for (String node : inventory.nodes().keySet()) {
      if (inventory.online(node) && shell.reaches(node)) {
        try {
          return shell
              .run(node, new NodeShell.Task(command, null, Duration.ofSeconds(30)))
              .output()
              .lines()
              .filter(line -> line.startsWith(ROOT))
              .map(line -> line.substring(ROOT.length()).split(":", 2))
              .collect(Collectors.toMap(line -> line[0], line -> line[1] + "\n", String::concat));
        } catch (IOException _) {
          // Another node may answer.
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          break;
        }
      }
    }
    return Map.of();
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
