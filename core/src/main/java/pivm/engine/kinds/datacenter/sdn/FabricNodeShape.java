package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.proxmox.ApiCall;

/** Each write of a fabric's node has to repeat the fabric's protocol. */
final class FabricNodeShape extends KeyedShape {
  FabricNodeShape() {
    super("node_id");
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    return super.calls(row, change, facts).stream()
        .map(call ->
            change.removes()
                ? call
                : call.with(
                    "protocol",
                    new SdnFacts(facts).field(SdnRows.FABRICS, row.owner(change.id()), "protocol")))
        .toList();
  }
}
