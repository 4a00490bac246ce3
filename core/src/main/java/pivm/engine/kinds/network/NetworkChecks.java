package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.Subnet;

/** Checks that a new network configuration leaves the node reachable and its guests connected. */
final class NetworkChecks {
  private final String node;
  private final SortedMap<String, NetworkInterface> before;
  private final SortedMap<String, NetworkInterface> after;
  private final NodeFacts facts;
  private final List<String> problems = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> cutOff = new ArrayList<>();

  /**
   * The result of the checks.
   *
   * @param problems reasons not to apply the network, one sentence each
   * @param notes information for the user before the network is applied
   * @param cutOff the guests that lose their connection
   */
  record Result(List<String> problems, List<String> notes, List<String> cutOff) {
    Result {
      cutOff = List.copyOf(cutOff);
      problems = List.copyOf(problems);
      notes = List.copyOf(notes);
    }
  }

  private NetworkChecks(
      String node,
      SortedMap<String, NetworkInterface> before,
      SortedMap<String, NetworkInterface> after,
      NodeFacts facts) {
    this.node = node;
    this.before = before;
    this.after = after;
    this.facts = facts;
  }

  static Result of(
      String node,
      SortedMap<String, NetworkInterface> before,
      SortedMap<String, NetworkInterface> after,
      NodeFacts facts) {
    var checks = new NetworkChecks(node, before, after, facts);
    checks.problems.addAll(InterfacesStructure.problems(after));
    checks.after.values().forEach(checks::one);
    checks.addresses();
    facts.needed().forEach(checks::checkAddressPreserved);
    checks.guests();
    checks.corosync();
    return new Result(checks.problems, checks.notes, checks.cutOff);
  }

  private void one(NetworkInterface one) {
    gateway(one, "cidr", "gateway", "0.0.0.0/0");
    gateway(one, "cidr6", "gateway6", "::/0");
    String mode = one.settings().getOrDefault("bond_mode", "balance-rr");
    NetworkInterface now = before.get(one.name());
    boolean changed = now == null || !now.settings().equals(one.settings());
    if (changed && one.type().equals("bond")) {
      bond(one, mode);
    }
  }

  private void bond(NetworkInterface bond, String mode) {
    if (bond.members().isEmpty()) {
      problems.add(bond.name() + " has no members; list them in slaves");
    }
    if (bond.settings().containsKey("bond-primary") && !mode.equals("active-backup")) {
      problems.add(bond.name() + ": bond-primary is ignored in " + mode + " mode; set it to null");
    }
    if (bond.settings().containsKey("bond_xmit_hash_policy")
        && !Set.of("balance-xor", "802.3ad").contains(mode)) {
      problems.add(
          bond.name()
              + " has a bond_xmit_hash_policy, which its mode "
              + mode
              + " ignores; set it to null");
    }
  }

  private void gateway(NetworkInterface one, String cidr, String gateway, String route) {
    String router = one.setting(gateway);
    Subnet own = one.subnet(cidr);
    if (router == null) {
      lostRoute(one, gateway, route);
    } else if (own == null) {
      problems.add(
          one.name()
              + " has the gateway "
              + router
              + " but no address; unset the gateway, or give the interface "
              + cidr);
    } else if (router.equals(own.address())) {
      problems.add(one.name() + " uses its own address " + router + " as its gateway");
    } else if (!own.holds(router) && !router.startsWith("fe80:")) {
      problems.add(one.name() + " has the gateway " + router + ", which is not in " + own);
    }
  }

  private void lostRoute(NetworkInterface one, String gateway, String route) {
    NetworkInterface now = before.get(one.name());
    boolean hadGateway = now != null && now.settings().containsKey(gateway);
    if (hadGateway
        && after.values().stream().noneMatch(any -> any.settings().containsKey(gateway))) {
      notes.add(node + " is left without a default gateway (" + route + ")");
    }
  }

  private void addresses() {
    var all = List.copyOf(after.values());
    for (int i = 0; i < all.size(); i++) {
      for (int j = i + 1; j < all.size(); j++) {
        for (String key : List.of("cidr", "cidr6")) {
          overlap(all.get(i), all.get(j), key);
        }
      }
    }
  }

  private void overlap(NetworkInterface one, NetworkInterface other, String key) {
    Subnet here = one.subnet(key);
    Subnet otherSubnet = other.subnet(key);
    if (here == null || otherSubnet == null) {
      return;
    }
    if (here.address().equals(otherSubnet.address())) {
      problems.add(one.name() + " and " + other.name() + " both have " + here.address());
    } else if (here.overlaps(otherSubnet) && (isNew(one, key) || isNew(other, key))) {
      notes.add(
          one.name()
              + " ("
              + here
              + ") and "
              + other.name()
              + " ("
              + otherSubnet
              + ") share addresses");
    }
  }

  private boolean isNew(NetworkInterface one, String key) {
    NetworkInterface now = before.get(one.name());
    return now == null || !Objects.equals(now.setting(key), one.setting(key));
  }

