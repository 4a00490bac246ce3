package pivm.engine.plan.observed;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.memory.Run;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.OwnWrite;
import pivm.engine.memory.observed.SightingComparison;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.observe.IdentityReader;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.files.ClusterFilesystem;

/** Reads the journals, and asks Proxmox, only when a comparison needs it. */
public final class ReadEvidence implements SightingComparison.Evidence {
  private final Proxmox proxmox;
  private final @Nullable ClusterFilesystem files;
  private final Store store;
  private final Inventory seen;
  private final Map<String, AccessRights> rights = new HashMap<>();
  private final List<OwnWrite> writes = new ArrayList<>();
  private Instant writesSince = Instant.MAX;
  private @Nullable IdentityReader identities;

  public ReadEvidence(ClusterConnection connection, Store store, Inventory seen) {
    this.proxmox = connection.proxmox();
    this.files = connection.observer().files();
    this.store = store;
    this.seen = seen;
  }

  @Override
  public List<OwnWrite> writes(Instant since) {
    if (since.isBefore(writesSince)) {
      writesSince = since;
      writes.clear();
      for (Run run : new History(store).activeSince(since.minus(OwnWrite.AFTERMATH))) {
        writes.addAll(0, OwnWrite.of(run, run.ended() == null && store.holder() != null));
      }
      writes.removeIf(write -> write.until().isBefore(since));
      writes.sort(Comparator.comparing(OwnWrite::until));
    }
    return writes;
  }

  @Override
  public GuestTasks tasks(int vmid, Instant since) {
    identities =
        identities == null ? new IdentityReader(proxmox, seen, Readings.now()) : identities;
    return identities.tasks(vmid, since);
  }

  /** Proxmox omits a path with NoAccess from a user's permissions, so it seems to inherit them. */
  @Override
  public boolean wouldShow(ObjectKey object, Map<String, String> values) {
    // A guest that migrates while the nodes' folders are listed may be in none of them.
    if (files != null && object.isGuest() && files.guestFile(object.vmid()) != null) {
      return false;
    }
    RequiredPrivileges needed = object.toSee(values);
    return seen.rights().everything()
        || (needed.holds(seen.rights())
            && needed.holds(rights.computeIfAbsent(needed.paths().getFirst(), this::on)));
  }

  private AccessRights on(String path) {
    Set<String> held = Reading.attempt(() -> Permissions.on(proxmox, path)).orElse(Set.of());
    return new AccessRights(false, new TreeMap<>(Map.of(path, new TreeSet<>(held))));
  }
}
