package pivm.engine.rails.consequence;

import java.util.List;
import java.util.Objects;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.GuestMemory;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Topic;
import pivm.engine.text.SpelledNumbers;

/** Finds the sizes that Proxmox accepts, although they can't work: usually a slip of the unit. */
final class SizeChanges {
  private SizeChanges() {}

  static void compare(GuestComparison guest) {
    ObservedGuest was = guest.was();
    if (was != null && was.running() && guest.will().running()) {
      memory(guest, was);
    }
    if (was == null || !Objects.equals(was.config(), guest.will().config())) {
      List<GuestDisk> before = was == null ? List.of() : GuestDisk.of(was);
      GuestDisk.of(guest.will()).forEach(disk -> disk(guest, before, disk));
    }
  }

  private static void memory(GuestComparison guest, ObservedGuest was) {
    Long old = GuestMemory.next(was);
    Long limit = GuestMemory.next(guest.will());
    if (old != null && limit != null && limit < old && limit < was.usedMemory()) {
      guest.worse(
          Topic.MEMORY,
          "it uses %s of memory and gets only %s"
              .formatted(SpelledNumbers.size(was.usedMemory()), SpelledNumbers.size(limit)),
          Approval.of("give it less memory than it uses", "give {} less memory than it uses")
              .about("starved", limit));
    }
  }

  private static void disk(GuestComparison guest, List<GuestDisk> before, GuestDisk disk) {
    Long size = disk.size();
    Storage storage = guest.after().inventory().storageOf(disk);
    Storage.Use use = storage == null ? null : storage.use().get(guest.will().node());
    Long total = use == null || !use.active() ? null : use.total();
    if (size == null
        || total == null
        || total == 0
        || size <= total
        || before.stream()
            .filter(old -> old.key().equals(disk.key()) || old.volume().equals(disk.volume()))
            .anyMatch(old -> Objects.requireNonNullElse(old.size(), 0L) >= size)) {
      return;
    }
    guest.worse(
        Topic.DISK_SIZE,
        "%s gets %s on %s, which only holds %s"
            .formatted(
                disk.key(), SpelledNumbers.size(size), disk.storage(), SpelledNumbers.size(total)),
        Approval.of(
                "make " + disk.key() + " larger than its storage, for good",
                "make " + disk.key() + " of {} larger than its storage, for good")
            .about("oversized", disk.key(), size));
  }
}
