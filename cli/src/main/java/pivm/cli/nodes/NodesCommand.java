package pivm.cli.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.LoadReader;
import pivm.engine.observe.MoveReading;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.RebalancingMove;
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

  /**
   * A node, and how much memory it has left for new guests.
   *
   * @param memory null if unknown
   * @param room the room left, in bytes; negative if more is allocated than the rail allows
   */
  private record NodeCapacity(
      Node node, NodeMemory.@Nullable Known memory, long allocated, long room) {

    static NodeCapacity of(Inventory seen, Node node, RailPolicy policy) {
      NodeMemory.Known memory = NodeMemory.of(seen, node.name()).known();
      if (memory == null) {
        return new NodeCapacity(node, null, 0, 0);
      }
      long allocated = memory.promised(policy.ramBasis());
      return new NodeCapacity(node, memory, allocated, RebalancingMove.room(memory, policy));
    }
  }

  @Override
  public void declare(CommandOptions options) {
    options.allClusters().connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    RailPolicy policy = call.settings().railPolicy();
    Inventory seen;
    RebalancingMove relief;
    Map<String, NodeLoad> loads = new TreeMap<>();
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      seen = connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
      VisibilityNote.warn(call, seen, connection.user());
      List<String> online =
          seen.nodes().values().stream().filter(Node::online).map(Node::name).toList();
      new LoadReader(connection.proxmox())
          .nodes(online)
          .forEach(load -> loads.put(load.node(), load));
      relief =
          call.output().json() ? null : MoveReading.relief(connection.observer(), seen, policy);
    }
    List<NodeCapacity> nodes = new ArrayList<>();
    seen.nodes().values().forEach(node -> nodes.add(NodeCapacity.of(seen, node, policy)));
    CommandOutput output = call.output();
    if (output.json()) {
      output.json(Json.array(nodes.stream().map(node -> (Json) form(node, seen, loads)).toList()));
      return ExitCode.DONE;
    }
    output.line(answer(nodes, seen, loads, new LoadText(output.dates())));
    output.line("");
    output.table(table(nodes, seen, policy, loads));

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
  private static String answer(
      List<NodeCapacity> nodes, Inventory seen, Map<String, NodeLoad> loads, LoadText text) {
    List<String> messages = new ArrayList<>();
    if (Boolean.FALSE.equals(seen.cluster().quorate())) {
      messages.add("The cluster has no quorum: nothing can be changed.");
    }
    for (NodeCapacity one : nodes) {
      if (seen.cluster().isOutOfService(one.node().name())) {
        messages.add(one.node().name() + " is out of service.");
      } else if (!one.node().online()) {
        messages.add(one.node().name() + " is offline.");
      } else if (one.memory() == null) {
        messages.add("The memory of " + one.node().name() + " could not be read.");
      } else if (one.room() < 0) {
        String over = DisplayUnits.roughly(-one.room());
        messages.add(one.node().name() + " has no room: it is " + over + " over the limit.");
      }
    }
    loads.forEach((name, load) -> {
      String shortage = text.shortage(load);
      if (shortage != null) {
        messages.add(name + " " + shortage + ".");
      }
    });
    if (messages.isEmpty()) {
      NodeCapacity most = nodes.getFirst();
      for (NodeCapacity one : nodes) {
        most = one.room() > most.room() ? one : most;
      }
      messages.add(
          (nodes.size() == 1 ? "" : "All " + nodes.size() + " nodes are online. Most room: ")
              + most.node().name()
              + (nodes.size() == 1 ? " has room for " : ", ")
              + DisplayUnits.roughly(most.room())
              + ".");
    }
    return String.join(" ", messages);
  }

  private static TextTable table(
      List<NodeCapacity> nodes, Inventory seen, RailPolicy policy, Map<String, NodeLoad> loads) {
    TextTable.Builder table =
        TextTable.of(
                "Node", "Memory allocated", "Free", "Room", "Total", "CPU", "Waits for", "Running")
            .right("Free", "Room", "Total", "CPU")
            .spare("Memory allocated", "CPU", "Total", "Waits for");
    for (NodeCapacity one : nodes) {
      NodeMemory.Known memory = one.memory();
      if (memory == null) {
        String why = one.node().online() ? "unknown" : "offline";
        table.row(one.node().name(), why, "", "", "", "", "", running(one.node(), seen));
      } else {
        long free = Math.max(0, memory.total() - one.allocated());
        table.row(
            one.node().name(),
            bar(one.allocated(), memory.total(), policy.ramHeadroomPercent()),
            100 * free / memory.total() + " %",
            seen.cluster().isOutOfService(one.node().name())
                ? "none"
                : DisplayUnits.roughly(one.room()),
            DisplayUnits.roughly(memory.total()),
            DisplayUnits.percent(one.node().cpu()),
            LoadText.waits(loads.get(one.node().name())),
            running(one.node(), seen));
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

  private static String running(Node node, Inventory seen) {
    long[] counts = counts(node, seen);
    return node.online() ? counts[0] + " of " + counts[1] : CountedNouns.of(counts[1], "guest");
  }

  /** Returns the number of running guests and the total number of guests on a node. */
  private static long[] counts(Node node, Inventory seen) {
    var nodeGuests =
        seen.guests().values().stream()
            .filter(guest -> guest.node().equals(node.name()) && !guest.template())
            .toList();
    return new long[] {nodeGuests.stream().filter(one -> one.running()).count(), nodeGuests.size()};
  }

  private static Json.Obj form(NodeCapacity one, Inventory seen, Map<String, NodeLoad> loads) {
    NodeMemory.Known memory = one.memory();
    Double cpu = one.node().cpu();
    long[] counts = counts(one.node(), seen);
    NodeLoad load = loads.get(one.node().name());
    Json.Obj figures = load == null ? null : LoadJson.of(load);
    return Json.object()
        .put("node", one.node().name())
        .put("online", one.node().online())
        .put("outOfService", seen.cluster().isOutOfService(one.node().name()))
        .put("memory", memory == null ? Json.Null.NULL : Json.of(memory.total()))
        .put("allocated", memory == null ? Json.Null.NULL : Json.of(one.allocated()))
        .put("room", memory == null ? Json.Null.NULL : Json.of(one.room()))
        .put("cpu", cpu == null ? Json.Null.NULL : new Json.Num(Double.toString(cpu)))
        .put("running", counts[0])
        .put("guests", counts[1])
        .put("load", figures == null ? Json.Null.NULL : figures)
        .build();
  }
}
