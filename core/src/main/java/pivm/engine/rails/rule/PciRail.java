package pivm.engine.rails.rule;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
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
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupStart;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/** Blocks the start of a VM whose PCI device another VM is running with. */
public final class PciRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    for (PciDevice device : wanted(step, before)) {
      Stream<ObservedGuest> others =
          StreamSupport.stream(before.guests().spliterator(), false)
              .map(ProjectedGuest::state)
              .filter(other -> other.vmid() != step.vmid());
      String conflict = conflict(device, others, before.node(step), before.inventory());
      if (conflict != null) {
        return List.of(
            before
                .blocked(Rail.PLAN, step, StartRail.refusal(step) + conflict)
                .advising("shut that down first, or remove " + device.key()));
      }
    }
    return List.of();
  }

  /** Says which of the other guests keep a VM from getting a device; null if it is free. */
  private static @Nullable String conflict(
      PciDevice device, Stream<ObservedGuest> others, String node, Inventory inventory) {
    List<String> holders =
        others
            .filter(other -> device.isHeldBy(other, node, inventory.hosting()))
            .map(ObservedGuest::subject)
            .toList();
    return holders.size() < device.choices().size()
        ? null
        : "the device of its " + device.key() + " is in use by " + SpelledNumbers.list(holders);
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
    return other.vmid() != step.vmid()
        && device.isHeldBy(other, before.node(step), before.inventory().hosting());
  }
}
