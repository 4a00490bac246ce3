package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.UpdateStatus.LastUpdate;
import pivm.engine.report.UpdateStatus.NodeUpdates;
import pivm.engine.report.UpdateStatus.WaitingUpdates;

/**
 * Updates of nodes and containers.
 *
 * @param nodesNext time of the next scheduled update of nodes; null if not known
 * @param containersNext time of the next scheduled update of containers; null if not known
 * @param guests the last result of each guest, starting with those that need attention
 * @param waiting null while the guests are being asked
 * @param held packages of nodes that are held back
 * @param nodesToo true if the user may update the nodes
 * @param containersToo true if the user may update the containers
 * @param obstacle why nobody can start an update here; may be empty
 */
public record UpdatesView(
    @Nullable Instant nodesNext,
    List<NodeUpdates> nodes,
    @Nullable Instant containersNext,
    List<LastUpdate> guests,
    @Nullable List<WaitingUpdates> waiting,
    List<String> held,
    boolean nodesToo,
    boolean containersToo,
    String obstacle) {}
