package pivm.engine.observe;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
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
                            .noneMatch(task -> mayHold(task.upid(), vmid, lock)))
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

  private static boolean mayHold(Upid task, int vmid, String lock) {
    String type = task.type();
    return !type.matches(".*(proxy|shell)")
        && (task.id().matches(".*\\b" + vmid + "\\b.*")
            || (lock.matches("backup|snapshot.*") && type.equals("vzdump"))
            || ((INDIRECT.contains(lock) || lock.equals("disk"))
                && type.matches(".*(clone|migrat|tunnel).*")));
  }

  /** Its task may have ended since the guest was read. */
  private boolean isStillLocked(int vmid, String lock) {
    ObservedGuest now = observer.guest(vmid);
    return now != null && lock.equals(now.lock());
  }
}
