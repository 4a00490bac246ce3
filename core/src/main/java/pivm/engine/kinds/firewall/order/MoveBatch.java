package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.firewall.order.Move.Phase;
import pivm.engine.model.firewall.FirewallScope;

/** The moves of one step, and the steps that it waits for. */
final class MoveBatch {
  final FirewallScope owner;
  final List<Move> moves = new ArrayList<>();
  final Set<MoveBatch> after = new HashSet<>();

  /** True if a later step relies on the nodes having put it into effect. */
  boolean awaited;

  /** True if a step waits for it, so that it can't take later moves. */
  private boolean closed;

  private MoveBatch(FirewallScope owner) {
    this.owner = owner;
  }

  boolean has(Phase phase) {
    return moves.stream().anyMatch(move -> move.phase() == phase);
  }

  /**
   * Groups moves into as few steps as their order allows, and returns each after those that it
   * waits for. Moves only keep their order if they affect the same owner; the cluster, nodes and
   * vnets count as one.
   */
  static List<MoveBatch> of(List<Move> moves) {
    SequencedSet<MoveBatch> all = new LinkedHashSet<>();
    var lastOwn = new HashMap<FirewallScope, MoveBatch>();
    var lastAffecting = new HashMap<FirewallScope, MoveBatch>();
    var lastChanging = new HashMap<FirewallScope, MoveBatch>();
    for (Move move : moves) {
      Set<FirewallScope> affected = new HashSet<>(move.affected());
      affected.add(move.owner().vmid() == 0 ? FirewallScope.CLUSTER : move.owner());
      Set<MoveBatch> earlier = found(lastAffecting, affected);
      for (MoveBatch relied : found(lastChanging, move.reliesOn())) {
        relied.awaited = true;
        relied.closed = true;
        earlier.add(relied);
      }
      MoveBatch last = lastOwn.get(move.owner());
      MoveBatch batch =
          last != null && last.takes(move, earlier) ? last : new MoveBatch(move.owner());
      earlier.remove(batch);
      earlier.forEach(one -> one.closed = true);
      batch.after.addAll(earlier);
      batch.moves.add(move);
      all.addLast(batch);
      lastOwn.put(move.owner(), batch);
      affected.forEach(owner -> lastAffecting.put(owner, batch));
      if (move.phase() == Phase.CHANGE) {
        affected.forEach(owner -> lastChanging.put(owner, batch));
      }
    }
    return List.copyOf(all);
  }

  private static Set<MoveBatch> found(
      Map<FirewallScope, MoveBatch> batches, Set<FirewallScope> owners) {
    return owners.stream()
        .flatMap(owner -> Stream.ofNullable(batches.get(owner)))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * An activation stands alone, because its way back has a fixed time. Earlier moves aren't made to
   * wait for a guest.
   */
  private boolean takes(Move move, Set<MoveBatch> earlier) {
    return !closed
        && move.phase() != Phase.ACTIVATION
        && moves.getLast().phase() != Phase.ACTIVATION
        && (owner.vmid() != 0
            || earlier.stream().allMatch(one -> one.equals(this) || after.contains(one)));
  }
}
