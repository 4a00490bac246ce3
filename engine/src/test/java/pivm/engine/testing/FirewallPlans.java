package pivm.engine.testing;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.kinds.firewall.order.FirewallSteps;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.Observer;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;

/** Plans that take firewalls to given configurations, without a manifest. */
public final class FirewallPlans {
  private FirewallPlans() {}

  /** Parses a file whose lines are separated by semicolons. */
  public static FirewallConfig config(String text) {
    return FirewallDraft.rewritten(FirewallFile.parse(List.of(text.split(";"))));
  }

  public static Inventory read(
      Proxmox proxmox, Inventory inventory, Collection<FirewallScope> owners) {
    Observer observer = Observer.over(proxmox);
    return FirewallReader.completedEvenIfOff(
        proxmox, observer, FirewallReader.whole(proxmox, observer, inventory, owners), _ -> true);
  }

  public static FirewallSteps steps(
      Inventory inventory, Map<FirewallScope, FirewallConfig> targets, boolean root) {
    return FirewallSteps.plan(
        inventory,
        targets.entrySet().stream()
            .sorted(Comparator.comparing(one -> one.getKey().toString()))
            .map(one -> {
              ObservedGuest guest = inventory.guest(one.getKey().vmid());
              return new FirewallSteps.Target(
                  one.getKey(),
                  one.getValue(),
                  guest == null ? GuestType.LXC : guest.type(),
                  guest == null ? inventory.nodes().firstKey() : guest.node(),
                  false,
                  List.of(),
                  null);
            })
            .toList(),
        root);
  }

  public static Plan plan(FirewallSteps steps) {
    return Planner.assemble(
        List.of(), steps.steps(), List.of(), List.of(), new TreeMap<>(), List.of());
  }
}
