package pivm.engine.observe;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.Prerequisites;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Reads the paths that decide where new guests can be placed. */
final class NewGuestPaths {
  private NewGuestPaths() {}

  /** The other nodes are only asked if the one that a draft has chosen lacks something. */
  static Inventory completed(Observer observer, Inventory inventory, List<Step> steps) {
    List<Step> making =
        steps.stream()
            .filter(step -> step.operation().makesGuest() && inventory.guest(step.vmid()) == null)
            .toList();
    if (making.isEmpty()) {
      return inventory;
    }
    List<ObservedGuest> sources =
        making.stream()
            .flatMap(step ->
                step.operation() instanceof Operation.Clone clone
                    ? Stream.ofNullable(inventory.guest(clone.source()))
                    : Stream.of())
            .filter(source -> source.type() == GuestType.LXC)
            .distinct()
            .toList();
    Inventory read = observer.withPaths(inventory, sources, List.of());
    // No path depends on the time.
    Inventory after = PredictedState.after(read, steps, Instant.EPOCH);
    List<ObservedGuest> guests = new ArrayList<>();
    for (Step step : making) {
      ObservedGuest guest = after.guest(step.vmid());
      GuestConfig config = guest == null ? null : guest.config();
      if (guest != null
          && config != null
          && StartNeeds.of(guest, after).items().stream().anyMatch(StartNeeds.Item::isPath)) {
        guests.add(guest.withConfig(after.hosting().paths().completed(guest.vmid(), config)));
      }
    }
    Inventory chosen = observer.withPaths(read, guests, List.of());
    Inventory then = Prerequisites.provided(chosen, steps);
    return guests.stream().anyMatch(guest -> lacksPath(guest, then))
        ? observer.withPaths(chosen, guests, chosen.nodes().keySet())
        : chosen;
  }

  private static boolean lacksPath(ObservedGuest guest, Inventory inventory) {
    var check = new PathCheck(inventory, guest.node());
    return StartNeeds.of(guest, inventory).items().stream()
        .anyMatch(item -> check.fault(item) != null);
  }
}
