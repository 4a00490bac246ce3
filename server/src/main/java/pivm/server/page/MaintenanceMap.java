package pivm.server.page;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.server.service.GuestLine;
import pivm.server.service.MaintenanceView;
import pivm.server.service.MaintenanceView.GuestMoveView;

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
  static Html of(MaintenanceView seen, List<GuestMoveView> stuck) {
    if (seen.guests().isEmpty()) {
      return Html.NONE;
    }
    var moves = new HashMap<Integer, GuestMoveView>();
    seen.guestMoves().forEach(move -> moves.put(move.vmid(), move));
    List<GuestLine> drawn = new ArrayList<>(seen.guests());
    for (GuestLine guest : seen.guests()) {
      GuestMoveView move = moves.get(guest.vmid());
      if (move != null && !move.target().isEmpty() && !move.target().equals(guest.node())) {
        drawn.add(guest.on(move.target(), guest.running()));
      }
    }
    var pins = new HashMap<Integer, NodeMap.Pin>();
    stuck.forEach(move -> pins.put(move.vmid(), new NodeMap.Pin(pins.size() + 1, "stuck")));
    var paint =
        new NodeMap.Paint(guest -> fill(guest, moves.get(guest.vmid())), pins, seen.rooms());
    return NodeMap.of(seen.nodes(), drawn, paint, Html.when(!moves.isEmpty(), LEGEND));
  }

  private static String fill(GuestLine guest, @Nullable GuestMoveView move) {
    if (move == null || (!move.moves() && move.reason().isEmpty())) {
      return "q";
    }
    if (!move.moves()) {
      return "blocked";
    }
    return !guest.node().equals(move.target()) ? "moved" : move.restarts() ? "r" : "up";
  }

  private MaintenanceMap() {}
}
