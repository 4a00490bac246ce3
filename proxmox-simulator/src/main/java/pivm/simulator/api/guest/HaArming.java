package pivm.simulator.api.guest;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Cluster;

/**
 * Disarms and arms the HA manager (pve-ha-manager, src/PVE/HA/Manager.pm {@code handle_disarm}).
 */
final class HaArming {
  private static final Duration ROUND = Duration.ofSeconds(10);

  private HaArming() {}

  static void register(Router router) {
    router.post("/cluster/ha/status/disarm-ha", HaArming::disarm);
    router.post("/cluster/ha/status/arm-ha", HaArming::arm);
  }

  private static @Nullable Void disarm(Call call) {
    Cluster cluster = call.cluster();
    String mode = call.need("resource-mode");
    cluster
        .time()
        .after(
            ROUND,
            () -> {
              if (cluster.disarming() == null) {
                cluster.disarming(
                    new Cluster.Disarming(mode, cluster.time().millis() + ROUND.toMillis()));
              }
            });
    return null;
  }

  private static @Nullable Void arm(Call call) {
    Cluster cluster = call.cluster();
    cluster
        .time()
        .after(
            ROUND,
            () -> {
              if (cluster.disarming() != null) {
                cluster.disarming(null);
                cluster
                    .haResources()
                    .values()
                    .forEach(resource -> HaApi.act(cluster, resource, ROUND));
              }
            });
    return null;
  }

  /** Adds the armed or disarmed state to the {@code fencing} entry of the HA status. */
  static Doc status(Cluster cluster, Doc entry) {
    Cluster.Disarming disarming = cluster.disarming();
    if (disarming == null) {
      return entry.put("armed-state", "standby").put("status", "standby (CRM watchdog standby)");
    }
    boolean done = cluster.time().millis() >= disarming.doneMillis();
    String state = done ? "disarmed" : "disarming";
    return entry
        .put("armed-state", state)
        .put("resource_mode", disarming.mode())
        .put(
            "status",
            state
                + ", resource mode: "
                + disarming.mode()
                + " (CRM watchdog "
                + (done ? "released)" : "active)"));
  }
}
