package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.rails.rule.LockRail;
import pivm.proxmox.Proxmox;

/** Answers why a single guest doesn't start, or wouldn't start again. */
public record StartObstacles(Proxmox proxmox, Observer observer) {

  /**
   * Returns a sentence for each known obstacle.
   *
   * @param guest includes its configuration
   */
  public List<String> of(ObservedGuest guest, Inventory seen) {
    if (guest.template() || !seen.online(guest.node())) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    var guests = new TreeMap<>(seen.guests());
    guests.put(guest.vmid(), guest);
    Inventory inventory = seen.withGuests(guests);
    if (!new StaleLocks(proxmox, observer).among(List.of(guest.vmid()), inventory).isEmpty()) {
      lines.add("It " + LockRail.stale(guest) + "; " + LockRail.unlock(guest));
    } else if (guest.lock() != null) {
      lines.add("It is locked (" + guest.lock() + ").");
    }
    StartCheck.Finding obstacle =
        StartCheck.obstacle(observer.withHosting(inventory, List.of(guest), List.of()), guest);
    if (obstacle != null) {
      lines.add(
          (guest.running()
                  ? "It wouldn't start again: "
                  : StartCheck.isWorthTrying(obstacle, guest, guest)
                      ? "It may not start: "
                      : "It can't start: ")
              + obstacle.reason()
              + "; "
              + obstacle.remedy()
              + ".");
    }
    return lines;
  }
}