  /**
   * Checks that an address in use stays on an interface that is brought up and connected to a
   * network card.
   */
  private void checkAddressPreserved(String address, String use) {
    NetworkInterface previous = holder(before, address);
    if (previous == null) {
      return;
    }
    NetworkInterface has = holder(after, address);
    String subject = node + " would lose " + address + ": " + use;
    if (has == null) {
      problems.add(subject + "; keep this address on one of the interfaces");
    } else if (previous.startsAtBoot() && !has.startsAtBoot()) {
      problems.add(subject + ", and " + has.name() + " would not be brought up; set autostart");
    } else if (reachesCard(before, previous.name(), new HashSet<>())
        && !reachesCard(after, has.name(), new HashSet<>())) {
      problems.add(
          subject + ", and " + has.name() + " would have no physical network card; add one to it");
    } else {
      sameNetwork(address, previous, has);
    }
  }

  private void sameNetwork(String address, NetworkInterface previous, NetworkInterface has) {
    String key = address.indexOf(':') < 0 ? "cidr" : "cidr6";
    if (!previous.name().equals(has.name())) {
      notes.add(address + " moves from " + previous.name() + " to " + has.name());
    } else if (!Objects.equals(previous.setting(key), has.setting(key))) {
      notes.add(
          address
              + " stays where it is, with another prefix: "
              + previous.setting(key)
              + " → "
              + has.setting(key));
    }
  }

  private static @Nullable NetworkInterface holder(
      SortedMap<String, NetworkInterface> in, String address) {
    for (NetworkInterface one : in.values()) {
      if (one.has(address)) {
        return one;
      }
    }
    return null;
  }

  private static boolean reachesCard(
      SortedMap<String, NetworkInterface> in, String name, Set<String> visited) {
    NetworkInterface one = in.get(name);
    if (one == null || !visited.add(name)) {
      int dot = name.lastIndexOf('.');
      return one == null && dot > 0 && reachesCard(in, name.substring(0, dot), visited);
    }
    if (one.type().equals("eth") || one.type().equals("OVSPort")) {
      return true;
    }
    String raw = one.rawDevice();
    return (raw != null && reachesCard(in, raw, visited))
        || one.members().stream().anyMatch(member -> reachesCard(in, member, visited));
  }

  private void guests() {
    for (NetworkInterface bridge : before.values()) {
      NetworkInterface then = after.get(bridge.name());
      List<String> users = facts.guests().getOrDefault(bridge.name(), List.of());
      if (!bridge.isBridge()) {
        continue;
      }
      if (then == null && !users.isEmpty()) {
        problems.add(
            bridge.name()
                + " would be removed, but "
                + SpelledNumbers.first(5, users)
                + (users.size() == 1 ? " has" : " have")
                + " a card on it; move "
                + (users.size() == 1 ? "it" : "them")
                + " to another bridge first");
      } else if (then == null && !facts.unseen().isEmpty()) {
        problems.add(
            bridge.name()
                + " would be removed, and PIVM can't see the network devices of "
                + SpelledNumbers.first(5, facts.unseen())
                + "; grant VM.Audit on /vms");
      } else if (then != null) {
        stillConnected(bridge, then, users);
      }
    }
  }

  private void stillConnected(NetworkInterface bridge, NetworkInterface then, List<String> users) {
    List<String> tagged = facts.tagged().getOrDefault(bridge.name(), List.of());
    boolean aware = bridge.settings().containsKey("bridge_vlan_aware");
    if (aware && !then.settings().containsKey("bridge_vlan_aware") && !tagged.isEmpty()) {
      problems.add(
          bridge.name()
              + " would no longer be VLAN-aware, but "
              + SpelledNumbers.first(5, tagged)
              + " use VLAN tags on it; keep it VLAN-aware");
    }
    if (!users.isEmpty() && !bridge.members().isEmpty() && then.members().isEmpty()) {
      notes.add(
          bridge.name()
              + " loses its last port: "
              + SpelledNumbers.first(5, users)
              + " will be cut off");
      cutOff.addAll(users);
    }
  }

  private void corosync() {
    SortedSet<String> changed = new TreeSet<>();
    for (Map.Entry<String, NetworkInterface> entry : before.entrySet()) {
      if (!entry.getValue().equals(after.get(entry.getKey()))) {
        changed.add(entry.getKey());
      }
    }
    if (!changed.isEmpty()) {
      facts
          .unread()
          .forEach(part ->
              notes.add(
                  "%s can't be read (%s), so it isn't known whether %s stays in its cluster"
                      .formatted(part.subject(), part.reason(), node)));
    }
    for (String link : facts.links()) {
      NetworkInterface holder = holder(before, link);
      if (holder == null) {
        continue;
      }
      var under = new TreeSet<String>();
      under(holder.name(), under);
      under.retainAll(changed);
      if (!under.isEmpty()) {
        notes.add(
            "corosync's link "
                + link
                + " runs over "
                + String.join(", ", under)
                + ", which changes: "
                + node
                + " may lose quorum for a moment");
      }
    }
  }

  private void under(String name, Set<String> found) {
    NetworkInterface one = before.get(name);
    if (one == null || !found.add(name)) {
      return;
    }
    one.members().forEach(member -> under(member, found));
    String raw = one.rawDevice();
    if (raw != null) {
      under(raw, found);
    }
  }
}
