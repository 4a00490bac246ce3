package pivm.cli.kit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.model.settings.KitKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitDestination;
import pivm.engine.procedures.kit.KitWriter;
import pivm.engine.store.RecordCodec;
import pivm.gitops.cluster.ManagedCluster;
import pivm.proxmox.json.Json;

/** A kit that was gathered and stored. */
record KitRun(Kit kit, KitWriter.Outcome outcome) {
  /**
   * @param always false to write it only where it differs from the last one
   */
  static KitRun of(
      ClusterManager manager,
      @Nullable ManagedCluster followed,
      List<KitDestination> destinations,
      boolean always)
      throws IOException, InterruptedException {
    Kit kit = new KitSources(manager, followed).gather();
    var writer =
        new KitWriter(
            kit,
            manager.context().store(),
            manager.workspace().settings().integer(KitKeys.KEEP),
            manager.connection().node() != null);
    return new KitRun(kit, writer.write(destinations, always));
  }

  ExitCode exit() {
    return outcome.copies().isEmpty()
        ? ExitCode.FAILED
        : outcome.failures().isEmpty() && kit.summary().unread().isEmpty()
            ? ExitCode.DONE
            : ExitCode.PARTLY_DONE;
  }

  /** Returns what somebody has to look into. */
  List<String> problems() {
    List<String> problems = new ArrayList<>(outcome.failures());
    kit.summary().unread().forEach(what -> problems.add("The kit lacks " + what));
    if (outcome.copies().stream().allMatch(copy -> copy.risk() != null)) {
      problems.addAll(risks());
    }
    return problems;
  }

  private List<String> risks() {
    return outcome.copies().stream()
        .filter(copy -> copy.risk() != null)
        .map(copy -> copy.destination() + " would be lost with the cluster: " + copy.risk() + ".")
        .toList();
  }

  Json json() {
    return RecordCodec.COMMON.write(outcome).with("kit", KitText.json(kit));
  }

  void print(CommandCall call) {
    outcome.written().forEach(copy -> call.output().line("Wrote " + copy.path()));
    outcome.current().forEach(copy -> call.printProgress(copy.path() + " is up to date."));
    if (!outcome.written().isEmpty() && !call.quiet()) {
      KitText.contents(kit).forEach(call.output()::line);
    }
    risks().forEach(risk -> call.printProgress("warning: " + risk));
    (call.quiet() ? problems() : outcome.failures()).forEach(call::printReason);
  }
}
