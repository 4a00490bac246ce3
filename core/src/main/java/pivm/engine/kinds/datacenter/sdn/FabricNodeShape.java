package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.proxmox.ApiCall;

/** Each write of a fabric's node has to repeat the fabric's protocol, and with BGP its role. */
final class FabricNodeShape extends KeyedShape {
  FabricNodeShape() {
    super("node_id");
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    List<ApiCall> calls = super.calls(row, change, facts);
    if (change.removes()) {
      return calls;
    }
    String protocol =
        new SdnFacts(facts).field(SdnRows.FABRICS, row.owner(change.id()), "protocol");
    return calls.stream()
        .map(call -> call.with("protocol", protocol))
        .map(call -> protocol.equals("bgp") ? call.with("role", "internal") : call)
        .toList();
  }
}
