package pivm.engine.rails.backup;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.ReviewRequest;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds storages that are served by a guest of the same cluster, such as a Proxmox Backup Server or
 * a file server in a VM. If such a guest were backed up to the storage that it serves, destroying
 * the guest would destroy the backup too.
 *
 * @param addresses the guest's current addresses, as far as known, and known host names
 */
public record ServedStorages(Inventory inventory, Set<String> addresses) {
  private static final Pattern CARD = Pattern.compile("(?:net|ipconfig)\\d+");
  private static final Pattern STATIC = Pattern.compile("(?:^|,)ip6?=([^,/]+)");

  public ServedStorages {
    addresses = Set.copyOf(addresses);
  }

  /** Uses only the addresses in the guest's configuration. */
  public static ServedStorages of(Inventory inventory) {
    return new ServedStorages(inventory, Set.of());
  }

  static ServedStorages of(ObservedGuest guest, ReviewRequest request) {
    Preflight preflight = request.preflights().get(guest.vmid());
    var names = new HashSet<String>();
    if (preflight != null) {
      names.addAll(preflight.duty().servers());
      if (preflight.addresses() instanceof Preflight.Reading.Known(var known)) {
        names.addAll(known);
      }
    }
    return new ServedStorages(request.inventory(), names);
  }

  /** True if the guest serves the storage, judging by names and addresses. */
  public boolean isBy(ObservedGuest guest, Storage storage) {
    String server = storage.server();
    if (server == null) {
      return false;
    }
    String name = guest.name().toLowerCase(Locale.ROOT);
    String host = server.toLowerCase(Locale.ROOT);
    return (!name.isEmpty() && List.of(host, host.replaceFirst("\\..*", "")).contains(name))
        || addresses.contains(host)
        || configured(guest).contains(host);
  }

  private static Set<String> configured(ObservedGuest guest) {
    var all = new HashSet<String>();
    GuestConfig config = guest.config();
    if (config != null) {
      config
          .values()
          .forEach((key, value) -> {
            Matcher address = STATIC.matcher(value);
            while (CARD.matcher(key).matches() && address.find()) {
              all.add(address.group(1).toLowerCase(Locale.ROOT));
            }
          });
    }
    return all;
  }
}
