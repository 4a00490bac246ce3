package pivm.engine.kinds.datacenter.ha;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.proxmox.ApiCall;

/** The calls for HA rules. */
final class AffinityShape extends KeyedShape {
  AffinityShape() {
    super("rule");
  }

  /** Proxmox ignores {@code disable=0}; only deleting the field enables a rule. */
  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    var written = new TreeMap<>(change.written());
    if (change.changes("disable")) {
      written.replace("disable", Setting.of("0"), new Setting.Unset());
    }
    if (HaRule.NODE_AFFINITY.equals(change.after().get("type"))
        && written.remove("affinity", Setting.of("positive"))
        && change.changes("affinity")) {
      // Older releases don't know this field for nodes, so its default is never sent.
      written.put("affinity", new Setting.Unset());
    }
    return super.calls(row, change.writing(written), facts);
  }

  /**
   * Proxmox checks a negative rule against the nodes that its HA manager knows, and that only
   * starts some time after the cluster gets its first HA guest.
   */
  @Override
  public @Nullable String awaitedBefore(ObjectOperation write, ObjectReader reader) {
    return Setting.of("negative").equals(write.values().get("affinity"))
            && !Setting.of("1").equals(write.values().get("disable"))
            && reader
                .call(ApiCall.get("/cluster/ha/status/manager_status"))
                .asObject()
                .get("manager_status")
                .asObject()
                .get("node_status")
                .asObject()
                .members()
                .isEmpty()
        ? "for the HA manager to start"
        : null;
  }
}
