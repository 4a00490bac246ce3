package pivm.cli.nodes;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.report.PrintableText;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.NodeStatus;

/** {@code pivm node show}: shows one node's versions, use, storages and guests. */
final class NodeShowCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.parameters("NODE", 1, 1, "its name").connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    String name = call.parsed().parameters().getFirst();
    SequencedMap<String, String> facts = new LinkedHashMap<>();
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      Inventory seen = connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
      Node node = seen.node(name);
      if (node == null) {
        throw new PivmException(
            ExitCode.FAILED,
            List.of(
                PrintableText.ended(
                    "There is no node " + name + NearestName.hint(name, seen.nodes().keySet())),
                "All: pivm nodes"),
            null);
      }
      VisibilityNote.warn(call, seen, connection.user());
      facts.put("node", name);
      facts.put(
          "state",
          (node.online() ? "online" : "offline")
              + (seen.cluster().isOutOfService(name) ? ", out of service" : ""));
      if (node.online()) {
        addStatus(facts, node, NodeStatus.read(connection.proxmox(), name));
        facts.put(
            "storages",
            storages(connection.observer().details(seen, PlanningNeeds.room(List.of(name))), name));
      }
      seen.guests().values().stream()
          .filter(guest -> guest.node().equals(name))
          .forEach(guest ->
              facts.merge(
                  !node.online()
                      ? "guests"
                      : guest.template()
                          ? "templates"
                          : guest.power().name().toLowerCase(Locale.ROOT),
                  guest.asSubject().shortName(),
                  (some, more) -> some + ", " + more));
    }
    call.output().fields(facts);
    return ExitCode.DONE;
  }

  private static void addStatus(Map<String, String> facts, Node node, NodeStatus status) {
    facts.put(
        "uptime", SpelledTime.brief(Objects.requireNonNullElse(status.uptime(), Duration.ZERO)));
    facts.put("version", Objects.toString(status.version(), "unknown"));
    facts.put("kernel", Objects.toString(status.kernel(), "unknown"));
    NodeStatus.Cpu cpu = status.cpu();
    facts.put(
        "cpu", DisplayUnits.percent(node.cpu()) + " of " + cpu.threads() + " × " + cpu.model());
    facts.put(
        "memory",
        DisplayUnits.roughly(Objects.requireNonNullElse(status.memory().used(), 0L))
            + " of "
            + DisplayUnits.roughly(Objects.requireNonNullElse(status.memory().total(), 0L))
            + " in use");
  }

  private static String storages(Inventory seen, String node) {
    return seen.storages().values().stream()
        .filter(storage -> storage.onNode(node))
        .map(storage -> {
          Double full = new StoragePlace(storage, node, storage.use().get(node)).full();
          return storage.id()
              + (full == null ? " (use unknown)" : " (" + DisplayUnits.percent(full) + " full)");
        })
        .collect(Collectors.joining(", "));
  }
}
