package pivm.engine.kinds.nodeupdate;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.Fate;
import pivm.engine.rails.move.GuestGroups;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;

/**
 * The estimated time needed to empty a node or return it to service.
 *
 * @param basis what the estimate is based on, as a sentence without a full stop; empty if no guest
 *     is affected
 */
public record DrainEstimate(Duration takes, String basis) {
  static final DrainEstimate NONE = new DrainEstimate(Duration.ZERO, "");

  /**
   * The assumed speed of copying between nodes, in bytes per second. This corresponds to a 1 Gbit/s
   * network.
   */
  private static final long SPEED = 110L << 20;

  /** The assumed time to stop or start a guest, or to set up and finish a migration. */
  private static final long SECONDS_EACH = 15;

  /**
   * Estimates the time from the node's task list, which records each guest's last migration away
   * from the node.
   *
   * @param verb the action for guests that don't move: {@code shutdown} or {@code start}
   * @param parallel the number of guests that move at the same time
   */
  static DrainEstimate of(
      Proxmox proxmox, Evacuation guests, GuestGroups groups, String verb, int parallel) {
    List<Fate> moving = guests.fates().stream().filter(Fate::moves).toList();
    List<Fate> switched = guests.of(Evacuation.Way.SHUT_DOWN);
    int all = moving.size() + switched.size();
    if (all == 0) {
      return NONE;
    }
    Map<Integer, Long> moves = measured(proxmox, guests.node(), moving, "qmigrate", "vzmigrate");
    Map<Integer, Long> switches =
        measured(proxmox, guests.node(), switched, "qm" + verb, "vz" + verb);
    ToLongFunction<Fate> each = fate -> moves.getOrDefault(fate.guest().vmid(), SECONDS_EACH);
    // Migrations share the network.
    long copying =
        moving.stream()
                .filter(fate -> !moves.containsKey(fate.guest().vmid()))
                .mapToLong(Fate::copied)
                .sum()
            / SPEED;
    long together = Math.ceilDiv(moving.stream().mapToLong(each).sum(), parallel);
    long longest =
        moving.stream()
            .mapToLong(fate ->
                moving.stream()
                    .filter(other ->
                        other.guest().vmid() == fate.guest().vmid()
                            || takeTurns(fate, other, groups))
                    .mapToLong(each)
                    .sum())
            .max()
            .orElse(0);
    long switching =
        switched.stream()
            .mapToLong(fate -> switches.getOrDefault(fate.guest().vmid(), SECONDS_EACH))
            .sum();
    int known = moves.size() + switches.size();
    return new DrainEstimate(
        Duration.ofSeconds(copying + Math.max(together, longest) + switching),
        known == 0
            ? "The estimate assumes a 1 Gbit/s network"
            : "The time is " + TaskTimes.basis(known, all));
  }

  private static boolean takeTurns(Fate one, Fate other, GuestGroups groups) {
    return one.restarts()
        && other.restarts()
        && groups.together(one.guest().vmid(), other.guest().vmid());
  }

  private static Map<Integer, Long> measured(
      Proxmox proxmox, String node, List<Fate> fates, String ofVm, String ofContainer) {
    var seconds =
        new HashMap<>(
            TaskTimes.read(
                proxmox,
                fates.stream()
                    .map(fate ->
                        new TaskTimes.Source(
                            node, fate.guest().type() == GuestType.QEMU ? ofVm : ofContainer))));
    seconds.keySet().retainAll(fates.stream().map(fate -> fate.guest().vmid()).toList());
    return seconds;
  }
}
