package pivm.server.service;

import java.time.Instant;
import java.util.Comparator;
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
    @Nullable Waiting waiting,
    List<String> held,
    boolean nodesToo,
    boolean containersToo,
    String obstacle) {

  /**
   * @param behind the guests for which packages wait, starting with those that have the most
   */
  public record Waiting(List<WaitingUpdates> behind, int upToDate, int unknown) {
    public static Waiting of(List<WaitingUpdates> guests) {
      int unknown = (int) guests.stream().filter(one -> !one.unknown().isEmpty()).count();
      List<WaitingUpdates> behind =
          guests.stream()
              .filter(one -> one.packages() > 0)
              .sorted(Comparator.comparingInt(WaitingUpdates::packages).reversed())
              .toList();
      return new Waiting(behind, guests.size() - behind.size() - unknown, unknown);
    }
  }
}
