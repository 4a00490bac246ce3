package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.Subnet;

/**
 * The chains of a guest's network card (pve-firewall, src/PVE/Firewall.pm {@code
 * generate_tap_rules_direction}; proxmox-firewall, src/firewall.rs). The cluster's rules and
 * policies never apply to guests.
 */
record GuestChains(
    NodeChains node, Endpoint endpoint, boolean inbound, @Nullable ObservedGuest guest) {
  private static final List<Packets> DHCP_REQUESTS =
      List.of(
          Packets.of("udp", "67", "68").withPeers(Addresses.V4),
          Packets.of("udp", "547", "546").withPeers(Addresses.V6));
  private static final List<Packets> DHCP_REPLIES =
      List.of(
          Packets.of("udp", "68", "67").withPeers(Addresses.V4),
          Packets.of("udp", "546", "547").withPeers(Addresses.V6));

  private FirewallState state() {
    return node.state();
  }

  private FirewallScope scope() {
    return FirewallScope.guest(endpoint.vmid());
  }

  /** Returns the chains that a packet has to pass, the guest's own first. */
  List<Chain> all() {
    NetworkCard card = endpoint.settings();
    Chain own = own(card);
    for (Match listed :
        card == null || card.firewall()
            ? node.lists().blacklist(endpoint.node(), inbound, endpoint.subnet())
            : List.<Match>of()) {
      own = own.after(listed.unless(card == null));
    }
    if (card != null && card.firewall() && guest != null && guest.running()) {
      FirewallState.Unbridged unbridged = state().unbridged();
      boolean seen = unbridged.cards().getOrDefault(guest.vmid(), Set.of()).contains(card.key());
      if (seen || unbridged.nodes().contains(guest.node())) {
        own =
            own.after(
                Match.accept(
                        Packets.ALL,
                        "not filtered until the guest restarts: under nftables, "
                            + card.key()
                            + " got no firewall bridge")
                    .unless(!seen));
      }
    }
    return card != null && state().usesNftables(endpoint.node())
        ? Stream.concat(Stream.of(own), forwarding(card).stream()).toList()
        : List.of(own);
  }

  private Chain own(@Nullable NetworkCard card) {
    FirewallConfig config = state().config(scope());
    String unread = state().unread().get(scope());
    if (card != null && !card.firewall()) {
      return Chain.open("not filtered: " + card.key() + " doesn't have firewall=1");
    }
    if (unread != null) {
      return Chain.unknown("the guest's firewall is unknown: " + unread);
    }
    if (!config.isOn("enable", false)) {
      return Chain.open("not filtered: the guest's firewall is off");
    }
    if (card == null) {
      return Chain.unknown("the guest's network cards are unknown");
    }
    List<Match> all = new ArrayList<>();
    for (Packets dhcp : inbound ? DHCP_REPLIES : DHCP_REQUESTS) {
      if (config.isOn("dhcp", true)) {
        all.add(Match.accept(dhcp, "built-in rule for DHCP"));
      } else if (state().usesNftables(endpoint.node())) {
        all.add(Match.drop(dhcp, "the option dhcp is off"));
      }
    }
    all.addAll(addressFilter(config, card));
    all.addAll(NodeChains.neighbourDiscovery(config));
    FirewallRule.Type type = inbound ? FirewallRule.Type.IN : FirewallRule.Type.OUT;
    all.addAll(
        node.lists()
            .of(
                scope(),
                withOwnAddresses(config, card),
                type,
                inbound,
                name -> Bounds.exactly(name.equals(card.key()) ? NumberSet.ALL : NumberSet.NONE)));
    all.add(RuleLists.policy(config, type, ""));
    return new Chain(all);
  }

  /**
   * With iptables, the set {@code ipfilter-netN} also has the static addresses of a container's
   * card, wherever a rule names it ({@code compile_ipsets}).
   */
  private FirewallConfig withOwnAddresses(FirewallConfig config, NetworkCard own) {
    if (config.ipsets().isEmpty() || !isContainer() || state().usesNftables(endpoint.node())) {
      return config;
    }
    var sets = new HashMap<>(config.ipsets());
    Stream.concat(Stream.of(own), NetworkCard.of(guest == null ? null : guest.config()).stream())
        .filter(NetworkCard::firewall)
        .forEach(card ->
            sets.computeIfPresent(
                AddressNames.IP_FILTER + card.key(),
                (_, set) ->
                    withMembers(set, card.networks().stream().map(Subnet::address).toList())));
    return new FirewallConfig(
        config.options(),
        config.aliases(),
        sets,
        config.groups(),
        config.rules(),
        config.dormant(),
        config.dormantEntries());
  }

  private static FirewallConfig.IpSet withMembers(
      FirewallConfig.IpSet set, List<String> addresses) {
    return new FirewallConfig.IpSet(
        set.comment(),
        Stream.concat(
                set.entries().stream().filter(one -> !addresses.contains(one.cidr())),
                addresses.stream().map(FirewallConfig.Entry::parse))
            .toList());
  }

  private boolean isContainer() {
    return GuestType.LXC.manifestName().equals(endpoint.host().type());
  }

  /**
   * The filter drops what the guest sends from other addresses, apart from replies. It also stops
   * ARP and neighbour discovery, so that nobody finds the guest at such an address.
   */
  private List<Match> addressFilter(FirewallConfig config, NetworkCard card) {
    String name = AddressNames.IP_FILTER + card.key();
    boolean nftables = state().usesNftables(endpoint.node());
    boolean on = config.isOn("ipfilter", false);
    FirewallConfig.IpSet set = config.ipsets().get(name);
    if (!on && (nftables || set == null)) {
      return List.of();
    }
    AddressNames names = node.lists().names().in(config);
    NumberSet configured =
        isContainer() && !(nftables && set != null)
            ? NumberSet.union(
                card.networks().stream().map(one -> Addresses.parse(one.address())).toList())
            : NumberSet.NONE;
    NumberSet refused = NumberSet.ALL.minus(names.set(name).or(configured));
    NumberSet arp =
        arpAddresses(
            set == null ? List.of() : set.entries(), names, on ? configured : NumberSet.NONE);
    String reason = "IP filter: the guest's address isn't in the IP set " + name;
    return List.of(
        Match.drop(Packets.ALL.withOwn(Addresses.V4.minus(arp)), reason),
        Match.drop(Packets.ALL.withOwn(inbound ? refused.and(Addresses.V6) : refused), reason)
            .unless(inbound));
  }

  /**
   * ARP's filter has no exceptions. ebtables does without it if the set has an alias, or no IPv4
   * address ({@code compile_ebtables_filter}).
   */
  private NumberSet arpAddresses(
      List<FirewallConfig.Entry> entries, AddressNames names, NumberSet configured) {
    boolean nftables = state().usesNftables(endpoint.node());
    NumberSet listed =
        NumberSet.union(
                entries.stream()
                    .filter(one -> !(nftables && one.nomatch()))
                    .map(one -> names.member(one.cidr()))
                    .toList())
            .or(configured);
    return nftables
            || (listed.overlaps(Addresses.V4)
                && state().cluster().isOn("ebtables", true)
                && entries.stream().allMatch(one -> AddressNames.Reference.of(one.cidr()) == null))
        ? listed
        : NumberSet.ALL;
  }

  /**
   * A vnet's rules see what stays on its bridge, and the node's FORWARD rules what the node routes.
   */
  private List<Chain> forwarding(NetworkCard card) {
    FirewallScope vnet = FirewallScope.vnet(Objects.toString(card.bridge()));
    boolean routed =
        state().sdn().routed().contains(vnet.id())
            || card.gateways().stream()
                .anyMatch(one ->
                    Subnet.address(one) != null
                        && node.host().addresses().has(Addresses.number(one)));
    boolean unsure = endpoint.subnet().isEmpty();
    NumberSet near = endpoint.subnet().or(node.host().addresses());
    List<Chain> chains = new ArrayList<>();
    if (state().unread().containsKey(vnet) || state().config(vnet).isOn("enable", false)) {
      Chain own = vnet(vnet);
      chains.add(
          routed
              ? own.after(
                  Match.accept(
                          Packets.ALL.withPeers(NumberSet.ALL.minus(near)),
                          "routed past the rules of " + vnet)
                      .unless(unsure))
              : own);
    }
    if (routed) {
      chains.add(
          node.of(FirewallRule.Type.FORWARD, inbound)
              .after(
                  Match.accept(
                          Packets.ALL.withPeers(unsure ? NumberSet.ALL : near),
                          "not routed by the node")
                      .unless(unsure)));
    }
    return chains;
  }

  private Chain vnet(FirewallScope vnet) {
    String unread = state().unread().get(vnet);
    List<Match> all =
        new ArrayList<>(
            node.lists()
                .of(vnet, FirewallRule.Type.FORWARD, inbound, _ -> Bounds.exactly(NumberSet.ALL)));
    all.add(RuleLists.policy(state().config(vnet), FirewallRule.Type.FORWARD, vnet + ", "));
    return unread == null
        ? new Chain(all)
        : Chain.unknown("the firewall of " + vnet + " is unknown: " + unread);
  }
}
