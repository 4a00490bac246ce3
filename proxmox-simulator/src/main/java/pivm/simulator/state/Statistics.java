package pivm.simulator.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Kind;

/**
 * The latest statistics of all guests. pvestatd updates them every ten seconds (pve-manager
 * PVE/Service/pvestatd.pm); until the next update, all nodes show the values that were last
 * recorded for each VMID, for up to five minutes (pve-cluster src/pmxcfs/status.c). Therefore a
 * guest that has just stopped is still listed as running, and so is a new guest with the same VMID.
 */
public final class Statistics {
  private static final Duration EVERY = Duration.ofSeconds(10);
  private static final long RETENTION_MILLIS = 300_000;

  private final Cluster cluster;
  private final Map<Integer, Report> reports = new HashMap<>();

  /**
   * The recorded state of a guest.
   *
   * @param atMillis time of the record
   * @param startedMillis start time of the guest's process; negative if it wasn't running
   * @param maxMemory configured memory in bytes
   * @param cpus the displayed number of CPUs
   */
  public record Report(
      long atMillis,
      String name,
      long startedMillis,
      boolean paused,
      boolean template,
      long maxMemory,
      long cpus) {
    public boolean isRunning() {
      return startedMillis >= 0;
    }

    /** In seconds. */
    public long uptime() {
      return isRunning() ? (atMillis - startedMillis) / 1000 : 0;
    }

    /** The power state in Proxmox's terms. */
    public String status() {
      return !isRunning() ? "stopped" : paused ? "paused" : "running";
    }
  }

  Statistics(Cluster cluster) {
    this.cluster = cluster;
    cluster.time().every(EVERY, this::update);
  }

  /**
   * Returns the last record for a VMID, even if the VMID now belongs to another guest; null if
   * there is none.
   */
  public @Nullable Report of(int vmid) {
    return reports.get(vmid);
  }

  /** Updates the statistics of all online nodes. */
  public void update() {
    long now = cluster.time().millis();
    reports.values().removeIf(report -> now - report.atMillis() >= RETENTION_MILLIS);
    for (Guest guest : cluster.guests()) {
      Node node = cluster.findNode(guest.node());
      if (node != null && node.isOnline()) {
        reports.put(guest.vmid(), report(guest, node, now));
        Workload workload = guest.workload();
        if (workload != null) {
          workload.noteLimit(now / 1000, guest.memory());
        }
      }
    }
  }

  private static Report report(Guest guest, Node node, long now) {
    return new Report(
        now,
        guest.name(),
        guest.processMillis(),
        guest.isPaused() && guest.kind() == Kind.QEMU,
        guest.isTemplate(),
        guest.memory(),
        guest.cpus(node.cpus()));
  }
}
