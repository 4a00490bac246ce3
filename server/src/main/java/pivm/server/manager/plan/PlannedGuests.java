package pivm.server.manager.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Step;
import pivm.engine.report.GuestState;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestLine.StateReason;

/**
 * Lists the guests that are declared but don't exist, so that the guest counts on the pages match
 * the plan.
 */
public final class PlannedGuests {

  /**
   * @param states the states of all guests in the plan, by VMID
   * @param why the reasons for those states
   */
  public static List<GuestLine> of(
      ClusterCache.View view, Map<Integer, GuestState> states, Map<Integer, StateReason> why) {
    Map<Integer, String> nodes = new HashMap<>();
    for (Step step : view.planned().request().plan().steps()) {
      nodes.put(step.vmid(), step.node());
    }
    List<GuestLine> guests = new ArrayList<>();
    states.forEach((vmid, state) -> {
      DesiredGuest entry =
          view.planned().inventory().guest(vmid) == null
              ? view.planned().desired().guest(vmid)
              : null;
      if (entry != null && entry.power() != DesiredGuest.Power.TEMPLATE) {
        guests.add(
            new GuestLine(
                vmid,
                entry.type().manifestName(),
                Objects.requireNonNullElse(entry.hostname(), vmid.toString()),
                nodes.getOrDefault(vmid, Objects.requireNonNullElse(entry.node(), "")),
                memory(entry),
                false,
                null,
                state,
                why.getOrDefault(vmid, StateReason.NONE),
                List.of(),
                true));
      }
    });
    return List.copyOf(guests);
  }

  /**
   * Returns 0 if the entry doesn't set the memory; in that case, the size comes from Proxmox's
   * default or from a template.
   */
  private static long memory(DesiredGuest entry) {
    String mib = DeclaredField.declaredValue(entry, List.of("memory"));
    return mib != null && mib.matches("\\d{1,9}") ? Long.parseLong(mib) << 20 : 0;
  }

  private PlannedGuests() {}
}
