package pivm.engine.procedures.node;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxMessages;
import pivm.proxmox.json.Json;

/**
 * Checks if Ceph can tolerate the restart of a node, based on the states of its placement groups
 * and on certain health checks. Ceph's overall health status can't be used for this, because it
 * shows a warning whenever {@code noout} is set, and administrators set that flag before a restart.
 */
public final class CephHealth {
  /** The states that a placement group can be in while it has all its replicas. */
  private static final Set<String> HARMLESS =
      Set.of(
          "active",
          "clean",
          "remapped",
          "scrubbing",
          "deep",
          "snaptrim",
          "snaptrim_wait",
          "snaptrim_error",
          "forced_backfill",
          "forced_recovery",
          "premerge");

  /** Health checks about missing replicas, daemons or disk space. */
  private static final Pattern CHECKS =
      Pattern.compile(
          "OSD_DOWN|OSD_[A-Z]+_DOWN|OSD_FULL|MON_DOWN|MON_DISK_CRIT|OBJECT_UNFOUND|PG_AVAILABILITY"
              + "|PG_DEGRADED|PG_DAMAGED|PG_RECOVERY_FULL|PG_BACKFILL_FULL");

  private CephHealth() {}

  /**
   * The state of Ceph for a node that is about to stop.
   *
   * @param problem why the node must not stop now; null if Ceph allows it or isn't installed
   * @param complete placement groups that have all their copies
   * @param groups all placement groups; 0 if unknown
   * @param objects objects that are still to be copied
   */
  public record Recovery(@Nullable String problem, long complete, long groups, long objects) {
    public boolean isAhead(Recovery earlier) {
      return groups > 0 && (complete > earlier.complete || objects < earlier.objects);
    }

    /** Combines two readings, keeping the better value of each figure. */
    public Recovery best(Recovery other) {
      return new Recovery(
          problem, Math.max(complete, other.complete), groups, Math.min(objects, other.objects));
    }

    /**
     * Returns the recovery progress as the start of a sentence; empty if no placement group is
     * known to be incomplete.
     */
    public String progress() {
      return complete < groups
          ? complete + " of " + groups + " placement groups are complete. "
          : "";
    }
  }

  public static Recovery read(Proxmox proxmox, String node) {
    try {
      Json.Obj status = proxmox.call(ApiCall.get("/nodes/" + node + "/ceph/status")).asObject();
      String problem = problem(status);
      // In a single-node cluster, Ceph stops entirely when the guests do.
      if (problem == null && NodeEntry.read(proxmox).size() > 1) {
        List<String> obstacles = new CephDaemons(proxmox, node).stopObstacles(status);
        problem = obstacles.isEmpty() ? null : "Ceph depends on " + String.join(", ", obstacles);
      }
      return recovery(problem, status.get("pgmap").asObject());
    } catch (ProxmoxException refused) {
      String problem =
          isAbsent(refused) ? null : "the state of Ceph can't be read: " + refused.getMessage();
      return new Recovery(problem, 0, 0, Long.MAX_VALUE);
    }
  }

  static Recovery recovery(@Nullable String problem, Json.Obj groups) {
    long complete =
        groups.get("pgs_by_state").objects().stream()
            .filter(one -> isComplete(one.text("state_name", "unknown")))
            .mapToLong(one -> one.integer("count", 0))
            .sum();
    long objects = groups.integer("degraded_objects", 0) + groups.integer("misplaced_objects", 0);
    return new Recovery(problem, complete, groups.integer("num_pgs", 0), objects);
  }

  /** True if a call has failed because Ceph isn't installed. */
  public static boolean isAbsent(ProxmoxException refused) {
    return ProxmoxMessages.isWithoutCeph(String.valueOf(refused.getMessage()));
  }

  /** Checks Proxmox's response. */
  public static @Nullable String problem(Json.Obj status) {
    List<String> problems = new ArrayList<>();
    Json.Obj groups = status.get("pgmap").asObject();
    if (!groups.has("num_pgs")) {
      problems.add("the states of its placement groups weren't reported");
    }
    long counted = 0;
    for (Json.Obj one : groups.get("pgs_by_state").objects()) {
      String state = one.text("state_name", "unknown");
      counted += one.integer("count", 0);
      if (!isComplete(state)) {
        problems.add(
            CountedNouns.of(one.integer("count", 0), "placement group")
                + " "
                + state.replace("active+", "").replace("+", ", "));
      }
    }
    if (counted < groups.integer("num_pgs", 0)) {
      problems.add("the state of some placement groups is unknown");
    }
    for (Map.Entry<String, Json> check :
        status.get("health").asObject().get("checks").asObject().members().entrySet()) {
      Json.Obj details = check.getValue().asObject();
      if (CHECKS.matcher(check.getKey()).matches() && !details.flag("muted")) {
        problems.add(details.get("summary").asObject().text("message", check.getKey()));
      }
    }
    return problems.isEmpty() ? null : "Ceph has not recovered: " + String.join("; ", problems);
  }

  private static boolean isComplete(String state) {
    List<String> parts = Arrays.asList(state.split("\\+"));
    return parts.containsAll(List.of("active", "clean")) && HARMLESS.containsAll(parts);
  }
}
