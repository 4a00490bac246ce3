package pivm.engine.procedures.guestupdate;

import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.proxmox.config.GuestConfig;

/** Assigns a guest's upgrade to a lane (a concurrency limit) based on the guest's storage. */
final class PatchLanes {
  /** Limits parallel upgrades per storage. A local storage has a separate limit on each node. */
  static SortedSet<String> of(ObservedGuest guest, Inventory inventory, int parallel) {
    String root = rootVolume(guest);
    int colon = root == null ? -1 : root.indexOf(':');
    if (root == null || colon < 0) {
      return new TreeSet<>();
    }
    String id = root.substring(0, colon);
    Storage storage = inventory.storage(id);
    boolean shared = storage != null && storage.shared();
    String where = shared ? id : id + "@" + guest.node();
    return new TreeSet<>(List.of("patch:" + where + "#" + parallel));
  }

  /** A VM's operating system is assumed to be on its first disk. */
  private static @Nullable String rootVolume(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return Stream.of("rootfs", "scsi0", "virtio0", "sata0", "ide0")
        .map(key -> config == null ? null : config.value(key))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private PatchLanes() {}
}
