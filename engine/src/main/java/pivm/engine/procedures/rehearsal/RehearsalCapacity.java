package pivm.engine.procedures.rehearsal;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.space.StorageSpace;
import pivm.engine.text.SpelledNumbers;

/**
 * The memory and storage that copies may use.
 *
 * @param storagePercent the maximum usage of any storage, in percent
 */
public record RehearsalCapacity(RailPolicy policy, int storagePercent) {

  /** Returns the bytes that copies may use on a storage; 0 if its usage is unknown. */
  long space(Inventory seen, String node, String id) {
    return Objects.requireNonNullElse(spare(seen, node, id), 0L);
  }

  private @Nullable Long spare(Inventory seen, String node, String id) {
    return new StorageSpace(seen).spare(id, node, 100 - storagePercent);
  }

  /**
   * Returns the amount of memory that copies may use on a node, calculated in the same way as for
   * the memory rail.
   */
  long memory(Inventory seen, String node) {
    NodeMemory.Known known = NodeMemory.of(seen, node).known();
    return known == null
        ? 0
        : Math.max(
            0,
            known.total() * (100 - policy.ramHeadroomPercent()) / 100
                - known.promised(policy.ramBasis()));
  }

  /** Returns why copies don't fit on a node; null if they do. */
  @Nullable String shortage(Inventory seen, String node, long memory, Map<String, Long> disks) {
    if (NodeMemory.of(seen, node) instanceof NodeMemory.Unknown(_, String reason, _)) {
      return "nothing can be started on " + node + ": " + reason;
    }
    if (memory > memory(seen, node)) {
      return "it needs "
          + SpelledNumbers.memory(memory)
          + " of memory, but "
          + node
          + " can only spare "
          + SpelledNumbers.memory(memory(seen, node))
          + " ("
          + policy.ramHeadroomPercent()
          + " % must stay free)";
    }
    for (var disk : disks.entrySet()) {
      Long space = spare(seen, node, disk.getKey());
      if (space != null && disk.getValue() > space) {
        return "it may need "
            + SpelledNumbers.size(disk.getValue())
            + " on "
            + disk.getKey()
            + ", which can only spare "
            + SpelledNumbers.size(space)
            + " on node "
            + node
            + " ("
            + (100 - storagePercent)
            + " % must stay free); choose another storage with --storage";
      }
    }
    return null;
  }

  /**
   * Reads a node's free resources again. Other copies are left out, since the plan has already
   * reserved resources for them.
   *
   * @return why the copy doesn't fit any more; null if it does
   */
  @Nullable String currentShortage(
      Observer observer, String node, GuestCopy copy, RehearsalOperation.Member member) {
    Inventory seen = observer.outline();
    Map<String, Long> space = copy.sizes();
    if (shortage(seen, node, 0, space) != null) {
      // Listing the storages is slow, so it is only done if the disks' sizes don't fit.
      Inventory listed =
          observer.details(
              seen, PlanningNeeds.forReview(new TreeSet<>(List.of(member.vmid())), seen));
      space = copy.space(listed.guest(member.vmid()), listed);
    }
    var others = new TreeMap<>(seen.guests());
    others
        .values()
        .removeIf(one -> one.rehearsalCopy() || one.isBeingCreated() || !one.node().equals(node));
    var unreported = new TreeSet<Integer>();
    others.values().stream()
        .filter(one -> one.power() == PowerState.UNKNOWN)
        .forEach(one -> unreported.add(one.vmid()));
    seen =
        observer.details(
            seen.withGuests(others),
            PlanningNeeds.room(List.of(node)).and(PlanningNeeds.power(unreported)));
    String problem = copy.problem(node, seen);
    return problem != null
        ? problem
        : shortage(seen, node, Trials.memory(copy, member.trial()), space);
  }
}
