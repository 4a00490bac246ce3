package pivm.engine.answers;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.StoredChanges;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.ConfigReading;
import pivm.engine.observe.LoadReader;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/**
 * Asks about one guest. Each part takes further calls, so only the named ones are read.
 *
 * @param seen has the guest's configuration, unless the guest is read {@linkplain Part#AGAIN again}
 */
public record GuestQuery(int vmid, Inventory seen, Set<Part> parts) implements Query<GuestDetails> {
  public enum Part {
    /** Its configuration and power state as they are now. */
    AGAIN,
    RAW_LINES,
    ADDRESSES,
    LOAD,
    WEEK,
    TROUBLES,
    SNAPSHOTS,
    /** On all nodes, since a moved guest leaves them behind. It takes a call for each. */
    BACKUPS
  }

  public GuestQuery(int vmid, Inventory seen, Part... parts) {
    this(vmid, seen, Set.of(parts));
  }

  /**
   * @throws PivmException if there is no such guest
   */
  @Override
  public GuestDetails answer(ClusterSession cluster, Visibility viewer) {
    Observer observer = cluster.connection().observer();
    Proxmox proxmox = cluster.connection().proxmox();
    ObservedGuest guest = viewer.seesGuest(vmid) ? seen.guest(vmid) : null;
    boolean online = guest != null && seen.online(guest.node());
    guest =
        NamedGuest.existing(
            online && has(Part.AGAIN) ? observer.guest(vmid) : guest,
            vmid,
            cluster.connection().place());
    if (has(Part.SNAPSHOTS)) {
      var needs = PlanningNeeds.snapshotsOf(new TreeSet<>(Set.of(vmid)));
      List<Snapshot> snapshots = NamedGuest.in(observer.details(seen, needs), vmid).snapshots();
      guest = snapshots == null ? guest : guest.withSnapshots(snapshots);
    }

    GuestConfig config = guest.config();
    var loads = new LoadReader(proxmox);
    return new GuestDetails(
            guest,
            config == null ? List.of() : StoredChanges.of(guest.type(), vmid, seen).lacked(config),
            has(Part.RAW_LINES) ? rawLines(proxmox, guest) : null,
            has(Part.ADDRESSES)
                ? new AddressReader(proxmox).read(List.of(guest)).getOrDefault(vmid, List.of())
                : List.of(),
            has(Part.LOAD) ? load(loads, guest) : GuestDetails.NO_LOAD,
            has(Part.WEEK) && guest.running() ? loads.week(guest) : null,
            has(Part.TROUBLES)
                ? HealthQuery.reader(cluster)
                    .of(guest, seen, cluster.declared().ifValid(ResourceKinds.GUESTS))
                : List.of(),
            has(Part.BACKUPS)
                ? new BackupList.Of(vmid, seen).answer(cluster, viewer)
                : BackupList.UNREAD)
        .seenBy(viewer);
  }

  private GuestLoad load(LoadReader loads, ObservedGuest guest) {
    if (seen.online(guest.node())) {
      return loads.guest(guest);
    }
    var offline = new UnreadPart("load of " + guest.subject(), guest.node() + " is offline");
    return new GuestLoad(null, guest.maxMemory(), List.of(), null, List.of(offline));
  }

  private static @Nullable List<String> rawLines(Proxmox proxmox, ObservedGuest guest) {
    try {
      return ConfigReading.rawLines(proxmox, guest);
    } catch (ProxmoxException unread) {
      return null;
    }
  }

  private boolean has(Part part) {
    return parts.contains(part);
  }
}
