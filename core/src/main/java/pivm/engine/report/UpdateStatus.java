package pivm.engine.report;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CountedNouns;

/**
 * The updates that wait on each node, and the last updates that PIVM made.
 *
 * @param guests the last result of each container and VM, those that need attention first
 */
public record UpdateStatus(List<NodeUpdates> nodes, List<LastUpdate> guests) {

  /**
   * A node with its updates.
   *
   * @param known true if Proxmox lists the available updates
   * @param last the result of its last update; may be empty
   * @param at null if PIVM has never updated it
   */
  public record NodeUpdates(
      String name, boolean known, List<String> packages, String last, @Nullable Instant at) {

    /** True if the packages include a new kernel, which needs a restart. */
    public boolean kernel() {
      return packages.stream().anyMatch(one -> one.matches("(proxmox|pve)-kernel-\\d.*"));
    }
  }

  /** The result of a guest's last update. */
  public record LastUpdate(
      boolean container,
      int vmid,
      String name,
      String node,
      boolean good,
      String what,
      Instant at) {}

  /**
   * The updates that wait in a running guest, according to its own package lists.
   *
   * @param unknown why they can't be counted; empty if they can
   */
  public record WaitingUpdates(int vmid, String name, int packages, String unknown) {

    public String words() {
      return unknown.isEmpty()
          ? CountedNouns.of(packages, "package") + " waiting"
          : "unknown: " + unknown;
    }
  }
}
