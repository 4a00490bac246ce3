package pivm.cli.nodes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.UpdateParts;
import pivm.engine.store.Store;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** The results of the last container and host updates, as recorded on this machine. */
final class LastUpdates {

  /**
   * The last results of an update command.
   *
   * @param things number of containers or nodes with a result
   * @param bad the first unsuccessful one, with its summary; empty if all succeeded
   * @param age the age of the latest result
   */
  record Line(String word, int things, String bad, Duration age) {
    /** The label shown by {@code pivm status}. It has to fit into its column. */
    String label() {
      return switch (word) {
        case "containers" -> "patching";
        case "vms" -> "VM patches";
        default -> word;
      };
    }

    String text() {
      return CountedNouns.of(things, "result")
          + ", the latest "
          + SpelledTime.brief(age)
          + " old"
          + (bad.isEmpty() ? "" : "; " + bad);
    }

    Json.Obj form() {
      return Json.object()
          .put("results", things)
          .put("failed", bad)
          .put("age", age.toSeconds())
          .build();
    }
  }

  /** Returns the results of the commands that have been run on this machine. */
  static List<Line> of(CommandCall call, Store store) {
    Instant now = TimeSource.system().now();
    Json.Arr containers =
        UpdateParts.containers(call.workspace(), store, NodeShell.none()).last(null, now);
    Json.Arr hosts = UpdateParts.hosts(store, NodeShell.none(), null).last(null, now);
    Json.Arr vms =
        UpdateParts.containers(call.workspace(), store, NodeShell.none())
            .last(GuestType.QEMU, null, now);
    return List.of(
            line("containers", "subject", containers),
            line("vms", "subject", vms),
            line("hosts", "node", hosts))
        .stream()
        .filter(line -> line.things() > 0)
        .toList();
  }

  private static Line line(String word, String name, Json.Arr results) {
    String bad = "";
    long youngest = Long.MAX_VALUE;
    for (Json.Obj result : results.objects()) {
      youngest = Math.min(youngest, result.integer("age", 0));
      if (bad.isEmpty() && result.has("good") && !result.flag("good")) {
        bad = result.text(name, "") + ": " + result.text("summary", "");
      }
    }
    return new Line(word, results.objects().size(), bad, Duration.ofSeconds(youngest));
  }

  private LastUpdates() {}
}
