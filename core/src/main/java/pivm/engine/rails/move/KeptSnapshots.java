package pivm.engine.rails.move;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.LostSnapshot;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.rails.backup.SnapshotAbility;

/**
 * Finds the snapshots from before an update that are in the way of a move. Unlike PIVM's other
 * snapshots, they are only deleted with an approval that names them.
 *
 * @param probation how long an update needs to prove itself
 */
public record KeptSnapshots(Inventory inventory, Duration probation, Instant now) {
  /** Returns those that the moves delete, including the moves of guests that HA takes along. */
  public List<LostSnapshot> lostBy(Evacuation guests) {
    List<LostSnapshot> lost = new ArrayList<>();
    guests.checkMoves(
        inventory,
        (guest, check) -> inTheWay(guest, check).forEach(one -> lost.add(lost(guest, one))));
    return lost.stream().distinct().toList();
  }

  /** Returns those that the moves would delete if the same run updated the guests first. */
  public List<LostSnapshot> lostIfUpdated(Evacuation guests) {
    return guests.fates().stream()
        .filter(move -> move.moves() && probation.isPositive())
        .filter(move -> SnapshotAbility.of(move.guest(), inventory).possible())
        .filter(move ->
            new MovedSnapshots(move.guest(), !move.isStopped(), move.target(), inventory)
                .newOneBlocks())
        .map(move -> new LostSnapshot(move.guest().vmid(), null, move.guest().subject()))
        .toList();
  }

  /** Returns why a move would delete more than was approved; null if it wouldn't. */
  public @Nullable String unapproved(
      ObservedGuest guest, MoveCheck check, List<LostSnapshot> approved) {
    SafetyCopy latest = SafetyCopies.among(guest.snapshots()).latest();
    for (SafetyCopy kept : inTheWay(guest, check)) {
      if (approved.stream()
          .filter(one -> one.guest() == guest.vmid())
          .map(LostSnapshot::taken)
          .noneMatch(taken -> taken == null ? kept.equals(latest) : taken.equals(kept.taken()))) {
        return "the move would delete " + lost(guest, kept).words() + ", which wasn't approved";
      }
    }
    return null;
  }

  private List<SafetyCopy> inTheWay(ObservedGuest guest, MoveCheck check) {
    return SafetyCopies.among(guest.snapshots())
        .only(
            one -> check.ownSnapshots().contains(one.id()) && one.keptUntil(probation, now) != null)
        .all()
        .reversed();
  }

  private static LostSnapshot lost(ObservedGuest guest, SafetyCopy snapshot) {
    return new LostSnapshot(
        guest.vmid(),
        snapshot.taken(),
        "the snapshot %s of %s, the way back to %s"
            .formatted(snapshot.id(), guest.subject(), snapshot.moment()));
  }
}
