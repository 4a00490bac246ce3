package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.engine.answers.Troubles;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.cluster.NodeReport;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.plan.result.PlanningResult;

/**
 * Warns when a plan places guests on nodes that {@code cluster_status} shows as slow or at risk.
 */
record PlacementWarnings(ToolContext context) {
  /**
   * Returns a warning for each slow or at-risk node. Makes no API calls if the plan doesn't place
   * any guests.
   */
  List<String> of(PlanningResult planned) throws InterruptedException {
    Inventory seen = planned.inventory();
    var nodes = new TreeSet<String>();
    for (Step step : planned.plan().steps()) {
      switch (step.operation()) {
        case Operation.Create _, Operation.Clone _ -> nodes.add(step.node());
        case Operation.Migrate move -> nodes.add(move.target());
        default -> {}
      }
    }
    nodes.removeIf(node -> !seen.online(node));
    if (nodes.isEmpty()) {
      return List.of();
    }
    Troubles health = context.manager().ask(Troubles.of(seen, TroubleReader.Depth.FULL));
    List<String> lines = new ArrayList<>();
    for (NodeReport node : context.manager().ask(new NodeQuery(seen, nodes, NodeQuery.Part.HOUR))) {
      List<String> problems = new ArrayList<>();
      String shortage = node.shortage(context.dates());
      if (shortage != null) {
        problems.add(shortage);
      }
      health.risks().stream()
          .filter(risk -> node.name().equals(risk.node()))
          .forEach(risk -> problems.add(risk.sentence()));
      if (!problems.isEmpty()) {
        lines.add(
            "warning: "
                + node.name()
                + (shortage != null || isStrained(health, node.name())
                    ? " is overloaded: "
                    : " is at risk: ")
                + UntrustedText.sentence(String.join("; ", problems), seen)
                + ". Tell the user"
                + (seen.nodes().size() > 1 ? "; cluster_status shows the other nodes." : "."));
      }
    }
    return List.copyOf(lines);
  }

  private static boolean isStrained(Troubles health, String node) {
    return health.risks().stream()
        .filter(risk -> node.equals(risk.node()))
        .anyMatch(risk ->
            risk.cause() == ClusterHealth.Cause.CPU
                || risk.cause() == ClusterHealth.Cause.MEMORY_USED);
  }
}
