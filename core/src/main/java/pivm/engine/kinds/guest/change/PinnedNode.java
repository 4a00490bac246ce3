package pivm.engine.kinds.guest.change;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.EffectRules;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.WithheldValues;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.engine.rails.move.MoveChecker;
import pivm.proxmox.config.GuestConfig;

/**
 * Determines which settings must change before a guest can be migrated to the node that its
 * manifest pins it to.
 *
 * @param running true if the guest will be running when it is migrated
 */
record PinnedNode(
    DesiredGuest desired,
    ObservedGuest observed,
    GuestConfig config,
    boolean running,
    boolean asked,
    Inventory inventory) {

  /** The node to migrate to; null if the guest stays. */
  static @Nullable String target(DesiredGuest desired, ObservedGuest observed) {
    String node = desired.node();
    return desired.pinned() && node != null && !node.equals(observed.node()) ? node : null;
  }

  /** Migrating a running container restarts it, so that must be allowed or asked about. */
  static boolean waits(DesiredGuest desired, boolean running, boolean asked) {
    return running
        && !asked
        && !EffectRules.movesLive(desired.type())
        && desired.restart() != DesiredGuest.Restart.ALLOWED;
  }

  /** Returns null if the guest stays, for now or for good. */
  @Nullable CarriedDisks migration() {
    String target = target(desired, observed);
    return target == null || waits(desired, running, asked)
        ? null
        : CarriedDisks.of(desired, config, target, running, inventory);
  }

  private List<MigrationObstacle> migrationObstacles() {
    CarriedDisks migration = migration();
    return migration == null
        ? List.of()
        : new MoveChecker(inventory)
            .check(observed.withConfig(config), migration.move())
            .obstacles();
  }

  /** The differences that must be resolved before the migration. */
  List<KeyDifference> neededBefore(List<KeyDifference> differences) {
    if (differences.isEmpty()) {
      return List.of();
    }
    Set<String> keys =
        migrationObstacles().stream()
            .map(MigrationObstacle::key)
            .collect(Collectors.toCollection(HashSet::new));
    return keys.isEmpty()
        ? List.of()
        : differences.stream().filter(one -> keys.contains(one.key()) && atOnce(one)).toList();
  }

  private boolean atOnce(KeyDifference difference) {
    return switch (difference) {
      // A container restarts for its move anyway.
      case KeyDifference.Set card when WithheldValues.isCard(card, config) ->
          !EffectRules.movesLive(desired.type());
      case KeyDifference.Set(String key, Setting.Value(String text), ChangeEffect effect, _) ->
          !running || (effect != ChangeEffect.PENDING && worksHere(key, text));
      case KeyDifference.Delete(_, ChangeEffect effect, _) ->
          !running || effect != ChangeEffect.PENDING;
      case KeyDifference.Move _ -> true;
      default -> false;
    };
  }

  /** A running guest can't be connected to a bridge that only the target has. */
  private boolean worksHere(String key, String text) {
    StartNeeds needs = StartNeeds.of(observed.type(), Map.of(key, text));
    return StartCheck.arriving(inventory, observed, needs, observed.node()).answer()
        != StartCheck.Answer.NO;
  }
}
