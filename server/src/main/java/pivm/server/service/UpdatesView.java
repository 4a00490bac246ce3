package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Updates of nodes and containers.
 *
 * @param nodesNext time of the next scheduled update of nodes; null if not known
 * @param containersNext time of the next scheduled update of containers; null if not known
 * @param containers the last result of each container, starting with those that need attention
 * @param held packages of nodes that are held back
 * @param nodesToo true if the user may update the nodes
 * @param containersToo true if the user may update the containers
 */
public record UpdatesView(
    @Nullable Instant nodesNext,
    List<Node> nodes,
    @Nullable Instant containersNext,
    List<Result> containers,
    List<String> held,
    boolean nodesToo,
    boolean containersToo) {

  /**
   * A node with its updates.
   *
   * @param known true if Proxmox lists the available updates
   * @param kernel true if they include a new kernel, which needs a restart
   * @param last the result of its last update; may be empty
   * @param at null if PIVM has never updated it
   */
  public record Node(
      String name,
      boolean known,
      List<String> packages,
      boolean kernel,
      String last,
      @Nullable Instant at) {}

  /** The result of a container's last update. */
  public record Result(int vmid, String name, String node, boolean good, String what, Instant at) {}
}
