package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * Reads the IP addresses of running guests: from Proxmox for containers, and from the guest agent
 * for VMs.
 */
public final class AddressReader {
  private final Proxmox proxmox;

  public AddressReader(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  private record GuestAddresses(int vmid, List<String> addresses) {}

  /** Returns the addresses by VMID, omitting guests that have no known address. */
  public SortedMap<Integer, List<String>> read(Collection<ObservedGuest> guests) {
    List<ObservedGuest> running = guests.stream().filter(ObservedGuest::running).toList();
    var found = new TreeMap<Integer, List<String>>();
    for (GuestAddresses one : ParallelReads.mapSlow(running, this::of)) {
      if (!one.addresses().isEmpty()) {
        found.put(one.vmid(), one.addresses());
      }
    }
    return Collections.unmodifiableSortedMap(found);
  }

  private GuestAddresses of(ObservedGuest guest) {
    var found = Reading.attempt(() -> addresses(guest, proxmox.call(question(guest))));
    return new GuestAddresses(guest.vmid(), found.orElse(List.of()));
  }

  /** Returns a guest's addresses by MAC address in lower case; none if it doesn't answer. */
  public Map<String, List<Subnet>> byCard(ObservedGuest guest) {
    var byMac = new HashMap<String, List<Subnet>>();
    Json answer =
        ClusterAnswers.tolerate(
            guest.subject(), new ArrayList<>(), () -> proxmox.call(question(guest)));
    for (Json.Obj card : answer == null ? List.<Json.Obj>of() : cards(guest.type(), answer)) {
      byMac.computeIfAbsent(mac(card), _ -> new ArrayList<>()).addAll(networks(card));
    }
    // A guest doesn't speak for the cards of others.
    byMac.keySet().retainAll(macs(guest));
    return byMac;
  }

  /** Returns a card's addresses, without link-local ones. */
  public static List<Subnet> networks(Json.Obj card) {
    return card.get("ip-addresses").objects().stream()
        .flatMap(one ->
            Stream.ofNullable(Subnet.parse(one.text("ip-address") + "/" + one.text("prefix"))))
        .filter(one -> !one.address().startsWith("fe80:"))
        .toList();
  }

  public static String mac(Json.Obj card) {
    return card.text("hardware-address", card.text("hwaddr", "")).toLowerCase(Locale.ROOT);
  }

  private static List<String> macs(ObservedGuest guest) {
    return NetworkCard.of(guest.config()).stream()
        .map(card -> Objects.toString(card.mac()))
        .toList();
  }

  public static List<Json.Obj> cards(GuestType type, Json answer) {
    return (type == GuestType.QEMU ? answer.asObject().get("result") : answer).objects();
  }

  public static ApiCall question(ObservedGuest guest) {
    boolean vm = guest.type() == GuestType.QEMU;
    return ApiCall.get(guest.path() + (vm ? "/agent/network-get-interfaces" : "/interfaces"));
  }

  /**
   * Returns the addresses at which the guest is reachable: those of its own cards, and not
   * Docker's. If these have none, as with a bridge inside or a card that is passed through, the
   * others count.
   */
  public static List<String> addresses(ObservedGuest guest, Json answer) {
    List<Json.Obj> cards = cards(guest.type(), answer);
    List<String> macs = macs(guest);
    List<String> own = addresses(cards.stream().filter(card -> macs.contains(mac(card))));
    return own.isEmpty() ? addresses(cards.stream()) : own;
  }

  /** Each system has another name for its loopback card. */
  private static List<String> addresses(Stream<Json.Obj> cards) {
    return cards
        .flatMap(card -> card.get("ip-addresses").objects().stream())
        .map(one -> one.text("ip-address", ""))
        .filter(address -> !CachedPatterns.matches("|::1|127\\..*|fe80:.*", address))
        .distinct()
        .toList();
  }
}
