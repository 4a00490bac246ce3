package pivm.assistant;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.GuestFinder;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.report.NameList;

/** Describes how full the storages are, and which guests have the largest disks on one of them. */
record StorageUsage(ToolContext context) {
  private static final int MOST_NAMED = 8;

  /**
   * @param id empty for all storages
   */
  List<String> lines(String id) {
    var connection = context.manager().connection();
    Inventory seen =
        connection
            .observer()
            .details(context.seen(), PlanningNeeds.room(context.seen().nodes().keySet()));
    var uses = new TreeMap<String, List<String>>();
    for (StoragePlace place : StoragePlace.of(seen)) {
      if (id.isEmpty() || id.equals(place.storage().id())) {
        uses.computeIfAbsent(place.storage().id(), _ -> new ArrayList<>()).add(use(place));
      }
    }
    List<String> lines = new ArrayList<>();
    uses.forEach(
        (name, all) -> lines.add(UntrustedText.name(name) + " is " + String.join("; ", all)));
    if (id.isEmpty()) {
      lines.add("With id, this also lists the largest disks on a storage.");
    } else if (!uses.isEmpty()) {
      lines.addAll(largest(id, seen));
    }
    return lines;
  }

  private static String use(StoragePlace place) {
    Double full = place.full();
    Storage.Use use = place.use();
    Long free = use == null ? null : use.available();
    return (full == null || free == null
            ? "of unknown size"
            : Math.round(full * 100) + " % full (" + SpelledNumbers.size(free) + " free)")
        + (place.storage().shared() ? "" : " on " + place.node());
  }

  private List<String> largest(String id, Inventory seen) {
    var connection = context.manager().connection();
    GuestFinder.Result result =
        new GuestFinder(connection.proxmox(), connection.observer()).find(seen, List.of(), true);
    List<String> guests =
        result.guests().stream()
            .map(guest -> Map.entry(guest, size(guest, id)))
            .filter(sized -> sized.getValue() > 0)
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .map(sized ->
                GuestListTool.named(sized.getKey())
                    + " on "
                    + sized.getKey().node()
                    + " "
                    + SpelledNumbers.size(sized.getValue()))
            .toList();
    List<String> lines = new ArrayList<>(UntrustedText.unread(result.unread(), seen));
    if (!guests.isEmpty()) {
      lines.add("Largest disks, by their nominal size: " + NameList.some(guests, MOST_NAMED));
      lines.add(
          "To free space: delete snapshots (list_guests, show snapshots), or move guests off a local storage's node. PIVM doesn't move disks between storages.");
    }
    return lines;
  }

  private static long size(ObservedGuest guest, String storage) {
    return GuestDisk.of(guest).stream()
        .filter(disk -> storage.equals(disk.storage()))
        .mapToLong(disk -> Objects.requireNonNullElse(disk.size(), 0L))
        .sum();
  }
}
