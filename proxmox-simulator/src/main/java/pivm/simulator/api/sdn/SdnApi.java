package pivm.simulator.api.sdn;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Pending;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Node;

/** {@code /cluster/sdn}: the lock, and applying or discarding the pending changes. */
public final class SdnApi {
  static final String SDN = "/cluster/sdn";
  private static final String LOCK = "lock of the network";

  private SdnApi() {}

  public static void register(Router router) {
    router.put(SDN, SdnApi::apply);
    router.post(SDN + "/rollback", SdnApi::revert);
    router.post(SDN + "/lock", SdnApi::lock);
    router.delete(SDN + "/lock", SdnApi::unlock);
    router.get(
        SDN + "/dry-run",
        call ->
            Doc.of("interfaces-diff", "")
                .putIfPresent(
                    "frr-diff", call.cluster().node(call.need("node")).network().frr().diff()));
    SdnObjects.register(router);
    SdnAddresses.register(router);
    NodeVnets.register(router);
  }

  /** Any token is accepted while the lock is free. */
  static void checkLock(Call call, String failure) {
    call.cluster().checkQuorum();
    var held = call.cluster().settings().rows(LOCK).get("");
    if (held != null && !call.get("lock-token", "").equals(held.text("token"))) {
      throw ApiError.die(failure + ": invalid lock token provided!");
    }
  }

  private static String lock(Call call) {
    String failure = "could not acquire lock for SDN config";
    checkLock(call, failure);
    if (!call.flag("allow-pending") && Pending.preventsLock(call.cluster().settings())) {
      throw ApiError.die(failure + ": configuration has pending changes");
    }
    String token = call.cluster().random().uuid();
    call.cluster().settings().table(LOCK).put("", Doc.of("token", token));
    return token;
  }

  private static @Nullable Void unlock(Call call) {
    if (!call.flag("force")) {
      checkLock(call, "could not release lock");
    }
    call.cluster().settings().drop(LOCK);
    return null;
  }

  /** The schema's default for {@code release-lock} has no effect. */
  private static void release(Call call) {
    if (call.has("lock-token") && call.flag("release-lock")) {
      call.cluster().settings().drop(LOCK);
    }
  }

  /** The configuration counts as running at once, and the task succeeds even if the nodes fail. */
  private static String apply(Call call) {
    checkLock(call, "could not commit SDN config");
    Cluster cluster = call.cluster();
    boolean routed = usesFrr(call);
    Pending.apply(cluster.settings());
    release(call);
    cluster.changed();
    return call.task(
        call.entryNode(),
        "reloadnetworkall",
        "",
        task -> {
          for (Node node : cluster.nodes()) {
            task.log(node.name() + ": reloading network config");
            NodeVnets.reload(cluster, node, routed || usesFrr(call));
          }
          task.after(Pace.LINK, _ -> {});
        });
  }

  private static @Nullable Void revert(Call call) {
    checkLock(call, "could not rollback SDN configuration");
    Pending.revert(call.cluster().settings());
    release(call);
    return null;
  }

  private static boolean usesFrr(Call call) {
    return call.cluster().node(call.entryNode()).network().frr().hasLocal()
        || Stream.of("controllers", "fabrics/fabric")
            .anyMatch(kind -> !Pending.running(call.cluster().settings(), kind).isEmpty());
  }
}
