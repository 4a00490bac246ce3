package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectValues;
import pivm.engine.model.plan.Sides;
import pivm.proxmox.NodeDns;

/** Compares one node's network and its declaration with the base. */
final class NetworkSides {
  private final String node;
  private final DesiredNetwork.OfNode full;
  private final ObservedNetwork seen;
  private final Sides sides;
  private final NodePlan whole;
  private final Map<String, ComparedObject> compared = new LinkedHashMap<>();

  NetworkSides(
      String node,
      DesiredNetwork.OfNode full,
      ObservedNetwork seen,
      RequestedNetwork requested,
      Sides sides) {
    this.node = node;
    this.full = full;
    this.seen = seen;
    this.sides = sides;
    this.whole = NodePlan.of(node, full, seen);
    // Somebody's pending changes hide the active configuration.
    for (DesiredInterface one :
        seen.foreign() == null ? full.interfaces() : List.<DesiredInterface>of()) {
      String name = seen.network().resolve(one.name());
      NetworkInterface present = seen.network().interfaces().get(name);
      FieldSelection asked = requested.of(one.name());
      if (whole.obstacles().stream()
          .noneMatch(obstacle -> obstacle.about().address().id().equals(name))) {
        compare(
            name,
            one.absent() ? null : RequestedNetwork.declared(one),
            present == null ? null : present.settings(),
            asked.has(RequestedNetwork.EXISTENCE) ? FieldSelection.ALL : asked);
      }
    }
    names(requested.of(RequestedNetwork.NAMES));
  }

  private void names(FieldSelection asked) {
    Map<String, String> declared = RequestedNetwork.names(full);
    NodeDns dns = seen.dns();
    if (full.dns() != null && dns != null) {
      compare(
          "dns",
          declared,
          Map.of("search", dns.search(), "servers", String.join(" ", dns.servers())),
          asked);
    }
    HostsFile file = seen.hosts();
    if (!full.hosts().isEmpty() && file != null) {
      var lines = new HashMap<String, String>();
      file.text()
          .lines()
          .map(line -> line.strip().split("\\s", 2)[0])
          .filter(address -> !address.isEmpty() && !address.startsWith("#"))
          .forEach(address -> lines.put("hosts." + address, file.names(address).toString()));
      compare("hosts", declared, lines, asked);
    }
  }

  private void compare(
      String name,
      @Nullable Map<String, String> declared,
      @Nullable Map<String, String> actual,
      FieldSelection asked) {
    Subject about = NodePlan.subject(node, name);
    var values =
        new ObjectValues(Base.key(Address.NETWORK, node + "/" + name), about, declared, actual);
    Stream.concat(whole.changes().stream(), whole.otherChanges().stream())
        .filter(one ->
            one.action() == ChangeAction.CHANGE && one.about().address().equals(about.address()))
        .flatMap(one -> one.fields().stream())
        .forEach(field ->
            values.differs(
                about,
                field,
                List.of(field.path().replaceFirst("^dns\\.", "")),
                ObjectValues.Handling.CORRECTED));
    compared.put(name, sides.compare(() -> values, asked));
  }

  ComparedObject of(String name) {
    return compared.getOrDefault(name, ComparedObject.NONE);
  }

  Collection<ComparedObject> all() {
    return compared.values();
  }

  /** Returns the declaration without what is kept. */
  DesiredNetwork.OfNode rest() {
    List<DesiredInterface> interfaces = new ArrayList<>();
    for (DesiredInterface one : full.interfaces()) {
      ComparedObject own = of(seen.network().resolve(one.name()));
      if (!own.keepsSome() || !own.differences().stream().allMatch(Difference::spared)) {
        interfaces.add(RequestedNetwork.without(one, own::keeps));
      }
    }
    DesiredNetwork.Dns dns = full.dns();
    return new DesiredNetwork.OfNode(
        full.place(),
        interfaces,
        dns == null
            ? null
            : new DesiredNetwork.Dns(
                of("dns").keeps("search") ? null : dns.search(),
                of("dns").keeps("servers") ? null : dns.servers()),
        full.hosts().stream()
            .filter(host -> !of("hosts").keeps("hosts." + host.address()))
            .toList());
  }
}
