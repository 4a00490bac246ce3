package pivm.engine.manager.order;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.HostOperation;
import pivm.engine.model.plan.PatchOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.report.NameList;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The guests and nodes that each scheduled update covered when it was approved. By the time the
 * update starts, a tag, name or VMID may refer to other guests.
 */
record ApprovedGuests(Store store) {
  private static final String DOCUMENT = "scheduled-guests";
  private static final int MOST_NAMED = 8;

  void keep(PlanRecord plan, PlanningResult approved) {
    Json guests = RecordCodec.COMMON.json(updated(approved));
    store.change(DOCUMENT, all -> all.asObject().with(plan.id(), guests));
  }

  /**
   * Explains which guests and nodes would now be updated without approval; null if there are none.
   */
  @Nullable String exceeded(PlanRecord plan, PlanningResult now) {
    Map<String, String> approved =
        RecordCodec.COMMON.map(String.class, store.read(DOCUMENT).asObject().get(plan.id()));
    List<String> others =
        updated(now).entrySet().stream()
            .filter(one -> !one.getValue().equals(approved.get(one.getKey())))
            .map(Map.Entry::getKey)
            .toList();
    return others.isEmpty()
        ? null
        : "It would now update guests or nodes that weren't in the approved plan, or have been replaced since: "
            + NameList.some(others, MOST_NAMED)
            + ".";
  }

  /** Forgets all plans except the given ones. */
  void keepOnly(Collection<String> plans) {
    store.change(DOCUMENT, all -> all.asObject().only(plans));
  }

  private static SortedMap<String, String> updated(PlanningResult planned) {
    var guests = new TreeMap<String, String>();
    for (Step step : planned.plan().steps()) {
      if (step.operation() instanceof PatchOperation) {
        ObservedGuest guest = planned.inventory().guest(step.vmid());
        guests.put(Integer.toString(step.vmid()), guest == null ? "" : GuestIdentity.of(guest));
      } else if (step.operation() instanceof HostOperation.Upgrade upgrade) {
        guests.put("node " + upgrade.node(), upgrade.node());
      }
    }
    return guests;
  }
}
