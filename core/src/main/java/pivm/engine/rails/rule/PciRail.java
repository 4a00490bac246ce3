package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.PciDevice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupStart;
import pivm.proxmox.config.GuestConfig;

/** Blocks the start of a VM whose PCI device another VM is running with. */
public final class PciRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    for (PciDevice device : wanted(step, before)) {
      List<String> holders = new ArrayList<>();
      for (ProjectedGuest other : before.guests()) {
        if (holds(other.state(), device, step, before)) {
          holders.add(other.state().subject());
        }
      }
      if (holders.size() >= device.choices().size()) {
        return List.of(
            Verdict.blocked(
                    Rail.PLAN,
                    step.id(),
                    before.subject(step),
                    StartRail.refusal(step)
                        + "the device of its %s is in use by %s"
                            .formatted(device.key(), SpelledNumbers.list(holders)))
                .advising("shut that down first, or remove " + device.key()));
      }
    }
    return List.of();
  }

  /** Returns the earlier steps that stop a VM which has one of this step's devices. */
  public static SortedSet<String> waitsFor(Step step, ProjectedCluster before) {
    var steps = new TreeSet<String>();
    for (PciDevice device : wanted(step, before)) {
      before.plan().steps().stream()
          .takeWhile(one -> !one.id().equals(step.id()))
          .filter(one -> PciDevice.releases(one.operation()))
          .filter(one -> {
            ObservedGuest other = before.inventory().guest(one.vmid());
            ObservedGuest then = before.predicted(one.vmid());
            return other != null
                && holds(other, device, step, before)
                && (then == null || !holds(then, device, step, before));
          })
          .forEach(one -> steps.add(one.id()));
    }
    return steps;
  }

  private static List<PciDevice> wanted(Step step, ProjectedCluster before) {
    ObservedGuest guest =
        step.operation() instanceof Operation.Backup
            ? startedForBackup(step, before)
            : before.started(step);
    GuestConfig config = guest == null ? null : guest.config();
    return config == null
        ? List.of()
        : PciDevice.in(config.nextValues(), before.node(step), before.inventory().hosting());
  }

  private static @Nullable ObservedGuest startedForBackup(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    return guest != null && BackupStart.concerns(guest) && !guest.template() ? guest : null;
  }

  private static boolean holds(
      ObservedGuest other, PciDevice device, Step step, ProjectedCluster before) {
    GuestConfig config = other.config();
    Inventory inventory = before.inventory();
    return config != null
        && other.running()
        && other.vmid() != step.vmid()
        && other.node().equals(before.node(step))
        && PciDevice.in(config.values(), other.node(), inventory.hosting()).stream()
            .anyMatch(held -> held.takesOneOf(device));
  }
}
