package pivm.engine.plan.books;

import java.io.UncheckedIOException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.NodeClock;
import pivm.engine.store.NodeStore;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * The time zone of the maintenance window and the schedules. It is the nodes', as for Proxmox's own
 * jobs, so that a laptop abroad and a container in UTC mean the same hour. Thread-safe.
 */
public final class ClusterZone {
  private static final String DOCUMENT = "time-zone";

  private final @Nullable Proxmox proxmox;
  private final Store store;
  private @Nullable ZoneId zone;

  /**
   * @param proxmox null if the cluster can't be asked
   */
  ClusterZone(@Nullable Proxmox proxmox, Store store) {
    this.proxmox = proxmox;
    this.store = store;
  }

  /** Returns the zone without asking the cluster; null if it has never been read. */
  public static @Nullable ZoneId known(Store store) {
    if (store.plain() instanceof NodeStore) {
      return ZoneId.systemDefault();
    }
    String stored = store.read(DOCUMENT).asObject().text("zone");
    return stored == null ? null : ZoneId.of(stored);
  }

  /** Asks the cluster once. This machine's zone only counts if no node has ever answered. */
  synchronized ZoneId get() {
    if (zone == null) {
      ZoneId known = known(store);
      ZoneId read =
          proxmox == null || store.plain() instanceof NodeStore
              ? null
              : NodeClock.zone(proxmox, "localhost");
      if (read != null && !read.equals(known)) {
        remember(read);
      }
      zone = read != null ? read : known;
    }
    return zone != null ? zone : ZoneId.systemDefault();
  }

  private void remember(ZoneId read) {
    try {
      store.change(DOCUMENT, _ -> Json.object().put("zone", read.getId()).build());
    } catch (UncheckedIOException readOnly) {
      // The next command reads it again.
    }
  }
}
