package pivm.engine.model.inventory;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.proxmox.GuestType;

/**
 * The values that running guests started with, where a run has since stored others. Proxmox shows
 * only the new ones, and doesn't list them as pending.
 *
 * @param now the nodes' time at the reading, in seconds since 1970
 * @param guests by VMID, including those that have started again
 */
public record StartValues(long now, Map<Integer, Guest> guests) {
  public static final StartValues NONE = new StartValues(0, Map.of());

  /** The time and an uptime are both whole seconds, and aren't read at the same moment. */
  private static final long BLUR = 2;

  /** A listed uptime is at most this many seconds old. */
  private static final long LAG = 120;

  /**
   * @param until the latest start that lacks the new values, by the nodes' clock
   * @param values by path, {@code net0.mtu}; empty for one that wasn't set
   */
  public record Guest(long until, SortedMap<String, String> values) {}

  public StartValues {
    guests = Map.copyOf(guests);
  }

  /** Returns the record for values that a running guest loses now. */
  public static Guest replacing(ObservedGuest guest, SortedMap<String, String> values, long now) {
    return new Guest(Math.max(now - guest.uptime() + BLUR, now - BLUR), values);
  }

  /** Returns a guest's values; none once it has stopped or started again. */
  public SortedMap<String, String> of(ObservedGuest guest) {
    Guest known = guests.get(guest.vmid());
    return known == null || hasEnded(guest, known) ? new TreeMap<>() : known.values();
  }

  private boolean hasEnded(ObservedGuest guest, Guest known) {
    return guest.running()
        ? now - guest.uptime() > known.until()
        : guest.power() == PowerState.STOPPED;
  }

  /**
   * Returns the values that a VM which seems to have started again still runs with if it was only
   * migrated live or hibernated. Its new process has the options of its disks, but cloud-init
   * hasn't run (qemu-server, src/PVE/QemuServer.pm {@code vm_start_nolock}).
   */
  public SortedMap<String, String> ifContinued(ObservedGuest guest) {
    Guest known = guests.get(guest.vmid());
    var values = new TreeMap<String, String>();
    if (known != null
        && guest.type() == GuestType.QEMU
        && guest.running()
        && hasEnded(guest, known)) {
      values.putAll(known.values());
      values.keySet().removeIf(path -> path.contains("."));
    }
    return values;
  }

  /**
   * True if a VM's tasks have a migration or a hibernation, and no start but those that end one.
   * Proxmox resumes a hibernated VM with either of two tasks (qemu-server, src/PVE/API2/Qemu.pm).
   */
  public static boolean hasOnlyContinued(List<NodeTask> tasks) {
    List<NodeTask> moves =
        tasks.stream().filter(task -> task.upid().type().equals("qmigrate")).toList();
    boolean continued = !moves.isEmpty();
    boolean hibernates = false;
    for (NodeTask task : tasks.stream().sorted(NodeTask.NEWEST_FIRST.reversed()).toList()) {
      String type = task.hasFailed() ? "" : task.upid().type();
      if (type.equals("qmsuspend")) {
        hibernates = true;
      } else if (hibernates && type.matches("qm(start|resume)")) {
        hibernates = false;
        continued = true;
      } else if (type.equals("qmreboot")
          || (type.equals("qmstart") && moves.stream().noneMatch(move -> isPartOf(task, move)))) {
        return false;
      }
    }
    return continued;
  }

  private static boolean isPartOf(NodeTask start, NodeTask move) {
    return !start.start().isBefore(move.start().minusSeconds(BLUR))
        && (move.end() == null || start.start().isBefore(move.time()));
  }

  /** True if a guest may only seem to have started again, because the cluster's list lags. */
  public boolean needsFreshUptime(ObservedGuest guest) {
    Guest known = guests.get(guest.vmid());
    return known != null
        && hasEnded(guest, known)
        && (now - guest.uptime() <= known.until() + LAG
            || (guest.running() && guest.uptime() == 0));
  }
}
