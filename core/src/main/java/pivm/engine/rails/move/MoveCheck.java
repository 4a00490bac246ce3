package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.engine.rails.space.SpaceShortage;

/**
 * The answer to whether a guest can be migrated to a node, and can run there.
 *
 * @param obstacles the reasons why the migration would fail, be undone by HA, or leave a guest that
 *     can't start
 * @param doubts what PIVM could not find out, and risks that don't rule the migration out
 * @param ownSnapshots the safety and scheduled snapshots of the guest that must be removed first
 * @param partners the guests that HA moves with it, because a rule keeps them together
 */
public record MoveCheck(
    List<MigrationObstacle> obstacles,
    List<String> doubts,
    List<String> ownSnapshots,
    List<ObservedGuest> partners) {

  public MoveCheck {
    obstacles = obstacles.stream().distinct().toList();
    doubts = doubts.stream().distinct().toList();
    ownSnapshots = List.copyOf(ownSnapshots);
    partners = List.copyOf(partners);
  }

  /** Checks a guest as it is now. {@link MoveChecker} also checks other situations. */
  public static MoveCheck of(Inventory inventory, ObservedGuest guest, String target) {
    return new MoveChecker(inventory).check(guest, target);
  }

  public boolean possible() {
    return obstacles.isEmpty();
  }

  /** Returns all obstacles with their remedies; empty if there are none. */
  public String reasons() {
    return obstacles.stream()
        .map(MigrationObstacle::sentence)
        .collect(Collectors.joining(". Also, "));
  }

  /** Adds what the target's storages lack. */
  MoveCheck and(List<SpaceShortage> shortages) {
    var found = new MoveFindings(new ArrayList<>(obstacles), new ArrayList<>(doubts));
    for (SpaceShortage one : shortages) {
      if (one.blocks()) {
        found.obstacle("", "it " + one.finding(), one.remedy("node"));
      } else {
        found.doubt("it " + one.warning());
      }
    }
    return new MoveCheck(found.obstacles(), found.doubts(), ownSnapshots, partners);
  }
}
