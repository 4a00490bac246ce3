package pivm.engine.kinds.guest;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.plan.Obstacle;

/**
 * Finds entries that conflict with High Availability, because they declare either a power state
 * that HA would undo or a template that HA can't start. HA starts resources whose state is
 * "started" and stops those that are "stopped" or "disabled" (pve-ha-manager,
 * src/PVE/HA/Manager.pm), so an entry with conflicting power and HA states would show a difference
 * in every plan. Proxmox refuses to start a template (qemu-server, src/PVE/QemuServer.pm {@code
 * vm_start_nolock}; pve-container, src/PVE/API2/LXC/Status.pm), so HA would mark it as failed.
 */
final class HaContradiction {
  private HaContradiction() {}

  /**
   * @param observed the existing guest; null if it doesn't exist
   */
  static Optional<Obstacle> of(DesiredGuest desired, @Nullable ObservedGuest observed) {
    HighAvailability ha = desired.ha();
    if (ha == null || ha.equals(HighAvailability.NONE)) {
      return Optional.empty();
    }
    if (ha.state() == null && observed != null && observed.ha() != null) {
      // Starting or stopping an HA guest also sets its HA state, so the power state and the HA
      // state agree afterwards.
      return Optional.empty();
    }
    String state = state(ha);
    if (observed != null
        && observed.template()
        && observed.ha() != null
        && state.equals(observed.ha().state())) {
      // The entry only describes what is already so.
      return Optional.empty();
    }
    String start = "it is a template, which Proxmox can't start; declare \"ha\": null";
    String problem =
        switch (desired.power()) {
          case RUNNING -> ha.stops() ? contradiction(desired, ha, state, "HA would stop it") : null;
          case STOPPED ->
              state.equals("started")
                  ? contradiction(desired, ha, state, "HA would start it")
                  : null;
          case TEMPLATE -> state.equals("started") ? source(ha, state) + ": " + start : null;
          case UNMANAGED ->
              observed != null && observed.template() && state.equals("started")
                  ? source(ha, state) + ": " + start
                  : null;
          case ABSENT -> null;
        };
    return problem == null
        ? Optional.empty()
        : Optional.of(new Obstacle(desired.asSubject(), problem));
  }

  private static String contradiction(
      DesiredGuest desired, HighAvailability ha, String state, String problem) {
    return "\"state\": \""
        + desired.power().word()
        + "\" contradicts "
        + source(ha, state)
        + ": "
        + problem
        + "; make them match, or remove one of them";
  }

  /** The default state of a new HA resource is "started". */
  private static String state(HighAvailability ha) {
    return Objects.requireNonNullElse(ha.state(), "started");
  }

  private static String source(HighAvailability ha, String state) {
    String words = "\"ha\": {\"state\": \"" + state + "\"}";
    return ha.state() == null ? words + ", HA's default" : words;
  }
}
