package pivm.engine.model.manifest.read;

import java.util.HashMap;
import java.util.Map;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Place;
import pivm.proxmox.config.Subnet;

/**
 * Finds MAC and IP addresses that two declared guests share. Proxmox accepts duplicate addresses,
 * and a duplicate may be intentional if only one of the guests runs at a time.
 */
final class DuplicateAddressCheck {
  private final Map<String, Holder> macs = new HashMap<>();
  private final Map<String, Holder> addresses = new HashMap<>();

  private record Holder(String card, DesiredGuest guest, Place place) {
    String text() {
      return card + " of " + guest.subject() + " (" + place + ")";
    }
  }

  /** Adds a guest. */
  void add(DesiredGuest guest, EntryReader entry, Findings findings) {
    if (guest.power() == DesiredGuest.Power.ABSENT
        || guest.power() == DesiredGuest.Power.TEMPLATE) {
      return;
    }
    for (NetworkCard card : NetworkCard.of(guest.type(), entry.values())) {
      int at = entry.place(card.key());
      var mine = new Holder(card.key(), guest, findings.source().place(at));
      card.warnings().forEach(warning -> findings.warning(at, card.key() + " " + warning));
      if (card.segment() == null) {
        continue;
      }
      String mac = card.mac();
      Holder other = mac == null ? null : macs.putIfAbsent(mac, mine);
      if (other != null) {
        findings.warning(
            at,
            card.key()
                + " has the same MAC address as "
                + other.text()
                + "; if both guests run, neither is reliably reachable; remove the address to let Proxmox"
                + " choose one");
      }
      for (Subnet network : card.networks()) {
        Holder holder = addresses.putIfAbsent(network.address() + " " + card.segment(), mine);
        if (holder != null) {
          findings.warning(
              at,
              card.key()
                  + " has the same address "
                  + network.address()
                  + " as "
                  + holder.text()
                  + " on "
                  + card.segment()
                  + "; use a unique address");
        }
      }
    }
  }
}
