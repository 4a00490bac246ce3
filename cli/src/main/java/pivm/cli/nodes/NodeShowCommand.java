package pivm.cli.nodes;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.cluster.NodeReport;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.orders.Manager;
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
  public ExitCode run(CommandCall call) throws InterruptedException {
    String name = call.parsed().parameters().getFirst();
    NodeReport report;
    try (Manager manager = call.manager()) {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      if (seen.node(name) == null) {
        throw new PivmException(
            ExitCode.FAILED,
            PrintableText.ended(
                "There is no node " + name + NearestName.hint(name, seen.nodes().keySet())),
            "All: pivm nodes");
      }
      VisibilityNote.warn(call, seen, manager);
      report =
          manager
              .ask(
                  new NodeQuery(
                      seen, List.of(name), NodeQuery.Part.STATUS, NodeQuery.Part.STORAGES))
              .getFirst();
    }
    Node node = report.node();
    SequencedMap<String, String> facts = new LinkedHashMap<>();
    facts.put("node", name);
    facts.put(
        "state",
        (node.online() ? "online" : "offline") + (report.outOfService() ? ", out of service" : ""));
    if (report.status() != null) {
      addStatus(facts, node, report.status());
    }
    if (node.online()) {
      facts.put(
          "storages",
          report.storages().stream().map(NodeShowCommand::use).collect(Collectors.joining(", ")));
    }
    for (ObservedGuest guest : report.guests()) {
      String state = guest.template() ? "templates" : guest.power().word();
      facts.merge(
          node.online() ? state : "guests",
          guest.asSubject().shortName(),
          (some, more) -> some + ", " + more);
    }
    call.output().fields(facts);
    return call.printUnread(report.unread());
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

  private static String use(StoragePlace place) {
    Double full = place.full();
    return place.storage().id()
        + (full == null ? " (use unknown)" : " (" + DisplayUnits.percent(full) + " full)");
  }
}
