package pivm.engine.kinds.datacenter.node;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.SingleShape;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Joins a node's configuration and its time zone, which has its own path. */
final class NodeOptionsShape extends SingleShape {
  static final String ZONE = "timezone";

  /**
   * The digest is left out, because it also covers the certificate's settings, which the same run
   * may change.
   */
  @Override
  public Json.Obj complete(String path, String key, Json.Obj listed, ObjectReader reader) {
    return listed
        .without("digest")
        .with(ZONE, reader.call(ApiCall.get(time(path))).asObject().get(ZONE));
  }

  private static String time(String config) {
    return config.substring(0, config.lastIndexOf('/')) + "/time";
  }

  /** The time zone comes first, because only the node knows which zones it has. */
  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    List<ApiCall> calls = new ArrayList<>();
    if (change.written().get(ZONE) instanceof Setting.Value(String zone)) {
      calls.add(ApiCall.put(time(row.path(change.id()))).with(ZONE, zone));
    }
    if (change.written().size() > calls.size()) {
      calls.addAll(super.calls(row, change, facts));
    }
    return calls;
  }

  @Override
  public boolean isListedBriefly() {
    return true;
  }
}
