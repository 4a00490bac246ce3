package pivm.server.page;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.server.service.GuestLine;
import pivm.server.service.MaintenanceView;
import pivm.server.service.MaintenanceView.GuestFate;

/**
 * Draws the guests that leave a node or return to it. Each guest is shown on both its current node
 * and its target node.
 */
final class MaintenanceMap {
  private static final Html LEGEND =
      Html.of(
          "<p class=\"legend\">{}{}{}{}</p>",
          key("up", 1, "arrives and keeps running"),
          key("r", 5, "arrives and restarts"),
          key("moved", 1, "leaves"),
          key("blocked", 1, "can’t move"));

  private static Html key(String fill, int round, String words) {
    return Html.of(
        "<span><svg viewBox=\"0 0 24 12\" width=\"24\" height=\"12\" aria-hidden=\"true\"><rect class=\"{}\" width=\"24\" height=\"12\" rx=\"{}\"/></svg>{}</span>",
        fill,
        round,
        words);
  }

  /**
   * @param stuck the guests that can't move, in the order of their numbers
   */
  static Html of(MaintenanceView seen, List<GuestFate> stuck) {
    if (seen.guests().isEmpty()) {
      return Html.NONE;
    }
    var fates = new HashMap<Integer, GuestFate>();
    seen.fates().forEach(fate -> fates.put(fate.vmid(), fate));
    List<GuestLine> drawn = new ArrayList<>(seen.guests());
    for (GuestLine guest : seen.guests()) {
      GuestFate fate = fates.get(guest.vmid());
      if (fate != null && !fate.target().isEmpty() && !fate.target().equals(guest.node())) {
        drawn.add(guest.on(fate.target(), guest.running()));
      }
    }
    var pins = new HashMap<Integer, NodeMap.Pin>();
    stuck.forEach(fate -> pins.put(fate.vmid(), new NodeMap.Pin(pins.size() + 1, "stuck")));
    var paint =
        new NodeMap.Paint(guest -> fill(guest, fates.get(guest.vmid())), pins, seen.rooms());
    return NodeMap.of(seen.nodes(), drawn, paint, Html.when(!fates.isEmpty(), LEGEND));
  }

  private static String fill(GuestLine guest, @Nullable GuestFate fate) {
    if (fate == null || (!fate.moves() && fate.reason().isEmpty())) {
      return "q";
    }
    if (!fate.moves()) {
      return "blocked";
    }
    return !guest.node().equals(fate.target()) ? "moved" : fate.restarts() ? "r" : "up";
  }

  private MaintenanceMap() {}
}
