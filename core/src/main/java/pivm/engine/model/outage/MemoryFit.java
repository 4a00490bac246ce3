package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.GuestOutcome.Result;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds guests that don't fit in a node's memory. A VM is counted with its configured memory. A
 * running container is counted with its current usage, because its setting is only a limit. Guests
 * that are running on a node now are known to fit there, even if the node is overcommitted.
 */
final class MemoryFit {
  private final Inventory inventory;
  private final Map<String, Long> taken = new HashMap<>();

  MemoryFit(Inventory inventory) {
    this.inventory = inventory;
    for (ObservedGuest guest : inventory.guests().values()) {
      if (guest.running()) {
        taken.merge(guest.node(), now(guest), Long::sum);
      }
    }
  }

  private static long now(ObservedGuest guest) {
    return guest.type() == GuestType.LXC && guest.usedMemory() > 0
        ? guest.usedMemory()
        : guest.maxMemory();
  }

  private static long next(ObservedGuest guest) {
    GuestConfig config = guest.config();
    boolean pending =
        guest.type() == GuestType.QEMU && config != null && config.pending().containsKey("memory");
    Long bytes = pending && config != null ? ConfiguredMemory.bytes(config.next("memory")) : null;
    return bytes == null ? now(guest) : bytes;
  }

  /**
   * Marks the guests that don't fit.
   *
   * @param starts the outcomes, in the order in which the guests start
   * @param empty true if the nodes have just been started
   */
  List<GuestOutcome> check(List<GuestOutcome> starts, boolean empty) {
    Map<String, Long> sum = empty ? new HashMap<>() : new HashMap<>(taken);
    List<GuestOutcome> checked = new ArrayList<>();
    for (GuestOutcome one : starts) {
      String node = one.node();
      Node host = node == null ? null : inventory.node(node);
      if (host == null || !one.takesMemory()) {
        checked.add(one);
        continue;
      }
      Long total = host.memoryTotal();
      long after = sum.getOrDefault(host.name(), 0L) + next(one.guest());
      if (total == null) {
        checked.add(
            with(
                one, Result.UNKNOWN, Cause.UNREAD, "the memory of " + node + " could not be read"));
      } else if (after > Math.max(total, taken.getOrDefault(host.name(), 0L))) {
        checked.add(
            with(one, Result.NO_ROOM, Cause.MEMORY, node + " doesn't have enough memory for it"));
      } else {
        sum.put(host.name(), after);
        checked.add(one);
      }
    }
    return checked;
  }

  private static GuestOutcome with(GuestOutcome one, Result result, Cause cause, String reason) {
    return new GuestOutcome(one.guest(), result, one.node(), cause, reason, one.dataFrom());
  }
}
