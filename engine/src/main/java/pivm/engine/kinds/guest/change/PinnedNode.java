package pivm.engine.kinds.guest.change;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.EffectRules;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.move.MigrationObstacles;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.proxmox.config.GuestConfig;

/**
 * Checks if a guest can be migrated to the node that its manifest pins it to, and determines which
 * settings must change first.
 */
final class PinnedNode {
  private final DesiredGuest desired;
  private final ObservedGuest observed;
  private final GuestConfig config;
  private final boolean running;
  private final Inventory inventory;

  /**
   * @param running true if the guest will be running when it is migrated
   */
  PinnedNode(
      DesiredGuest desired,
      ObservedGuest observed,
      GuestConfig config,
      boolean running,
      Inventory inventory) {
    this.desired = desired;
    this.observed = observed;
    this.config = config;
    this.running = running;
    this.inventory = inventory;
  }

  /** The node to migrate to; null if the guest stays. */
  static @Nullable String target(DesiredGuest desired, ObservedGuest observed) {
    String node = desired.node();
    return desired.pinned() && node != null && !node.equals(observed.node()) ? node : null;
  }

  /** Migrating a running container restarts it, so its manifest must allow restarts. */
  static boolean waits(DesiredGuest desired, boolean running) {
    return running
        && !EffectRules.movesLive(desired.type())
        && desired.restart() != DesiredGuest.Restart.ALLOWED;
  }

  private List<MigrationObstacle> migrationObstacles(GuestConfig having) {
    String target = target(desired, observed);
    return target == null || waits(desired, running)
        ? List.of()
        : MigrationObstacles.obstacles(observed, having, running, target, inventory);
  }

  /** The differences that must be resolved before the migration. */
  List<KeyDifference> neededBefore(List<KeyDifference> differences) {
    Set<String> keys =
        migrationObstacles(config).stream()
            .map(MigrationObstacle::key)
            .collect(Collectors.toCollection(HashSet::new));
    return keys.isEmpty()
        ? List.of()
        : differences.stream().filter(one -> keys.contains(key(one)) && atOnce(one)).toList();
  }

  /** The reason why the guest can't be migrated even after these changes. */
  Optional<Obstacle> problem(List<KeyDifference> differences) {
    List<MigrationObstacle> left = migrationObstacles(after(neededBefore(differences)));
    if (left.isEmpty()) {
      return Optional.empty();
    }
    String message =
        desired.subject()
            + " can't be moved to "
            + desired.node()
            + ": "
            + left.stream().map(MigrationObstacle::sentence).collect(Collectors.joining(". Also, "))
            + ". To leave it there: \"node\": \""
            + observed.node()
            + "\"";
    return Optional.of(new Obstacle(desired.vmid(), desired.subject(), message));
  }

  private GuestConfig after(List<KeyDifference> first) {
    if (first.isEmpty()) {
      return config;
    }
    var values = new TreeMap<>(config.values());
    for (KeyDifference difference : first) {
      switch (difference) {
        case KeyDifference.Set(String key, Setting.Value(String text), _, _) ->
            values.put(key, text);
        case KeyDifference.Move(String key, String storage, _, _, _) ->
            values.put(key, storage + ":vm-" + desired.vmid() + "-disk-0");
        case KeyDifference.Delete(String key, _, _) -> values.remove(key);
        default -> {}
      }
    }
    return new GuestConfig(config.type(), values, config.pending(), config.digest());
  }

  private boolean atOnce(KeyDifference difference) {
    return switch (difference) {
      case KeyDifference.Set(_, Setting.Value _, ChangeEffect effect, _) ->
          !running || effect != ChangeEffect.PENDING;
      case KeyDifference.Delete(_, ChangeEffect effect, _) ->
          !running || effect != ChangeEffect.PENDING;
      case KeyDifference.Move _ -> true;
      default -> false;
    };
  }

  private static @Nullable String key(KeyDifference difference) {
    return switch (difference) {
      case KeyDifference.Set(String key, _, _, _) -> key;
      case KeyDifference.Delete(String key, _, _) -> key;
      case KeyDifference.Move(String key, _, _, _, _) -> key;
      default -> null;
    };
  }
}
