package pivm.engine.rails.prediction;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallState.Interface;
import pivm.engine.model.firewall.FirewallState.NodeAddresses;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.config.WordList;

/** The effects of a network change on a node's addresses. */
public final class NodeAddressEffects {
  private NodeAddressEffects() {}

  /** True if the calls may change an address or a default route. */
  public static boolean any(List<ApiCall> calls) {
    return calls.stream()
        .anyMatch(call ->
            Stream.of("cidr", "cidr6", "gateway", "gateway6")
                .anyMatch(key -> call.parameters().containsKey(key) || removes(call, key)));
  }

  private static boolean removes(ApiCall call, String key) {
    return call.method() == ApiCall.Method.DELETE
        || WordList.split(call.parameters().get("delete")).contains(key);
  }

  /** The node's name and its corosync links are assumed to follow their interface. */
  static NodeAddresses after(NodeAddresses before, List<ApiCall> calls) {
    List<Interface> all = new ArrayList<>(before.interfaces());
    for (ApiCall call : calls) {
      apply(all, call, "");
      apply(all, call, "6");
    }
    all.sort(Comparator.comparing(Interface::name).thenComparing(one -> one.address().isV6()));
    var links = new TreeMap<>(before.links());
    links.replaceAll((_, link) -> followed(link, before.interfaces(), all));
    return new NodeAddresses(
        followed(before.address(), before.interfaces(), all), all, links, before.multicast());
  }

  private static void apply(List<Interface> all, ApiCall call, String family) {
    String name =
        call.parameters()
            .getOrDefault("iface", call.path().substring(call.path().lastIndexOf('/') + 1));
    Optional<Interface> old = find(all, name, !family.isEmpty());
    old.ifPresent(all::remove);
    String written = call.parameters().get("cidr" + family);
    Subnet address =
        written != null ? Subnet.parse(written) : old.map(Interface::address).orElse(null);
    if (address != null && !removes(call, "cidr" + family)) {
      all.add(
          new Interface(
              name,
              address,
              call.parameters().containsKey("gateway" + family)
                  || (old.filter(Interface::gateway).isPresent()
                      && !removes(call, "gateway" + family))));
    }
  }

  private static Optional<Interface> find(List<Interface> all, String name, boolean v6) {
    return all.stream()
        .filter(one -> one.name().equals(name) && one.address().isV6() == v6)
        .findFirst();
  }

  private static String followed(String address, List<Interface> before, List<Interface> after) {
    Predicate<Interface> has = one -> one.address().address().equals(Subnet.address(address));
    return after.stream().anyMatch(has)
        ? address
        : before.stream()
            .filter(has)
            .findFirst()
            .flatMap(one -> find(after, one.name(), one.address().isV6()))
            .map(one -> one.address().address())
            .orElse(address);
  }
}
