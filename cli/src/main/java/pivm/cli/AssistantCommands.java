package pivm.cli;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import pivm.cli.objects.FirewallEditCommand;
import pivm.cli.objects.ObjectEditCommand;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.orders.ShellEdits;
import pivm.engine.orders.assistant.AssistantGate;
import pivm.engine.orders.records.EmergencyStop;
import pivm.engine.rails.Actor;

/**
 * Extends the {@link AssistantGate} to the commands that change something without a run: manifests,
 * holds, settings. A command that isn't listed as harmless is checked.
 */
final class AssistantCommands {

  private static final Set<String> HARMLESS =
      Set.of(
          "status",
          "plan",
          "drift",
          "changes",
          "why",
          "history",
          "nodes",
          "storages",
          "backups",
          "health",
          "reach",
          "metrics",
          "preflight",
          "guest versions",
          "approvals",
          "network plan",
          "gitops status",
          "validate",
          "schema",
          "config",
          "doctor",
          "version",
          "completion",
          "approve",
          "assistant allow",
          "assistant log",
          "assistant stop",
          "assistant resume",
          "assistant run-scheduled",
          "mcp",
          "demo",
          "sim",
          "sim fault");

  private static final Set<String> EDITING_GUESTS =
      Set.of("guest add", "guest clone", "guest set", "guest resize", "import", "secret encrypt");

  /**
   * These take away safeguards or bypass the rails, and have no plan that a person could approve.
   */
  private static final Set<String> FOR_PEOPLE =
      Set.of(
          "uninstall",
          "kit renew",
          "guest console",
          "guest enter",
          "guest cp",
          "guest forget",
          "guest identify",
          "network confirm",
          "approve");

  private AssistantCommands() {}

  /** Runs a command, within the assistants' rules if an assistant has called it. */
  static ExitCode run(String name, Command command, CommandCall call)
      throws IOException, InterruptedException {
    Actor actor = Actors.of(call.shell());
    boolean harmless =
        (HARMLESS.contains(name) && !call.parsed().has("--withdraw"))
            || name.endsWith(" list")
            || name.endsWith(" show")
            || call.parsed().has("--dry-run")
            || call.parsed().has("--last");
    if (harmless || !(actor instanceof Actor.Assistant)) {
      return command.run(call);
    }
    if (name.equals("store copy")) {
      // Until the copy is made, opening the store only advises making it.
      Actors.needPerson(call, "do this");
    }
    List<ReadOnlyStore> known = ReadOnlyStore.orAll(call);
    known.forEach(one -> AssistantGate.check(one.shared(call).carryOut(EmergencyStop.SHARE)));
    if (FOR_PEOPLE.contains(name)) {
      Actors.needPerson(call, "do this");
    }
    if (command instanceof ObjectEditCommand
        || command instanceof FirewallEditCommand
        || (name.equals("import")
            && call.parsed().parameters().stream().anyMatch(word -> word.endsWith(".fw")))) {
      // A timer would apply the edit without the approval that assistants need.
      Actors.needPerson(call, "do this in a shell (assistants have the tool plan_change)");
    }
    if (!EDITING_GUESTS.contains(name)) {
      return command.run(call);
    }
    // A timer must never find an edit that isn't recorded yet, even if this process is killed.
    ScopedValue.Carrier recording =
        ShellEdits.watching(
            call.workspace(), call.caller(), known.stream().map(ReadOnlyStore::records).toList());
    try {
      return recording.call(() -> command.run(call));
    } catch (IOException | InterruptedException | RuntimeException failed) {
      throw failed;
    } catch (Exception impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
