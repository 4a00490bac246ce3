package pivm.simulator.state;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.schema.ApiTable;

/**
 * Follows what a guest's system gets at its start, and from changes while it runs. A card that a
 * test writes straight into a container's configuration counts as if it had been there at the
 * start.
 */
public final class RunningSystem {
  private static final String ROUTER = "10.213.0.1";
  private static final String READ_BY_CLOUD_INIT =
      "name|ci[a-z]+|sshkeys|nameserver|searchdomain|(ipconfig|net)\\d+";

  /** A card as the system sees it. */
  private static final class Card {
    String text = "";
    Map<String, String> parts = Map.of();
    final List<String> fixed = new ArrayList<>();

    /** The network that its lease is from; null without a lease. */
    @Nullable String leasedIn;

    @Nullable String gateway;
  }

  private final Guest guest;
  private final Map<String, Card> cards = new TreeMap<>();
  private final Set<String> instances = new HashSet<>();
  private Map<String, String> cloudInit = Map.of();
  private String hostname = "";
  private int repeats;

  RunningSystem(Guest guest) {
    this.guest = guest;
  }

  void boot() {
    hostname = guest.name();
    cards.clear();
    var read = new TreeMap<>(guest.config().values());
    boolean drive =
        guest.kind() == Kind.QEMU
            && read.entrySet().stream()
                .anyMatch(one ->
                    Keys.isDrive(Kind.QEMU, one.getKey()) && one.getValue().contains("cloudinit"));
    read.keySet().removeIf(key -> !drive || !key.matches(READ_BY_CLOUD_INIT));
    cloudInit = read;
    Guest.CloudInit written = guest.cloudInit();
    if (drive && written != null) {
      bootedAs(written.meta());
    }
  }

  /** Cloud-init remembers each instance that it has set up. */
  public void bootedAs(String instance) {
    if (instances.add(instance) && instances.size() > 1) {
      repeats++;
    }
  }

  /**
   * Gives a running container's card its new value; call it before the value is stored. Proxmox
   * only changes addresses and routes, and neither starts nor tells a DHCP client (pve-container,
   * src/PVE/LXC.pm {@code update_net}).
   */
  public void change(String key, String text) {
    Map<String, String> next = parts(key, text);
    Card card = guest.config().has(key) ? ofContainer(key) : new Card();
    if (differs(card.parts, next, "hwaddr") || differs(card.parts, next, "name")) {
      card = new Card();
    }
    for (String family : List.of("ip", "ip6")) {
      if (differs(card.parts, next, family)
          && !(family.equals("ip6") && refusesIpv6(card.parts, next))) {
        card.fixed.remove(card.parts.getOrDefault(family, ""));
        if (next.getOrDefault(family, "").contains("/")) {
          card.fixed.add(next.get(family));
        }
      }
    }
    if ("1".equals(next.get("host-managed")) && differs(card.parts, next, "ip")) {
      card.leasedIn = "dhcp".equals(next.get("ip")) ? network(next) : null;
      card.gateway = card.leasedIn == null ? card.gateway : ROUTER;
    }
    if (differs(card.parts, next, "gw")) {
      cards.values().forEach(one -> one.gateway = null);
      card.gateway = next.get("gw");
    }
    // The kernel drops a card's routes with its last address.
    if (card.leasedIn == null && card.fixed.stream().allMatch(one -> one.contains(":"))) {
      card.gateway = null;
    }
    card.text = text;
    card.parts = next;
    cards.put(key, card);
  }

  /**
   * The kernel refuses an IPv6 address that a card has with another prefix length, and a link-local
   * gateway without its card. Proxmox only warns, and leaves the old address.
   */
  private static boolean refusesIpv6(Map<String, String> old, Map<String, String> next) {
    String address = old.getOrDefault("ip6", "").replaceFirst("/.*", "/");
    return (address.endsWith("/") && next.getOrDefault("ip6", "").startsWith(address))
        || (differs(old, next, "gw6") && next.getOrDefault("gw6", "").startsWith("fe80:"));
  }

  Inside inside() {
    var addresses = new TreeMap<String, List<String>>();
    String gateway = null;
    boolean connected = false;
    for (String key : guest.config().values().keySet()) {
      if (Keys.isNet(key) && guest.isRunning()) {
        Card card = guest.kind() == Kind.LXC ? ofContainer(key) : ofVm(key);
        List<String> all = new ArrayList<>(card.fixed);
        if (card.leasedIn != null) {
          int vmid = guest.vmid();
          all.addFirst("10.213." + (vmid / 250 % 250) + "." + (vmid % 250 + 2) + "/24");
        }
        addresses.put(key, all);
        gateway = gateway == null ? card.gateway : gateway;
        connected |=
            card.parts.containsKey("bridge")
                && !"1".equals(card.parts.get("link_down"))
                && (!card.fixed.isEmpty() || network(card.parts).equals(card.leasedIn));
      }
    }
    return new Inside(hostname, addresses, gateway, connected, Map.copyOf(cloudInit), repeats);
  }

  private Card ofContainer(String key) {
    String text = guest.config().get(key, "");
    Card known = cards.get(key);
    if (known == null || !known.text.equals(text)) {
      known = started(key, parts(key, text));
      cards.put(key, known);
    }
    return known;
  }

  /**
   * Cloud-init ties its addresses to a MAC address. Any other card asks for a lease, and does so
   * again in another network, since Proxmox takes its link down for a moment.
   */
  private Card ofVm(String key) {
    String addresses = "ipconfig" + key.substring("net".length());
    if (!cloudInit.containsKey(addresses) || !cloudInit.containsKey(key)) {
      return started(key, Map.of("ip", "dhcp"));
    }
    boolean replaced =
        differs(parts(key, cloudInit.get(key)), parts(key, guest.config().get(key, "")), "macaddr");
    return started(key, replaced ? Map.of() : parts(addresses, cloudInit.get(addresses)));
  }

  private Card started(String key, Map<String, String> addresses) {
    var card = new Card();
    card.text = guest.config().get(key, "");
    card.parts = parts(key, card.text);
    String ip = addresses.getOrDefault("ip", "");
    if (ip.equals("dhcp")) {
      card.leasedIn = network(card.parts);
      card.gateway = ROUTER;
    } else if (ip.contains("/")) {
      card.fixed.add(ip);
      card.gateway = addresses.get("gw");
    }
    if (addresses.getOrDefault("ip6", "").contains("/")) {
      card.fixed.add(addresses.get("ip6"));
    }
    return card;
  }

  private Map<String, String> parts(String key, String text) {
    return ApiTable.get()
        .propertyStringOf(
            "PUT",
            "/nodes/{node}/" + guest.kind().word() + "/{vmid}/config",
            key.replaceFirst("\\d+", "0"))
        .parse(text);
  }

  private static String network(Map<String, String> card) {
    return card.get("bridge") + "." + card.get("tag");
  }

  private static boolean differs(Map<String, String> one, Map<String, String> other, String part) {
    return !Objects.equals(one.get(part), other.get(part));
  }
}
