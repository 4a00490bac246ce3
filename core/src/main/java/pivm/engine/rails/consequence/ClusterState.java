package pivm.engine.rails.consequence;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.HaAffinity;
import pivm.engine.model.outage.NodeFailures;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.prediction.PredictedState;

/** A state of the cluster, with the answers about it that are expensive to compute. */
final class ClusterState {
  private final Inventory inventory;
  private final Map<String, Map<Integer, List<Storage.Volume>>> backups = new HashMap<>();
  private final Map<Integer, StartCheck> starts = new HashMap<>();
  private @Nullable NodeFailures failures;
  private @Nullable HaAffinity affinity;
  private @Nullable ClusterState settled;
  private final Map<ClusterState, Boolean> sameHa = new HashMap<>();

  ClusterState(Inventory inventory) {
    this.inventory = inventory;
  }

  Inventory inventory() {
    return inventory;
  }

  Map<String, HaRule> haRules() {
    return inventory.cluster().haRules();
  }

  /** Returns what happens to a guest if its node fails; null if it is stopped and stays so. */
  @Nullable GuestOutcome afterFailure(int vmid) {
    return failures().of(vmid);
  }

  /** Returns the state once HA has moved the guests that its rules want elsewhere. */
  ClusterState settled() {
    if (settled == null) {
      var state = new PredictedState(inventory, Instant.EPOCH);
      for (int vmid : inventory.guests().keySet()) {
        String target = failures().movedTo(vmid);
        if (target != null && !target.isEmpty()) {
          state.moved(vmid, target);
        }
      }
      settled = new ClusterState(state.inventory());
    }
    return settled;
  }

  /** Checks whether one of this state's guests can start on its node. */
  StartCheck start(ObservedGuest guest) {
    return starts.computeIfAbsent(guest.vmid(), _ -> StartCheck.on(inventory, guest, guest.node()));
  }

  /** True if HA has the same rules and resources in an earlier state. */
  boolean hasHaOf(ClusterState earlier) {
    return sameHa.computeIfAbsent(
        earlier,
        _ ->
            inventory.cluster().haRules().equals(earlier.inventory.cluster().haRules())
                && inventory.guests().values().stream()
                    .allMatch(will -> {
                      ObservedGuest was = earlier.inventory.guest(will.vmid());
                      return Objects.equals(was == null ? null : was.ha(), will.ha());
                    }));
  }

  HaAffinity affinity() {
    affinity = affinity == null ? new HaAffinity(inventory) : affinity;
    return affinity;
  }

  NodeFailures failures() {
    if (failures == null) {
      failures = new NodeFailures(inventory);
    }
    return failures;
  }

  /**
   * Returns the times of the backups on a storage that a job for this guest would count when it
   * prunes; null if they are unknown.
   */
  @Nullable List<Instant> prunable(ObservedGuest guest, String id) {
    Storage storage = inventory.storage(id);
    String node = storage == null ? null : storage.listedOn(guest.node());
    if (storage == null
        || node == null
        || !storage.lists(guest.vmid(), node)
        || !BackupStatus.isListed(inventory, guest.vmid())) {
      return null;
    }
    return backups
        .computeIfAbsent(id + "@" + node, _ -> byOwner(storage, node))
        .getOrDefault(guest.vmid(), List.of())
        .stream()
        .filter(one -> !one.guarded() && BackupName.mayHold(guest.type(), one.id()))
        .map(one -> Instant.ofEpochSecond(one.created()))
        .toList();
  }

  private static Map<Integer, List<Storage.Volume>> byOwner(Storage storage, String node) {
    return storage.volumes().getOrDefault(node, new TreeMap<>()).values().stream()
        .filter(one -> one.content().equals("backup"))
        .collect(Collectors.groupingBy(one -> Objects.requireNonNullElse(one.owner(), 0)));
  }
}
