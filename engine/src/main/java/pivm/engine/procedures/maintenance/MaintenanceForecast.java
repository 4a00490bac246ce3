package pivm.engine.procedures.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;

/**
 * The predicted effects of emptying a node or bringing it back, together with the corresponding
 * plan.
 *
 * @param out null if the node is in service
 * @param guests when the node is brought back, these are the guests that move back, start again or
 *     stay on other nodes
 * @param risks the reasons why the node should stay on even after the plan has run
 * @param remarks further effects, which are also notes of the plan
 * @param afterwards the effects on the nodes that take the guests
 */
public record MaintenanceForecast(
    Inventory inventory,
    @Nullable OutOfService out,
    boolean returns,
    Evacuation guests,
    DrainEstimate estimate,
    List<String> risks,
    List<String> remarks,
    List<String> afterwards,
    Plan plan) {

  public MaintenanceForecast {
    risks = List.copyOf(risks);
    remarks = List.copyOf(remarks);
    afterwards = List.copyOf(afterwards);
  }

  /** Returns the forecast for a node that can't be emptied because it is offline or unknown. */
  static MaintenanceForecast offline(
      Inventory inventory, @Nullable OutOfService out, Evacuation emptyEvacuation, Plan plan) {
    return new MaintenanceForecast(
        inventory,
        out,
        false,
        emptyEvacuation,
        DrainEstimate.NONE,
        List.of(),
        List.of(),
        List.of(),
        plan);
  }

  /**
   * The obstacles that would remain even if the user decided what to do with every guest that can't
   * be migrated.
   */
  public List<String> obstaclesBeyondChoices() {
    List<String> open =
        new ArrayList<>(new Evacuation(guests.node(), guests.of(MoveMethod.UNDECIDED)).obstacles());
    guests.fates().stream()
        .filter(move -> returns && move.way() == MoveMethod.UNDECIDED)
        .forEach(move -> open.add(MaintenancePlan.cannotReturn(move)));
    return plan.obstacles().stream()
        .map(Obstacle::message)
        .filter(one -> !open.contains(one))
        .toList();
  }

  /** True if the node is out of service and empty, and the cluster can keep working without it. */
  public boolean isSafe() {
    return !returns && out != null && plan.isEmpty() && risks.isEmpty();
  }

  /**
   * Summarizes the forecast in a sentence or two: {@code pve-2 can be empty in about 9 minutes.}
   */
  public String headline() {
    String node = guests.node();
    if (inventory.node(node) == null && out == null) {
      return "There is no node " + node + ".";
    }
    if (inventory.node(node) != null && !inventory.online(node)) {
      return node + (out == null ? " is offline." : " is out of service and offline.");
    }
    if (plan.isEmpty()) {
      if (returns) {
        return node + " is in service.";
      }
      return node
          + (guests.fates().isEmpty() ? " is empty. " : " is out of service. ")
          + (isSafe() ? "You can switch it off." : "Don't switch it off yet.");
    }
    List<String> costs = new ArrayList<>();
    count(costs, GuestMove::restarts, "container restarts", "containers restart");
    if (returns) {
      count(costs, move -> move.way() == MoveMethod.SHUT_DOWN, "guest starts", "guests start");
    }
    count(
        costs,
        move -> !move.moves() && !move.reason().isEmpty(),
        "guest can't move",
        "guests can't move");
    return node
        + (returns
            ? " can be back in "
            : guests.of(MoveMethod.STAYS).isEmpty()
                ? " can be empty in "
                : " can be out of service in ")
        + time()
        + "."
        + (costs.isEmpty() ? "" : " " + String.join(", ", costs) + ".")
        + (returns || guests.of(MoveMethod.UNDECIDED).isEmpty()
            ? ""
            : " That needs your decision first.");
  }

  /** The estimate in words: {@code about 9 minutes}. */
  public String time() {
    return "about "
        + CountedNouns.of(Math.max(1, Math.ceilDiv(estimate.takes().toSeconds(), 60)), "minute");
  }

  private void count(List<String> costs, Predicate<GuestMove> which, String one, String several) {
    int count = guests.vmids(which).size();
    if (count > 0) {
      costs.add(CountedNouns.of(count, one, several));
    }
  }

  /**
   * Returns the headline, each guest's destination, the guests that can't move, and the risks, as
   * sentences without a final full stop. These sentences depend on the load of the cluster, so they
   * are not part of the plan that a user approves.
   */
  public List<String> sentences() {
    List<String> lines = new ArrayList<>();
    lines.add(headline().replaceFirst("\\.$", ""));
    var routes = new TreeMap<String, List<String>>();
    for (GuestMove move : guests.fates()) {
      if (move.moves()) {
        routes.computeIfAbsent(route(move), _ -> new ArrayList<>()).add(move.guest().subject());
      }
    }
    routes.forEach((route, names) -> lines.add(route + ": " + String.join(", ", names)));
    lines.addAll(afterwards);
    guests.fates().stream()
        .filter(move ->
            (move.way() == MoveMethod.SHUT_DOWN || move.way() == MoveMethod.STAYS)
                && !move.reason().isEmpty())
        .forEach(move -> lines.add(move.guest().subject() + " can't move: " + move.reason()));
    if (!plan.steps().isEmpty() && !estimate.basis().isEmpty()) {
      lines.add(estimate.basis());
    }
    risks.forEach(risk -> lines.add("Not safe to switch off: " + risk));
    return lines;
  }

  /** Returns the heading under which a guest's move is listed: {@code To pve-1}. */
  public String route(GuestMove move) {
    if (returns) {
      return "From " + move.guest().node();
    }
    return move.way() == MoveMethod.BY_HA ? "To a node that HA chooses" : "To " + move.target();
  }
}
