package pivm.engine.model.outage;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;

/**
 * The facts about a cluster that determine on which nodes its guests can start.
 *
 * @param inventory an inventory with the guests' configurations and the nodes' bridges
 * @param ha null if the state of the HA manager could not be read
 * @param replicas the time of each guest's last replication to each node, by VMID; null if not read
 * @param images the ISO images of each storage on each node, by {@link #place}; missing if not read
 * @param mappings the nodes that have a mapped device or directory, by kind and name ({@code
 *     pci/gpu}); missing if not read
 * @param servers the VMID of the guest that serves a storage, by storage
 */
public record OutageFacts(
    Inventory inventory,
    ClusterVotes votes,
    @Nullable HaManager ha,
    @Nullable Map<Integer, Map<String, Instant>> replicas,
    Map<String, Set<String>> images,
    Map<String, Set<String>> mappings,
    Map<String, Integer> servers,
    List<UnreadPart> unread) {

  /**
   * The state of the HA manager.
   *
   * @param master the node on which it runs; null if there is none
   * @param byCount true for the scheduler {@code basic}, which counts guests; the others weigh CPU
   *     and memory
   * @param disarmed true if HA is disarmed and doesn't recover any guests
   * @param maintenance nodes in maintenance mode, on which HA places no guests
   * @param failed service IDs in the state {@code error}, which it leaves alone
   * @param droppedRules rules that it ignores because they contradict each other
   */
  public record HaManager(
      @Nullable String master,
      boolean byCount,
      boolean disarmed,
      Set<String> maintenance,
      Set<String> failed,
      Set<String> droppedRules) {
    public static final HaManager IDLE =
        new HaManager(null, true, false, Set.of(), Set.of(), Set.of());
  }

  /** Returns the key under which {@link #images} lists the given storage and node. */
  public static String place(String storage, String node) {
    return storage + "@" + node;
  }
}
