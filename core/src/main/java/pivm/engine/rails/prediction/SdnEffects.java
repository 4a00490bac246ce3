package pivm.engine.rails.prediction;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import pivm.engine.model.firewall.SdnLayout;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;

/** What writing an SDN object does to routing, NAT and SDN's IP sets. */
public final class SdnEffects {
  private static final String ZONES = "sdn-zones";
  private static final String VNETS = "sdn-vnets";
  private static final String SUBNETS = "sdn-subnets";

  private SdnEffects() {}

  public static boolean changesLayout(ObjectOperation write) {
    return Set.of(ZONES, VNETS, SUBNETS).contains(write.kind().word())
        && (write.action() != ChangeAction.CHANGE
            || !Collections.disjoint(write.values().keySet(), SdnLayout.FIELDS));
  }

  static SdnLayout after(SdnLayout before, ObjectOperation write) {
    return new SdnLayout(
        after(ZONES, before.zones(), write),
        after(VNETS, before.vnets(), write),
        after(SUBNETS, before.subnets(), write));
  }

  private static Map<String, Map<String, String>> after(
      String kind, Map<String, Map<String, String>> before, ObjectOperation write) {
    if (!write.kind().word().equals(kind)) {
      return before;
    }
    var objects = new HashMap<>(before);
    objects.compute(
        write.id(),
        (_, old) ->
            write.action() == ChangeAction.DESTROY
                ? null
                : write.fields(old == null ? Map.of() : old));
    return objects;
  }
}
