package pivm.engine.model.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule.Field;
import pivm.proxmox.config.Subnet;

/**
 * Finds what Proxmox accepts, but {@code iptables-restore} or {@code ipset restore} refuses. A node
 * then keeps its old rules, also for all its guests, and has none after a restart.
 */
public final class LoadFailures {

  private static final Pattern NO_OCTAL = Pattern.compile("(^|:)0\\d*[89]");

  private LoadFailures() {}

  /** Returns why iptables refuses a rule, if Proxmox passes it on; null if it doesn't. */
  public static @Nullable String of(FirewallRule rule) {
    String protocol = rule.get(Field.PROTOCOL);
    for (Field field : List.of(Field.PORT, Field.SOURCE_PORT)) {
      String why =
          rule.has(field) && !protocol.contains("icmp")
              ? ports(protocol, rule.get(field).split(","))
              : null;
      if (why != null) {
        return why;
      }
    }
    return null;
  }

  private static @Nullable String ports(String protocol, String[] ports) {
    boolean list = ports.length > 1;
    for (String port : ports) {
      String[] ends = port.split(":");
      if (!list && (protocol.equals("udplite") || protocol.equals("136"))) {
        return "iptables only takes udplite's ports as a list; write " + port + "," + port;
      }
      if (list && ends.length == 2 && ends[0].equals(ends[1])) {
        return "iptables refuses " + port + " in a list; write " + ends[0];
      }
      if (port.contains("0") && NO_OCTAL.matcher(port).find()) {
        return "iptables refuses " + port + "; leave out the leading 0";
      }
      if (RuleNames.of("port").containsKey(port) && !isKnown(port, protocol, list)) {
        return "iptables doesn't know the port "
            + port
            + " for "
            + protocol
            + "; write "
            + RuleNames.of("port").get(port);
      }
    }
    return null;
  }

  /** For a single UDP port, iptables takes the name of any protocol's port. */
  private static boolean isKnown(String port, String protocol, boolean list) {
    return Stream.of(
            (RuleNames.of("port-protocols").getOrDefault(port, "tcp") + (list ? "" : " udp"))
                .split(" "))
        .anyMatch(
            one -> one.equals(protocol) || protocol.equals(RuleNames.of("protocol").get(one)));
  }

  /** Returns why ipset refuses some of a guest's IP sets. */
  public static List<String> ofSets(FirewallConfig guest, FirewallConfig cluster) {
    return guest.ipsets().keySet().stream()
        .flatMap(name -> ofSet(name, networks(name, guest, cluster)).stream())
        .toList();
  }

  /** Variant for the cluster, whose set {@code management} always includes the local network. */
  public static List<String> ofClusterSets(
      FirewallConfig cluster, Collection<FirewallState.NodeAddresses> nodes) {
    FirewallConfig.Alias alias = cluster.aliases().get(AddressNames.LOCAL_NETWORK);
    Stream<String> local =
        alias != null
            ? Stream.of(alias.cidr())
            : nodes.stream()
                .flatMap(node ->
                    node.interfaces().stream()
                        .map(FirewallState.Interface::address)
                        .filter(one -> one.address().equals(Subnet.address(node.address()))))
                .map(one -> RuleSpelling.address(one.toString()));
    return Stream.concat(
            ofSet(
                AddressNames.MANAGEMENT,
                Stream.concat(networks(AddressNames.MANAGEMENT, cluster, cluster), local))
                .stream(),
            ofSets(cluster, cluster).stream())
        .distinct()
        .toList();
  }

  /** Proxmox skips an entry with the prefix 0, but not an alias that stands for one. */
  private static Stream<String> networks(String set, FirewallConfig own, FirewallConfig cluster) {
    return Optional.ofNullable(own.ipsets().get(set)).stream()
        .flatMap(one -> one.entries().stream())
        .filter(entry -> !entry.cidr().endsWith("/0") && !own.isDormant(set, entry))
        .map(entry -> network(entry.cidr(), own, cluster));
  }

  private static String network(String entry, FirewallConfig own, FirewallConfig cluster) {
    AddressNames.Reference name = AddressNames.Reference.of(entry);
    return name == null
        ? entry
        : Stream.of(
                name.allows("guest") ? own : FirewallConfig.EMPTY,
                name.allows("dc") ? cluster : FirewallConfig.EMPTY)
            .flatMap(config ->
                Stream.ofNullable(config.aliases().get(name.name().toLowerCase(Locale.ROOT))))
            .map(FirewallConfig.Alias::cidr)
            .findFirst()
            .orElse(entry);
  }

  private static List<String> ofSet(String name, Stream<String> networks) {
    List<String> all = new ArrayList<>();
    var seen = new HashSet<NumberSet>();
    for (Subnet network :
        networks.flatMap(one -> Stream.ofNullable(Subnet.parse(one))).distinct().toList()) {
      if (network.prefix() == 0 || !seen.add(Addresses.of(network))) {
        all.add(
            "the IP set "
                + name
                + " gets "
                + RuleSpelling.address(network.toString())
                + (network.prefix() == 0
                    ? " from an alias, which ipset refuses; use a smaller network"
                    : " in two spellings, which ipset refuses; remove the one with host bits"));
      }
    }
    return all;
  }
}
