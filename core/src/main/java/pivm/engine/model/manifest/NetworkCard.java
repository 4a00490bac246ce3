package pivm.engine.model.manifest;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The network addresses of a guest's network card.
 *
 * @param key {@code net0}
 * @param mac the MAC address in lower case; null if Proxmox generates it
 * @param segment bridge and VLAN: cards in the same segment can reach each other; null if the card
 *     isn't connected
 * @param networks the card's static addresses
 * @param gateways the gateways for these addresses
 * @param bridge the card's bridge, even if the card is disconnected
 * @param vlan the card's VLAN tag; null for an untagged card
 * @param firewall true if the card's switch for the firewall is on
 * @param automatic which of {@code ip} and {@code ip6} may get an address in another way
 */
public record NetworkCard(
    String key,
    @Nullable String mac,
    @Nullable String segment,
    @Nullable String bridge,
    @Nullable String vlan,
    List<Subnet> networks,
    List<String> gateways,
    boolean firewall,
    List<String> automatic) {

  /** Returns the network cards of a guest; empty if its configuration wasn't read. */
  public static List<NetworkCard> of(@Nullable GuestConfig config) {
    return config == null ? List.of() : of(config.type(), config.values());
  }

  /** Returns the network cards in a guest's settings. */
  public static List<NetworkCard> of(GuestType type, SortedMap<String, String> settings) {
    List<NetworkCard> cards = new ArrayList<>();
    settings.forEach((name, text) -> {
      GuestKey key = name.startsWith("net") ? GuestKeys.of(type).find(name) : null;
      if (key != null && key.base().equals("net")) {
        PropertyString card = PropertyString.parseLeniently(key, text);
        String own = "ipconfig" + name.substring(3);
        GuestKey addresses = type == GuestType.QEMU ? GuestKeys.of(type).find(own) : null;
        cards.add(
            card(
                type,
                name,
                card,
                addresses == null
                    ? card
                    : PropertyString.parseLeniently(addresses, settings.getOrDefault(own, ""))));
      }
    });
    return cards;
  }

  private static NetworkCard card(
      GuestType type, String name, PropertyString card, PropertyString addresses) {
    String mac = card.get(mac(type));
    List<Subnet> networks = new ArrayList<>();
    List<String> gateways = new ArrayList<>();
    List<String> automatic = new ArrayList<>();
    for (String part : List.of("ip", "ip6")) {
      String address = addresses.get(part);
      Subnet network = address == null ? null : Subnet.parse(address);
      if (network != null) {
        networks.add(network);
      } else if (address != null || (addresses.get("ip") == null && addresses.get("ip6") == null)) {
        automatic.add(part);
      }
    }
    for (String part : List.of("gw", "gw6")) {
      String gateway = addresses.get(part);
      if (gateway != null) {
        gateways.add(gateway);
      }
    }
    return new NetworkCard(
        name,
        mac == null ? null : mac.toLowerCase(Locale.ROOT),
        segment(card),
        card.get("bridge"),
        card.get("tag"),
        networks,
        gateways,
        card.isOn("firewall"),
        automatic);
  }

  /** Returns the name of the part that contains the MAC address. */
  public static String mac(GuestType type) {
    return type == GuestType.QEMU ? "macaddr" : "hwaddr";
  }

  private static @Nullable String segment(PropertyString card) {
    String bridge = card.get("bridge");
    String tag = card.get("tag");
    return bridge == null || card.isOn("link_down")
        ? null
        : bridge + (tag == null ? "" : " VLAN " + tag);
  }

  /**
   * Returns warnings about the card's own addresses, each worded so that it can follow the card's
   * key in a sentence.
   */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(faults());
    strayGateways()
        .forEach(one ->
            warnings.add(
                "has "
                    + one
                    + "; correct the address or the gateway, unless there is a route to the gateway"));
    return warnings;
  }

  /** Returns those of the {@link #warnings} with which the card can't work in any network. */
  public List<String> faults() {
    List<String> faults = new ArrayList<>();
    for (Subnet network : networks) {
      gateways.stream()
          .filter(gateway -> network.address().equals(Subnet.address(gateway)))
          .forEach(gateway ->
              faults.add(
                  "uses its own address "
                      + gateway
                      + " as its gateway; correct the address or the gateway"));
      if (!network.isV6() && network.prefix() < 31) {
        AddressRange hosts = AddressRange.hosts(network);
        BigInteger own = AddressRange.number(network.address());
        boolean isFirst = own.compareTo(hosts.first()) < 0;
        if (isFirst || own.compareTo(hosts.last()) > 0) {
          faults.add(
              "has %s, which is the %s address; choose one from %s to %s"
                  .formatted(
                      network,
                      isFirst ? "network's own" : "broadcast",
                      AddressRange.text(hosts.first(), false),
                      AddressRange.text(hosts.last(), false)));
        }
      }
    }
    return faults;
  }

  /** Returns each as {@code the gateway 10.1.0.1 outside its network 10.0.0.5/24}. */
  public List<String> strayGateways() {
    List<String> stray = new ArrayList<>();
    for (Subnet network : networks) {
      gateways.stream()
          .filter(gateway -> network.isV6() == gateway.contains(":"))
          .filter(gateway -> !network.holds(gateway) && !reachedOtherwise(network, gateway))
          .forEach(
              gateway -> stray.add("the gateway " + gateway + " outside its network " + network));
    }
    return stray;
  }

  /**
   * A gateway outside the network is valid if the network has only one or two addresses. A
   * link-local gateway is valid too, because every IPv6 card has a link-local network.
   */
  private static boolean reachedOtherwise(Subnet network, String gateway) {
    return network.prefix() >= (network.isV6() ? 127 : 31)
        || new Subnet("fe80:0:0:0:0:0:0:0", 10).holds(gateway);
  }
}
