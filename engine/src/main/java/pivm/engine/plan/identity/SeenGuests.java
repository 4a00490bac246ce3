package pivm.engine.plan.identity;

import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
import pivm.proxmox.config.WordList;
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
    Set<String> known = words(read(), cluster);
    List<String> added =
        wanted(declared)
            .filter(guest -> seen.guest(guest.vmid()) != null)
            .map(SeenGuests::word)
            .filter(word -> !known.contains(word))
            .toList();
    try {
      if (!added.isEmpty()) {
        installation.change(
            document(),
            before -> {
              var all = new TreeMap<>(RecordCodec.COMMON.map(String.class, before));
              Set<String> guests = new TreeSet<>(words(before.asObject(), cluster));
              guests.addAll(added);
              all.put(cluster, String.join(" ", guests));
              return RecordCodec.COMMON.json(all);
            });
      }
    } catch (UncheckedIOException unwritable) {
      // A plan also works with a read-only state folder.
    }
  }

  private static Set<String> words(Json.Obj known, String cluster) {
    return new HashSet<>(WordList.split(known.text(cluster, "")));
  }

  private Json.Obj read() {
    return installation.read(document()).asObject();
  }

  /**
   * Returns the earlier clusters that had a declared guest which this one has never had. A cluster
   * that only has a new certificate authority lacks none.
   */
  List<String> replacedBy(String cluster, Supplier<DesiredState> declared, Observer observer) {
    Json.Obj known = read();
    if (Set.of(cluster).containsAll(known.members().keySet())) {
      return List.of();
    }
    Set<Integer> present =
        observer.listed().stream().map(ObservedGuest::vmid).collect(Collectors.toSet());
    Set<String> own = words(known, cluster);
    Set<String> missing =
        wanted(declared.get())
            .filter(guest -> !present.contains(guest.vmid()))
            .map(SeenGuests::word)
            .filter(word -> !own.contains(word))
            .collect(Collectors.toSet());
    return known.members().keySet().stream()
        .filter(former -> !Collections.disjoint(words(known, former), missing))
        .toList();
  }
}
