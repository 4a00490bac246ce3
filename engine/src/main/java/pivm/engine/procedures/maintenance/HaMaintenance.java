package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;
import pivm.engine.procedures.node.NodeUpdate;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Turns HA maintenance mode on or off for a node. In this mode, HA moves the HA-managed guests off
 * the node, and neither recovery nor balancing places any guests on the node; when the mode is
 * turned off, HA moves the guests back (pve-ha-manager, src/PVE/HA/Manager.pm {@code
 * select_service_node}).
 */
record HaMaintenance(NodeUpdate node, DrainLog drainLog) {
  private static final String MODE = "maintenance";
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /**
   * HA makes its decisions every ten seconds. If it hasn't moved any guest for this long, PIVM
   * assumes that it won't move any.
   */
  private static final Duration STUCK = Duration.ofMinutes(5);

  /** If no migration starts for this long, HA has finished moving guests back. */
  private static final Duration SETTLED = Duration.ofSeconds(60);

  /**
   * True if HA manages any guest. If it doesn't, no HA manager is running, so maintenance mode
   * can't be turned on or off.
   */
  boolean inUse() {
    return services().anyMatch(one -> !"ignored".equals(one.text("state")));
  }

  /**
   * Turns the mode on, and waits until the HA-managed guests have left.
   *
   * @param stay guests that HA may not move
   * @return the problem; null if there is none
   */
  @Nullable String enable(Collection<Integer> stay, Instant deadline)
      throws IOException, InterruptedException {
    SortedSet<Integer> left = leaving(stay);
    drainLog.add(GuestList.MOVED_BY_HA, left);
    if (!isOn()) {
      // If an administrator had already turned maintenance mode on, PIVM leaves it on afterwards.
      drainLog.change(drain -> drain.withMaintenance(true));
      command("enable");
    }
    Duration idle = Duration.ZERO;
    while (!left.isEmpty() || !isOn()) {
      if (idle.compareTo(STUCK) >= 0 || !node.context().now().isBefore(deadline)) {
        return left.isEmpty()
            ? "HA has not put " + node.name() + " into maintenance mode; see ha-manager status"
            : "HA has not moved "
                + node.subjects(left)
                + " away from "
                + node.name()
                + "; see ha-manager status";
      }
      node.context()
          .waiting(
              left.isEmpty()
                  ? "HA puts " + node.name() + " into maintenance mode"
                  : "HA moves " + node.subjects(left) + " away");
      node.context().pause(PAUSE);
      SortedSet<Integer> now = leaving(stay);
      idle =
          now.size() < left.size()
              ? Duration.ZERO
              : node.anyMigrates(now) ? idle : idle.plus(PAUSE);
      left = now;
    }
    return null;
  }

  /** Turns the mode off if PIVM has turned it on; returns the problem, or null. */
  @Nullable String disable() throws IOException, InterruptedException {
    if (!drainLog.read().maintenance()) {
      return null;
    }
    command("disable");
    Instant until = node.context().now().plus(STUCK);
    while (isOn() && inUse()) {
      if (!node.context().now().isBefore(until)) {
        return node.name() + " is still in HA maintenance mode; see ha-manager status";
      }
      node.context().waiting("HA takes " + node.name() + " out of maintenance mode");
      node.context().pause(PAUSE);
    }
    drainLog.change(drain -> drain.withMaintenance(false));
    return null;
  }

  /**
   * Waits while HA moves its guests back. HA skips any guest that was moved again in the meantime.
   */
  void awaitReturn(Instant deadline) {
    SortedSet<Integer> expected = drainLog.read().movedByHa();
    Duration idle = Duration.ZERO;
    while (idle.compareTo(SETTLED) < 0 && node.context().now().isBefore(deadline)) {
      var away = new TreeSet<Integer>();
      services()
          .filter(one -> expected.contains(vmid(one)) && runs(one))
          .filter(
              one -> !node.name().equals(one.text("node")) || !"started".equals(one.text("state")))
          .forEach(one -> away.add(vmid(one)));
      if (away.isEmpty()) {
        return;
      }
      node.context().waiting("HA brings " + node.subjects(away) + " back");
      node.context().pause(PAUSE);
      idle = node.anyMigrates(away) ? Duration.ZERO : idle.plus(PAUSE);
    }
  }

  private void command(String verb) throws IOException, InterruptedException {
    node.once(Duration.ofSeconds(30), "maintenance", verb, node.name());
  }

  private SortedSet<Integer> leaving(Collection<Integer> stay) {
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
