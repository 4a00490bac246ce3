package pivm.engine.run.workers.image;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.image.ImageObservation;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.observe.Observer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Finds the files that a cluster's guests refer to in their current configuration, their pending
 * changes or their snapshots. If the same file is visible on several storages, it counts as used on
 * each of them.
 */
final class GuestUses {
  private static final List<String> PLACE =
      List.of("path", "server", "export", "share", "subdir", "monhost", "fs-name");

  private GuestUses() {}

  static ImageObservation.Uses read(Proxmox proxmox, Observer observer, Inventory inventory) {
    VolumeUses read = observer.withUses(inventory).uses();
    if (read == null) {
      throw new IllegalStateException("the files that guests use were not read");
    }
    Map<String, Set<String>> same = sameFiles(proxmox);
    List<ImageObservation.Uses.Used> used = new ArrayList<>();
    for (VolumeUses.Use use : read.uses()) {
      int colon = use.volume().indexOf(':');
      String storage = colon < 0 ? "" : use.volume().substring(0, colon);
      for (String name : same.getOrDefault(storage, Set.of(storage))) {
        String volume = colon < 0 ? use.volume() : name + use.volume().substring(colon);
        used.add(new ImageObservation.Uses.Used(use.guest(), use.node(), volume));
      }
    }
    var unread = new TreeMap<String, String>();
    read.unread().forEach(one -> unread.put(one.subject(), one.reason()));
    return new ImageObservation.Uses(used, unread);
  }

  /** Groups storages that point to the same directory or export. */
  private static Map<String, Set<String>> sameFiles(Proxmox proxmox) {
    Map<List<String>, Set<String>> byPlace = new HashMap<>();
    for (Json.Obj storage : proxmox.call(ApiCall.get("/storage")).objects()) {
      // The storage "local" has no path if storage.cfg doesn't set one.
      List<String> place = new ArrayList<>();
      boolean mounted = storage.has("server") || storage.has("monhost");
      for (String key : PLACE) {
        place.add(
            mounted && key.equals("path")
                ? ""
                : Objects.requireNonNullElse(storage.text(key), "").replaceAll("/+$", ""));
      }
      String id = storage.text("storage", "");
      if (place.stream().allMatch(String::isEmpty)) {
        place.add(id);
      }
      byPlace.computeIfAbsent(place, _ -> new TreeSet<>()).add(id);
    }
    Map<String, Set<String>> same = new HashMap<>();
    byPlace.values().forEach(all -> all.forEach(id -> same.put(id, all)));
    return same;
  }
}
