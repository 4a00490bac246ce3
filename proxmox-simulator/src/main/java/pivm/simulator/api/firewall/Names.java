package pivm.simulator.api.firewall;

import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Pending;
import pivm.simulator.state.Cluster;

/** The aliases and IP sets that a file can refer to: its own, the datacenter's and those of SDN. */
record Names(Ruleset own, Supplier<Ruleset> datacenter, Supplier<Ruleset> sdn) {
  static String withoutScope(String reference) {
    return reference.substring(reference.indexOf('/') + 1);
  }

  boolean hasSet(String name) {
    return own.sets.byName.containsKey(name)
        || datacenter.get().sets.byName.containsKey(name)
        || sdn.get().sets.byName.containsKey(name);
  }

  @Nullable Doc alias(String reference) {
    String name = Rows.lower(withoutScope(reference));
    var found = reference.startsWith("dc/") ? null : own.aliases.get(name);
    return found != null || reference.startsWith("guest/")
        ? found
        : datacenter.get().aliases.get(name);
  }

  /** Returns the IP sets of the active vnets that a filter accepts, by their permission path. */
  static Ruleset ofVnets(Cluster cluster, Predicate<String> visible) {
    var sdn = new Ruleset();
    Pending.running(cluster.settings(), "vnets")
        .forEach((name, vnet) -> {
          if (visible.test(permissionPath(name, vnet))) {
            sdn.sets.start(name + "-all", "All subnets of VNet " + name);
            sdn.sets.start(name + "-gateway", "All gateways of VNet " + name);
            sdn.sets.start(
                name + "-no-gateway", "All subnets of VNet " + name + ", excluding gateways");
            sdn.sets.start(name + "-dhcp", "DHCP ranges of VNet " + name);
          }
        });
    return sdn;
  }

  static String permissionPath(String name, Doc vnet) {
    return "/sdn/zones/" + vnet.text("zone") + "/" + name;
  }
}
