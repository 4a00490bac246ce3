package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.GuestRole.VitalService;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.ReviewRequest;
import pivm.proxmox.GuestType;

/**
 * Restarts containers by shutting them down and starting them again. Proxmox's own reboot kills a
 * container that doesn't stop in time (pve-container, src/PVE/LXC.pm {@code vm_reboot}).
 */
final class ContainerRestart {

  /** Replaces each reboot of a container with a shutdown step and a start step, if that is safe. */
  static List<Step> of(List<Step> steps, ReviewRequest request) {
    List<Step> expanded = new ArrayList<>();
    Map<String, String> starts = new HashMap<>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Reboot reboot && isSafe(reboot, request)) {
        expanded.addAll(RestartSteps.of(after(step, starts), reboot));
        starts.put(step.id(), RestartSteps.start(reboot.vmid()));
      } else {
        expanded.add(after(step, starts));
      }
    }
    return expanded;
  }

  /** Steps that depended on the restart now wait for the step that starts the container. */
  private static Step after(Step step, Map<String, String> starts) {
    var after = new TreeSet<>(step.after());
    step.after().stream().map(starts::get).filter(Objects::nonNull).forEach(after::add);
    return after.size() == step.after().size() ? step : step.withAfter(after);
  }

  /**
   * True if PIVM can start the container again. That is impossible if PIVM itself runs in the
   * container. Splitting the restart isn't safe for HA resources either: HA would treat a failed
   * shutdown as an error, and no longer manage the container.
   */
  private static boolean isSafe(Operation.Reboot reboot, ReviewRequest request) {
    ObservedGuest guest = request.inventory().guest(reboot.vmid());
    Preflight known = request.preflights().get(reboot.vmid());
    return reboot.type() == GuestType.LXC
        && guest != null
        && !request.inventory().cluster().isRunByHa(guest)
        && known != null
        && known.duty().vital() != VitalService.PIVM;
  }

  private ContainerRestart() {}
}
