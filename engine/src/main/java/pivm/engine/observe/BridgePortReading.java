package pivm.engine.observe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Finds the cards that are plugged straight into their bridge on a node with iptables. A filtered
 * card's port is called {@code fwpr…} (pve-network, src/PVE/API2/Network/SDN/Nodes/Zone.pm).
 */
final class BridgePortReading {
  private static final Pattern DIRECT = Pattern.compile("(?:tap|veth)(\\d{3,9})i(\\d+)");

  private BridgePortReading() {}

  /** Finds nothing where Proxmox refuses the list, or is too old to have it. */
  static FirewallState.Unbridged read(Proxmox proxmox, Inventory inventory, FirewallState state) {
    List<String> lists =
        inventory.guests().values().stream()
            .filter(guest ->
                !state.isOff()
                    && guest.running()
                    && inventory.online(guest.node())
                    && usesIptables(guest.node(), state)
                    && state.config(FirewallScope.guest(guest.vmid())).isOn("enable", false))
            .flatMap(guest ->
                NetworkCard.of(guest.config()).stream()
                    .filter(NetworkCard::firewall)
                    .map(card -> path(guest.node(), card, state)))
            .distinct()
            .toList();
    var cards = new HashMap<Integer, Set<String>>();
    ParallelReads.mapSlow(lists, path -> bridges(proxmox, path)).stream()
        .flatMap(List::stream)
        .flatMap(bridge -> bridge.get("ports").objects().stream())
        .map(port -> DIRECT.matcher(port.text("name", "")))
        .filter(Matcher::matches)
        .forEach(port ->
            cards
                .computeIfAbsent(Integer.valueOf(port.group(1)), _ -> new HashSet<>())
                .add("net" + port.group(2)));
    return new FirewallState.Unbridged(cards, Set.of());
  }

  private static boolean usesIptables(String node, FirewallState state) {
    return !state.usesNftables(node) && !state.unread().containsKey(FirewallScope.node(node));
  }

  private static String path(String node, NetworkCard card, FirewallState state) {
    String zone = state.sdn().layout().zoneOf(Objects.toString(card.bridge()));
    return "/nodes/" + node + "/sdn/zones/" + Objects.toString(zone, "localnetwork") + "/bridges";
  }

  private static List<Json.Obj> bridges(Proxmox proxmox, String path) {
    return Objects.requireNonNullElse(
        ClusterAnswers.tolerate(
            proxmox, ApiCall.get(path), "bridges", new ArrayList<>(), Json::objects),
        List.of());
  }
}
