package pivm.cli.nodes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.cluster.NodeReport;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.orders.Manager;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.RebalancingMove;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.DateText;
import pivm.engine.report.LoadJson;
import pivm.engine.report.LoadText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/**
 * {@code pivm nodes}: shows the memory available for guests on each node. It uses the same
 * calculation as the safety rail for memory.
 */
public final class NodesCommand implements Command {
  /** The width of the bar; each cell represents 4 % of a node's memory. */
  private static final int CELLS = 25;

  @Override
  public void declare(CommandOptions options) {
    options.allClusters().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    CommandOutput output = call.output();
    Inventory seen;
    List<NodeReport> nodes;
    RebalancingMove relief;
    try (Manager manager = call.manager()) {
      seen = manager.ask(InventoryQuery.OUTLINE);
      VisibilityNote.warn(call, seen, manager);
      nodes = manager.ask(new NodeQuery(seen, seen.nodes().keySet(), NodeQuery.Part.HOUR));
      relief = output.json() ? null : manager.ask(new NodeQuery.Relief(seen)).orElse(null);
    }
    if (output.json()) {
      output.json(Json.array(nodes, NodesCommand::form));
      return ExitCode.DONE;
    }
    output.line(answer(nodes, seen, output.dates()));
    output.line("");
    output.table(table(nodes, call.settings().railPolicy()));

    if (relief != null) {
      call.printProgress(
          "\nNext: "
              + call.workspace()
                  .command("guest migrate " + word(relief.guest(), seen) + " " + relief.target()));
    }
    return ExitCode.DONE;
  }

  /**
   * Returns the guest's name, or its VMID if the name isn't unique or contains shell
   * metacharacters.
   */
  private static String word(ObservedGuest guest, Inventory seen) {
    boolean plain = guest.name().matches("[A-Za-z][A-Za-z0-9.-]*");
    long named =
        seen.guests().values().stream().filter(one -> one.name().equals(guest.name())).count();
    return plain && named == 1 ? guest.name() : Integer.toString(guest.vmid());
  }

  /** Describes the problems or, if there are none, names the node with the most free memory. */
  private static String answer(List<NodeReport> nodes, Inventory seen, DateText dates) {
    List<String> messages = new ArrayList<>();
    var headline = new ClusterHeadline().add(seen, Map.of(), dates, _ -> false);
    if (!headline.isEmpty()) {
      messages.add(headline.text());
    }
    for (NodeReport one : nodes) {
      if (one.outOfService() || !one.node().online()) {
        continue;
      }
      if (one.memory() == null) {
        messages.add("The memory of " + one.name() + " could not be read.");
      } else if (one.room() < 0) {
        String over = DisplayUnits.roughly(-one.room());
        messages.add(one.name() + " has no room: it is " + over + " over the limit.");
      }
    }
    for (NodeReport one : nodes) {
      String shortage = one.shortage(dates);
      if (shortage != null) {
        messages.add(one.name() + " " + shortage + ".");
      }
    }
    if (messages.isEmpty()) {
      NodeReport most = Collections.max(nodes, Comparator.comparingLong(NodeReport::room));
      messages.add(
          (nodes.size() == 1 ? "" : "All " + nodes.size() + " nodes are online. Most room: ")
              + most.name()
              + (nodes.size() == 1 ? " has room for " : ", ")
              + DisplayUnits.roughly(most.room())
              + ".");
    }
    return String.join(" ", messages);
  }

  private static TextTable table(List<NodeReport> nodes, RailPolicy policy) {
    TextTable.Builder table =
        TextTable.of(
                "Node", "Memory allocated", "Free", "Room", "Total", "CPU", "Waits for", "Running")
            .right("Free", "Room", "Total", "CPU")
            .spare("Memory allocated", "CPU", "Total", "Waits for");
    for (NodeReport one : nodes) {
      NodeMemory.Known memory = one.memory();
      if (memory == null) {
        String why = one.node().online() ? "unknown" : "offline";
        table.row(one.name(), why, "", "", "", "", "", running(one));
      } else {
        long free = Math.max(0, memory.total() - one.allocated());
        table.row(
            one.name(),
            bar(one.allocated(), memory.total(), policy.ramHeadroomPercent()),
            100 * free / memory.total() + " %",
            one.outOfService() ? "none" : DisplayUnits.roughly(one.room()),
            DisplayUnits.roughly(memory.total()),
            DisplayUnits.percent(one.node().cpu()),
            LoadText.waits(one.load()),
            running(one));
      }
    }
    return table.build();
  }

  /** Draws allocated memory, free memory, and the reserve that the rail keeps free. */
  private static String bar(long allocated, long total, int headroom) {
    int full = (int) Math.min(CELLS, (allocated * CELLS + total - 1) / total);
    int reserved = Math.min(CELLS - full, CELLS * headroom / 100);
    return "█".repeat(full) + "·".repeat(CELLS - full - reserved) + "░".repeat(reserved);
  }

  private static String running(NodeReport one) {
    return one.node().online()
        ? one.running() + " of " + one.withoutTemplates()
        : CountedNouns.of(one.withoutTemplates(), "guest");
  }

  private static Json.Obj form(NodeReport one) {
    NodeMemory.Known memory = one.memory();
    Double cpu = one.node().cpu();
    NodeLoad load = one.load();
    Json.Obj figures = load == null ? null : LoadJson.of(load);
    return Json.object()
        .put("node", one.name())
        .put("online", one.node().online())
        .put("outOfService", one.outOfService())
        .put("memory", memory == null ? Json.Null.NULL : Json.of(memory.total()))
        .put("allocated", memory == null ? Json.Null.NULL : Json.of(one.allocated()))
        .put("room", memory == null ? Json.Null.NULL : Json.of(one.room()))
        .put("cpu", cpu == null ? Json.Null.NULL : new Json.Num(Double.toString(cpu)))
        .put("running", one.running())
        .put("guests", one.withoutTemplates())
        .put("load", figures == null ? Json.Null.NULL : figures)
        .build();
  }
}
