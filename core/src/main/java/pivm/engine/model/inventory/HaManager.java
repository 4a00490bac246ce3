package pivm.engine.model.inventory;

import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state of the HA manager.
 *
 * @param master the node on which it runs; null if there is none
 * @param byCount true for the scheduler {@code basic}, which counts guests; the others weigh CPU
 *     and memory
 * @param rebalances true if it moves running guests to balance the load
 * @param rebalancesOnStart true if it chooses a node for each guest that it starts
 * @param disarmed true if HA is disarmed and doesn't recover any guests
 * @param maintenance nodes in maintenance mode, on which HA places no guests
 * @param failed service IDs in the state {@code error}, which it leaves alone
 * @param droppedRules rules that it ignores because they contradict each other
 */
public record HaManager(
    @Nullable String master,
    boolean byCount,
    boolean rebalances,
    boolean rebalancesOnStart,
    boolean disarmed,
    Set<String> maintenance,
    Set<String> failed,
    Set<String> droppedRules) {

  public static final HaManager IDLE =
      new HaManager(null, true, false, false, false, Set.of(), Set.of(), Set.of());

  /** Returns the state once a node has left maintenance mode. */
  public HaManager withoutMaintenance(String node) {
    Set<String> others =
        maintenance.stream()
            .filter(one -> !one.equals(node))
            .collect(Collectors.toUnmodifiableSet());
    return new HaManager(
        master, byCount, rebalances, rebalancesOnStart, disarmed, others, failed, droppedRules);
  }
}
