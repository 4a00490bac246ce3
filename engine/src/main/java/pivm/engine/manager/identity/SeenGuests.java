package pivm.engine.manager.identity;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.observe.Observer;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Remembers which declared guests each cluster at one address had. That protects repositories
 * without an {@link IdentityFile}, as long as their manager survives.
 */
record SeenGuests(Store installation, String address) {
  private String document() {
    return "addresses/" + TextDigest.of(address, 8);
  }

  private static String word(DesiredGuest guest) {
    return guest.vmid() + ":" + guest.hostname();
  }

  private static Stream<DesiredGuest> wanted(DesiredState declared) {
    return declared.guests().stream().filter(guest -> guest.power() != DesiredGuest.Power.ABSENT);
  }

  void note(String cluster, DesiredState declared, Inventory seen) {
    String guests =
        wanted(declared)
            .filter(guest -> seen.guest(guest.vmid()) != null)
            .map(SeenGuests::word)
            .collect(Collectors.joining(" "));
    try {
      if (!guests.isEmpty() && !guests.equals(read().text(cluster))) {
        installation.change(
            document(),
            before -> {
              var all = new TreeMap<>(RecordCodec.COMMON.map(String.class, before));
              all.put(cluster, guests);
              return RecordCodec.COMMON.json(all);
            });
      }
    } catch (UncheckedIOException unwritable) {
      // A plan also works with a read-only state folder.
    }
  }

  private Json.Obj read() {
    return installation.read(document()).asObject();
  }

  /**
   * Returns the earlier clusters that had a declared guest which this one lacks. A cluster that
   * only has a new certificate authority lacks none.
   */
  List<String> replacedBy(String cluster, Supplier<DesiredState> declared, Observer observer) {
    Json.Obj known = read();
    if (known.members().isEmpty() || known.has(cluster)) {
      return List.of();
    }
    Set<Integer> present =
        observer.listed().stream().map(ObservedGuest::vmid).collect(Collectors.toSet());
    Set<String> missing =
        wanted(declared.get())
            .filter(guest -> !present.contains(guest.vmid()))
            .map(SeenGuests::word)
            .collect(Collectors.toSet());
    return known.members().keySet().stream()
        .filter(former -> Stream.of(known.text(former, "").split(" ")).anyMatch(missing::contains))
        .toList();
  }
}
