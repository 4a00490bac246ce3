package pivm.engine.rails.rule;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.PendingChange.Removal;
import pivm.engine.rails.ProjectedCluster;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds the disks and network devices that a guest loses when a step stops or starts it. These
 * devices were removed while the guest was running, so their removal is still pending.
 */
final class PendingRemovals {

  static List<PendingChange> of(Step step, ProjectedCluster before) {
    ObservedGuest guest = step.onGuest() ? before.inventory().guest(step.vmid()) : null;
    GuestConfig config = guest == null ? null : guest.config();
    if (guest == null
        || config == null
        || config.pending().isEmpty()
        || !activates(step, guest)
        || isDestroyed(step, before)) {
      return List.of();
    }
    Set<String> own = changedBefore(step, before);
    return PendingChange.of(config).stream()
        .filter(change -> change.losing() != null && !own.contains(change.key()))
        .filter(change -> !isDeclared(change, before.request().entry(step.vmid())))
        // A rollback restores the earlier configuration, so a device that is merely detached isn't
        // lost.
        .filter(change ->
            !(step.operation() instanceof Operation.Rollback)
                || change.losing() == Removal.DESTROYS)
        .toList();
  }

  private static boolean activates(Step step, ObservedGuest guest) {
    boolean running = guest.power() != PowerState.STOPPED;
    return switch (step.operation()) {
      case Operation.Call call when call.stopsGuest() -> running;
      case Operation.Reboot _, Operation.Rollback _ -> running;
      case Operation.Migrate migrate -> migrate.power().restarts();
      case Operation.SetHa ha -> running ? ha.stops() : ha.starts();
      case Operation.Start _ -> !running;
      case Work work -> work.has(Trait.STARTS_GUEST) || (running && work.has(Trait.RESTARTS_GUEST));
      default -> false;
    };
  }

  /** All disks are destroyed with the guest, except those that are moved to another guest first. */
  private static boolean isDestroyed(Step step, ProjectedCluster before) {
    List<Step> guestSteps = before.plan().stepsOf(step.vmid()).toList();
    return guestSteps.stream().anyMatch(one -> one.operation().destroysGuest())
        && guestSteps.stream().noneMatch(one -> one.operation() instanceof Operation.HandOver);
  }

  /**
   * Returns the config keys that earlier steps of the plan change; the steps that change them are
   * checked separately.
   */
  private static Set<String> changedBefore(Step step, ProjectedCluster before) {
    var keys = new HashSet<String>();
    for (Step one : before.plan().steps()) {
      if (one.id().equals(step.id())) {
        break;
      }
      if (one.vmid() == step.vmid() && one.operation() instanceof Operation.Configure configure) {
        keys.addAll(configure.set().keySet());
        keys.addAll(configure.delete());
        keys.addAll(configure.revert());
      }
    }
    return keys;
  }

  /**
   * True if the guest's entry removes or disconnects the network device. Disks always need an
   * approval.
   */
  private static boolean isDeclared(PendingChange change, @Nullable DesiredGuest entry) {
    Setting declared = entry == null ? null : entry.settings().get(change.key());
    return switch (change.losing()) {
      case REMOVES -> declared instanceof Setting.Unset;
      case DISCONNECTS ->
          declared instanceof Setting.Value(String text) && text.contains("link_down=1");
      case DETACHES, DESTROYS -> false;
      case null -> false;
    };
  }

  private PendingRemovals() {}
}
