package pivm.simulator.api.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Ceph;

/** Ceph's status, flags and daemons. */
final class CephApi {
  private static final String NODE = "/nodes/{node}/ceph/";
  private static final String FLAG = "/cluster/ceph/flags/{flag}";

  private CephApi() {}

  static void register(Router router) {
    router.get("/cluster/ceph/status", call -> ceph(call).status(call.cluster()));
    router.get(NODE + "status", call -> ceph(call).status(call.cluster()));
    router.get(NODE + "osd", call -> ceph(call).osds(call.cluster()));
    router.get("/cluster/ceph/metadata", call -> ceph(call).metadata(call.cluster()));
    router.get(NODE + "cfg/raw", call -> ceph(call).configuration(call.cluster()));
    router.get(NODE + "mds", CephApi::metadataServers);
    router.get(
        NODE + "cmd-safety", call -> ceph(call).mayStop(call.cluster(), call.need("service")));
    router.get(FLAG, call -> ceph(call).has(call.need("flag")) ? 1 : 0);
    router.put(FLAG, CephApi::setFlag);
    CephPoolApi.register(router);
  }

  private static Ceph ceph(Call call) {
    return call.cluster().ceph().installed(call.has("node") ? call.node() : call.entryNode());
  }

  private static List<Doc> metadataServers(Call call) {
    ceph(call);
    return List.of();
  }

  private static @Nullable Void setFlag(Call call) {
    ceph(call).flag(call.need("flag"), call.flag("value"));
    return null;
  }
}
