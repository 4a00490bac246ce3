package pivm.engine.procedures.maintenance;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.GuestGroups;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;

/**
 * The estimated time needed to empty a node or return it to service.
 *
 * @param basis what the estimate is based on, as a sentence without a full stop; empty if it
 *     assumes nothing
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
    List<GuestMove> moving = guests.fates().stream().filter(GuestMove::moves).toList();
    List<GuestMove> switched = guests.of(Evacuation.MoveMethod.SHUT_DOWN);
    int all = moving.size() + switched.size();
    if (all == 0) {
      return NONE;
    }
    Map<Integer, Long> moves = measured(proxmox, guests.node(), moving, "qmigrate", "vzmigrate");
    Map<Integer, Long> switches =
        measured(proxmox, guests.node(), switched, "qm" + verb, "vz" + verb);
    ToLongFunction<GuestMove> each = move -> moves.getOrDefault(move.guest().vmid(), SECONDS_EACH);
    // Migrations share the network.
    long copying =
        moving.stream()
                .filter(move -> !moves.containsKey(move.guest().vmid()))
                .mapToLong(GuestMove::copied)
                .sum()
            / SPEED;
    long together = Math.ceilDiv(moving.stream().mapToLong(each).sum(), parallel);
    long longest =
        moving.stream()
            .mapToLong(move ->
                moving.stream()
                    .filter(other ->
                        other.guest().vmid() == move.guest().vmid()
                            || takeTurns(move, other, groups))
                    .mapToLong(each)
                    .sum())
            .max()
            .orElse(0);
    long switching =
        switched.stream()
            .mapToLong(move -> switches.getOrDefault(move.guest().vmid(), SECONDS_EACH))
            .sum();
    int known = moves.size() + switches.size();
    return new DrainEstimate(
        Duration.ofSeconds(copying + Math.max(together, longest) + switching),
        known == 0
            ? "The estimate assumes a 1 Gbit/s network"
            : known == all ? "" : "The time is " + TaskTimes.basis(known, all));
  }

  private static boolean takeTurns(GuestMove one, GuestMove other, GuestGroups groups) {
    return one.restarts()
        && other.restarts()
        && groups.together(one.guest().vmid(), other.guest().vmid());
  }

  private static Map<Integer, Long> measured(
      Proxmox proxmox, String node, List<GuestMove> moves, String ofVm, String ofContainer) {
    var seconds =
        new HashMap<>(
            TaskTimes.read(
                proxmox,
                moves.stream()
                    .map(move ->
                        new TaskTimes.Source(
                            node, move.guest().type() == GuestType.QEMU ? ofVm : ofContainer))));
    seconds.keySet().retainAll(moves.stream().map(move -> move.guest().vmid()).toList());
    return seconds;
  }
}
