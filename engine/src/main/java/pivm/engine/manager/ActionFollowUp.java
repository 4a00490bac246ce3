package pivm.engine.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.HighAvailability;

/**
 * Determines which fields of an entry must change after an action, so that the next apply doesn't
 * revert the action.
 */
public final class ActionFollowUp {
  /**
   * For each entry that declares a different value, returns the fields to change. The fields are
   * written as a user would type them.
   */
  public static SortedMap<Integer, List<String>> fields(
      DesiredState entries, GuestActionPlanner action) {
    SortedMap<Integer, List<String>> fields = new TreeMap<>();
    DesiredGuest.Power power = action.power();
    for (DesiredGuest guest : entries.guests()) {
      List<String> assignments = power == null ? new ArrayList<>() : switched(guest, power);
      if (action instanceof GuestActionPlanner.Migrate(String node)
          && guest.node() != null
          && !guest.node().equals(node)) {
        assignments.add("node=" + node);
      }
      if (!assignments.isEmpty()) {
        fields.put(guest.vmid(), assignments);
      }
    }
    return fields;
  }

  private static List<String> switched(DesiredGuest guest, DesiredGuest.Power power) {
    List<String> assignments = new ArrayList<>();
    boolean declared =
        guest.power() == DesiredGuest.Power.RUNNING || guest.power() == DesiredGuest.Power.STOPPED;
    if (declared && guest.power() != power) {
      assignments.add("state=" + power.name().toLowerCase(Locale.ROOT));
    }
    // Starting or stopping a guest under HA changes its requested HA state (pve-ha-manager,
    // src/PVE/HA/Config.pm), unless HA ignores the guest.
    HighAvailability ha = guest.ha();
    String state = ha == null ? null : ha.state();
    String wanted = power == DesiredGuest.Power.RUNNING ? "started" : "stopped";
    if (state != null && !List.of("none", "ignored", wanted).contains(state)) {
      assignments.add("ha.state=" + wanted);
    }
    return assignments;
  }

  private ActionFollowUp() {}
}
