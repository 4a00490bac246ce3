package pivm.assistant;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.GuestSearch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.report.NameList;
import pivm.proxmox.config.Subnet;

/**
 * Describes the bridges and VLANs that guests use, and explains how to connect a guest to a
 * different bridge or VLAN.
 */
record NetworkSegments(ToolContext context) {
  private static final int MOST_NAMED = 5;
  private static final int LAST_HOST = 254;

  private record Member(ObservedGuest guest, NetworkCard card) {}

  List<String> lines() throws InterruptedException {
    // This aspect reads every configuration, and nothing else.
    GuestSearch.Listing result =
        context.manager().ask(new GuestSearch(context.seen(), List.of(), "start", _ -> true));
    SortedMap<String, List<Member>> segments = new TreeMap<>();
    for (ObservedGuest guest :
        result.guests().stream().sorted(Comparator.comparingInt(ObservedGuest::vmid)).toList()) {
      for (NetworkCard card : NetworkCard.of(guest.config())) {
        String segment = card.segment();
        if (segment != null) {
          segments.computeIfAbsent(segment, _ -> new ArrayList<>()).add(new Member(guest, card));
        }
      }
    }
    List<String> lines = new ArrayList<>();
    segments.forEach((segment, members) -> lines.add(line(segment, members)));
    lines.addAll(UntrustedText.unread(result.unread(), context.seen()));
    if (segments.size() > 1) {
      lines.add(
          "To make a guest reachable from another VLAN, add a card there, without gw so that its routes stay: net1=name=eth1,bridge=BRIDGE,tag=VLAN,ip=ADDRESS (VM: net1=virtio,bridge=BRIDGE,tag=VLAN)."
              + " To move it: net0.tag=VLAN, with net0.ip and net0.gw if they are static. PIVM doesn't manage routers or firewalls.");
    }
    return lines;
  }

  private static String line(String segment, List<Member> members) {
    List<String> names =
        members.stream().map(one -> UntrustedText.name(one.guest().name())).distinct().toList();
    List<String> gateways =
        members.stream()
            .flatMap(one -> one.card().gateways().stream())
            .distinct()
            .map(UntrustedText::value)
            .toList();
    List<Subnet> addresses =
        members.stream().flatMap(one -> one.card().networks().stream()).toList();
    String next = next(addresses, gateways);
    return UntrustedText.value(segment)
        + ": "
        + NameList.some(names, MOST_NAMED)
        + (addresses.isEmpty() ? "; no static addresses" : "")
        + (gateways.isEmpty() ? "" : "; gateway " + NameList.some(gateways, 2))
        + (next == null ? "" : "; next address that no guest is configured with: " + next);
  }

  /**
   * Returns the IPv4 address that follows the highest one in the network that most guests use; null
   * if that would be outside the subnet.
   */
  private static @Nullable String next(List<Subnet> addresses, List<String> gateways) {
    List<Subnet> all = addresses.stream().filter(one -> !one.isV6()).toList();
    // One guest's mistyped address mustn't decide the network.
    Subnet highest =
        all.stream()
            .collect(
                Collectors.groupingBy(Subnet::network, LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of())
            .stream()
            .max(
                Comparator.comparing(
                    one -> InetAddress.ofLiteral(one.address()).getAddress(),
                    Arrays::compareUnsigned))
            .orElse(null);
    if (highest == null) {
      return null;
    }
    int dot = highest.address().lastIndexOf('.') + 1;
    int host = Integer.parseInt(highest.address().substring(dot)) + 1;
    String stem = highest.address().substring(0, dot);
    // The last address of a network is its broadcast address.
    return host <= LAST_HOST && highest.holds(stem + (host + 1)) && !gateways.contains(stem + host)
        ? stem + host + "/" + highest.prefix()
        : null;
  }
}
