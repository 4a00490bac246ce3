package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.answers.cluster.OutageQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.outage.Outage;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.report.NameList;
import pivm.engine.report.OutageText;
import pivm.proxmox.json.Json;

/**
 * {@code cluster_status} with {@code if_down}: predicts what happens if a node fails or the power
 * is cut.
 */
record OutageTool(ToolContext context) {
  private static final int MOST_NAMED = 20;

  /**
   * @param down a node, or {@code all}
   */
  ToolAnswer answer(String down) throws InterruptedException {
    Inventory seen = context.seen();
    OutageForecast forecast = context.manager().ask(new OutageQuery(seen));
    Outage outage = down.equalsIgnoreCase("all") ? forecast.powerCut() : forecast.failure(down);
    if (outage == null) {
      return ToolAnswer.error(
          "if_down must be all or an online node: "
              + String.join(", ", seen.nodes().keySet().stream().filter(seen::online).toList())
              + ".");
    }
    List<String> lines = new ArrayList<>(List.of(OutageText.headline(outage)));
    lines.addAll(OutageText.remarks(outage));
    for (OutageText.SameOutcome group : new OutageText(context.dates()).groups(outage)) {
      String reason =
          group.reason().isEmpty() ? "" : " (" + UntrustedText.sentence(group.reason(), seen) + ")";
      lines.add(
          group.outcome()
              + reason
              + ": "
              + NameList.some(
                  group.guests().stream().map(GuestListTool::named).toList(), MOST_NAMED));
    }
    List<Integer> listed = outage.guests().stream().map(one -> one.guest().vmid()).toList();
    List<String> stopped =
        seen.guests().values().stream()
            .filter(guest ->
                guest.power() == PowerState.STOPPED
                    && !guest.template()
                    && !listed.contains(guest.vmid()))
            .filter(guest -> outage.node() == null || guest.node().equals(outage.node()))
            .map(GuestListTool::named)
            .toList();
    if (!stopped.isEmpty()) {
      lines.add(
          "not counted, because they are stopped now and don't start: "
              + NameList.some(stopped, MOST_NAMED));
    }
    lines.addAll(UntrustedText.unread(forecast.unread(), seen));
    return ToolAnswer.of(lines).with("outage", Json.texts(lines));
  }
}
