package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.procedures.node.NodeUpdate.Guest;

/**
 * A group of guests that don't depend on each other, and can therefore start or restart at the same
 * time.
 *
 * @param moving guests that are migrated
 * @param starting guests that are started
 */
record StartWave(List<Guest> moving, List<Integer> starting) {

  /**
   * Sorts guests by their {@code needs}. VMs keep running while they move, so they don't wait for
   * other guests.
   */
  static List<StartWave> of(List<Guest> moving, Collection<Integer> starting, StartOrder order) {
    var interrupted = new TreeSet<>(starting);
    moving.stream().filter(guest -> !guest.vm()).forEach(guest -> interrupted.add(guest.vmid()));
    List<SortedSet<Integer>> waves =
        interrupted.isEmpty() ? List.of(interrupted) : order.waves(interrupted);
    List<StartWave> all = new ArrayList<>();
    for (SortedSet<Integer> wave : waves) {
      boolean first = all.isEmpty();
      all.add(
          new StartWave(
              moving.stream()
                  .filter(guest -> guest.vm() ? first : wave.contains(guest.vmid()))
                  .toList(),
              wave.stream().filter(starting::contains).toList()));
    }
    return all;
  }

  /** The guests whose services start in this wave. */
  SortedSet<Integer> restarted() {
    var vmids = new TreeSet<>(starting);
    moving.stream().filter(guest -> !guest.vm()).forEach(guest -> vmids.add(guest.vmid()));
    return vmids;
  }
}
