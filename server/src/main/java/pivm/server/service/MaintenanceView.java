package pivm.server.service;

import java.util.List;
import pivm.engine.rails.move.Evacuation;

/**
 * The data for the page that empties a node or brings it back into service.
 *
 * @param state {@code out of service since 09:41, by mara@pam}; empty if it is in service
 * @param acts true if there is work to do and it can start once the user has made the required
 *     choices
 * @param time the estimate: {@code about 9 minutes}
 * @param window when the next maintenance window opens; empty if it is open, or there is none
 * @param scheduled a sentence about a maintenance that waits for its window; may be empty
 * @param rooms the effect on each affected node's free memory
 * @param guests all guests at their current locations; empty if there are too many to draw
 * @param guestMoves the affected guests
 * @param remarks further effects
 * @param risks reasons not to switch the node off
 * @param obstacles reasons why it can't be done
 * @param off names of the guests that are shut down until the node is back
 */
public record MaintenanceView(
    String node,
    boolean returns,
    String headline,
    String state,
    boolean acts,
    String time,
    String window,
    String scheduled,
    List<Overview.NodeView> nodes,
    List<PlanView.Room> rooms,
    List<GuestLine> guests,
    List<GuestMoveView> guestMoves,
    List<String> remarks,
    List<String> risks,
    List<String> obstacles,
    List<String> off) {

  /**
   * The effect of the maintenance on one guest.
   *
   * @param route {@code To pve-1}; empty if it doesn't move
   * @param target empty if the guest doesn't move, or if HA chooses the node
   * @param movesInWindow true if it can be moved during the maintenance window
   * @param reason why it can't move; may be empty
   */
  public record GuestMoveView(
      int vmid,
      String type,
      String name,
      Evacuation.MoveMethod method,
      String route,
      String target,
      boolean restarts,
      boolean movesInWindow,
      String reason) {
    public boolean moves() {
      return !route.isEmpty();
    }
  }
}
