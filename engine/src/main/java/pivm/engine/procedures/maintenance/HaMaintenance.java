package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.run.work.Wait;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Turns HA maintenance mode on or off for a node. In this mode, HA moves the HA-managed guests off
 * the node, and neither recovery nor balancing places any guests on the node; when the mode is
 * turned off, HA moves the guests back (pve-ha-manager, src/PVE/HA/Manager.pm {@code
 * select_service_node}).
 */
record HaMaintenance(NodeSession node, DrainLog drainLog) {
  private static final String MODE = "maintenance";
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /**
   * HA makes its decisions every ten seconds. If it hasn't moved any guest for this long, PIVM
   * assumes that it won't move any.
   */
  static final Duration STUCK = Duration.ofMinutes(5);

  /** If no migration starts for this long, HA has finished moving guests back. */
  static final Duration SETTLED = Duration.ofSeconds(60);

  /**
   * True if HA manages any guest. If it doesn't, no HA manager is running, so maintenance mode
   * can't be turned on or off.
   */
  boolean inUse() {
    return services().anyMatch(one -> !"ignored".equals(one.text("state")));
  }

  /**
   * Turns the mode on; returns the problem, or null.
   *
   * @param stay guests that HA may not move
   */
  @Nullable String enable(Collection<Integer> stay) {
    // A guest that HA has failed to start isn't expected to run after its return.
    Set<Integer> running = leaving(stay);
    running.retainAll(node.running());
    drainLog.add(GuestList.MOVED_BY_HA, running);
    if (isOn()) {
      // If an administrator had already turned maintenance mode on, PIVM leaves it on afterwards.
      return null;
    }
    drainLog.change(drain -> drain.withMaintenance(true));
    String problem = command("enable");
    if (problem != null) {
      return "HA maintenance mode could not be enabled: " + problem;
    }
    return node.context()
                .await(
                    Wait.upTo(STUCK).every(PAUSE),
                    () -> isOn() ? null : "HA puts " + node.name() + " into maintenance mode")
            == null
        ? null
        : "HA has not put " + node.name() + " into maintenance mode; see ha-manager status";
  }

  /** Turns the mode off if PIVM has turned it on; returns the problem, or null. */
  @Nullable String disable() throws IOException {
    if (!drainLog.read().maintenance()) {
      return null;
    }
    // HA may not yet have carried out the command of an interrupted run.
    node.context()
        .await(Wait.upTo(GuestMoves.DELAYED).every(PAUSE), () -> isOn() || !inUse() ? null : "");
    String problem = command("disable");
    if (problem != null) {
      throw new IOException(problem);
    }
    if (node.context()
            .await(
                Wait.upTo(STUCK).every(PAUSE),
                () ->
                    isOn() && inUse()
                        ? "HA takes " + node.name() + " out of maintenance mode"
                        : null)
        != null) {
      return node.name() + " is still in HA maintenance mode; see ha-manager status";
    }
    drainLog.change(drain -> drain.withMaintenance(false));
    return null;
  }

  /** Returns a wait for HA that only counts the time in which no guest is migrating. */
  Wait patience(Duration idle, Instant deadline) {
    return Wait.upTo(idle)
        .every(PAUSE)
        .extendedWhile(() ->
            node.context().now().isBefore(deadline)
                && node.context().observer().listed().stream()
                    .anyMatch(guest ->
                        guest.migrates() && drainLog.read().movedByHa().contains(guest.vmid())));
  }

  /** True if HA keeps the guest running, but doesn't have it running on this node yet. */
  boolean isAway(int vmid) {
    return services()
        .anyMatch(one ->
            vmid(one) == vmid
                && runs(one)
                && !(node.name().equals(one.text("node")) && "started".equals(one.text("state"))));
  }

  /**
   * Repeating the command does no harm, so it is sent again if it fails; returns the last error.
   */
  private @Nullable String command(String verb) {
    return node.context()
        .await(
            Wait.upTo(PAUSE).every(PAUSE),
            () -> {
              try {
                node.once(Duration.ofSeconds(30), "maintenance", verb, node.name());
                return null;
              } catch (IOException failed) {
                return String.valueOf(failed.getMessage());
              }
            });
  }

  SortedSet<Integer> leaving(Collection<Integer> stay) {
    return services()
        .filter(one -> node.name().equals(one.text("node")) && runs(one))
        .map(HaMaintenance::vmid)
        .filter(vmid -> !stay.contains(vmid))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Stream<Json.Obj> services() {
    return node
        .context()
        .proxmox()
        .call(ApiCall.get("/cluster/ha/status/current"))
        .objects()
        .stream()
        .filter(one -> "service".equals(one.text("type")));
  }

  private static boolean runs(Json.Obj service) {
    return !service.text("state", "").matches("request_stop|stopped|disabled|ignored|error");
  }

  private static int vmid(Json.Obj service) {
    String number = service.text("sid", "").replaceFirst("^\\w+:", "");
    return number.matches("\\d{1,9}") ? Integer.parseInt(number) : 0;
  }

  /** Reads the mode of the node's local resource manager. */
  boolean isOn() {
    return MODE.equals(
        node.context()
            .proxmox()
            .call(ApiCall.get("/cluster/ha/status/manager_status"))
            .asObject()
            .get("lrm_status")
            .asObject()
            .get(node.name())
            .asObject()
            .text("mode"));
  }
}
