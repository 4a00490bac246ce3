package pivm.engine.observe;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.rails.backup.WayBack;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;

/** Finds locks that no task will remove, so that it is useless to wait for them. */
public record StaleLocks(Proxmox proxmox, Observer observer) {

  /** A task may hold these locks from another node, or under another guest's VMID. */
  private static final Set<String> INDIRECT = Set.of("create", "clone", "migrate");

  /** Returns those of the guests whose locks are known to be stale. Only locks cause calls. */
  public Set<Integer> among(Collection<Integer> vmids, Inventory inventory) {
    var tasks = new HashMap<String, List<TaskEntry>>();
    var stale = new HashSet<Integer>();
    for (int vmid : Set.copyOf(vmids)) {
      ObservedGuest guest = inventory.guest(vmid);
      String lock = guest == null ? null : guest.lock();
      // A hibernated VM is meant to be locked, and pct fstrim runs without a task.
      if (guest == null || lock == null || lock.matches("suspended|fstrim")) {
        continue;
      }
      Set<String> nodes =
          INDIRECT.contains(lock) ? inventory.nodes().keySet() : Set.of(guest.node());
      try {
        // Without Sys.Audit, Proxmox only lists the user's own tasks.
        if (nodes.stream()
                .allMatch(node ->
                    inventory.online(node)
                        && inventory.rights().has("/nodes/" + node, "Sys.Audit")
                        && tasks.computeIfAbsent(node, this::running).stream()
                            .noneMatch(task -> mayHold(task.upid(), guest, lock)))
            && isStillLocked(vmid, lock)) {
          stale.add(vmid);
        }
      } catch (ProxmoxException unread) {
        // The lock may be in use, so a run waits for it.
      }
    }
    return stale;
  }

  private List<TaskEntry> running(String node) {
    return TaskQuery.active(node).limit(1000).read(proxmox);
  }

  private static boolean mayHold(Upid task, ObservedGuest guest, String lock) {
    String type = task.type();
    return !type.matches(".*(proxy|shell)")
        && (task.id().matches(".*\\b" + guest.vmid() + "\\b.*")
            || (type.equals("vzdump") && task.id().isEmpty() && mayBeOfBackup(lock, guest))
            || ((INDIRECT.contains(lock) || lock.equals("disk"))
                && type.matches(".*(clone|migrat|tunnel).*")));
  }

  /** A backup only takes a snapshot of a container, and that is listed while it has the lock. */
  private static boolean mayBeOfBackup(String lock, ObservedGuest guest) {
    List<Snapshot> all = guest.snapshots();
    return lock.equals("backup")
        || (lock.startsWith("snapshot")
            && guest.type() == GuestType.LXC
            && (all == null || all.stream().anyMatch(one -> WayBack.isOfBackup(one, guest))));
  }

  /** Its task may have ended since the guest was read. */
  private boolean isStillLocked(int vmid, String lock) {
    ObservedGuest now = observer.guest(vmid);
    return now != null && lock.equals(now.lock());
  }
}
