package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.Proxmox;

/**
 * Uses the API to read the configurations that the initial observation left out. Proxmox has no
 * call that lists all IP addresses, so they can only be read from each guest's configuration.
 */
final class AddressReading {

  /** An offline node can have hundreds of guests, so only the first few are listed. */
  private static final int SHOWN = 5;

  private AddressReading() {}

  static Inventory completed(Proxmox proxmox, Inventory inventory) {
    SortedMap<Integer, ObservedGuest> guests = new TreeMap<>(inventory.guests());
    List<ObservedGuest> left =
        inventory.guests().values().stream().filter(guest -> guest.config() == null).toList();
    List<UnreadPart> unread = new ArrayList<>(UsesReading.hidden(inventory));
    new GuestConfigReader(proxmox, inventory.nodes(), ha(inventory), false)
        .read(left, guests, unread);
    List<UnreadPart> unknown = new ArrayList<>(inventory.unknown());
    unknown.addAll(byReason(unread));
    return inventory.withGuests(guests).withUnknown(unknown);
  }

  private static SortedMap<String, HaResource> ha(Inventory inventory) {
    var services = new TreeMap<String, HaResource>();
    for (ObservedGuest guest : inventory.guests().values()) {
      HaResource resource = guest.ha();
      if (resource != null) {
        var place = GuestLocation.of(guest);
        services.put(place.serviceId(), resource);
      }
    }
    return services;
  }

  private static List<UnreadPart> byReason(List<UnreadPart> unread) {
    Map<String, List<String>> subjects = new TreeMap<>();
    unread.forEach(
        one -> subjects.computeIfAbsent(one.reason(), _ -> new ArrayList<>()).add(one.subject()));
    return subjects.entrySet().stream()
        .map(entry ->
            new UnreadPart(
                "addresses of " + SpelledNumbers.first(SHOWN, entry.getValue()), entry.getKey()))
        .toList();
  }
}
