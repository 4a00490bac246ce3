package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NodeAccess;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.plan.books.AppliedRecord;
import pivm.engine.plan.books.StartRecord;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstallParts;
import pivm.engine.procedures.install.PartRemover;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.report.TextTable;
import pivm.engine.store.FileStores;
import pivm.engine.store.Folders;
import pivm.engine.store.Store;

/**
 * {@code pivm uninstall}: removes everything that {@code pivm setup} created, according to the
 * setup record.
 */
public final class UninstallCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--purge", "also remove manifests, history and logs; asks for confirmation first")
        .value("--confirm", "ID", "the id printed by --purge");
    Machine.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    Machine machine = Machine.of(call);
    boolean purge = call.parsed().has("--purge");
    var parts =
        new InstallParts(
            machine.layout(), machine.setupRecord(), machine.systemd(), machine.proxmox());
    var remover = new PartRemover(machine.setupRecord(), parts::of);
    List<SetupRecord.Entry> plan = remover.plan(purge);
    if (plan.isEmpty() && !(purge && Files.exists(machine.layout().stateFolder()))) {
      call.printProgress("There is nothing to remove: pivm setup has not been run here.");
      return ExitCode.DONE;
    }
    show(call, remover.preview(plan));
    var purging = new PurgePreflight(machine);
    if (purge) {
      call.output().text("\n" + purging.text());
    }
    if (call.parsed().has("--dry-run")) {
      call.printProgress(
          "\nNothing was changed. The list above shows what pivm uninstall would remove.");
      return ExitCode.DONE;
    }
    if (purge) {
      Actors.needPerson(call, "remove manifests and history");
    }
    if (purge
        ? !purging.confirmed(call)
        : !new Prompt(call).confirmPlan("Remove this? Manifests and history are kept.")) {
      return ExitCode.UNCONFIRMED;
    }
    return carryOut(call, machine, remover, plan, purge ? purging.folders() : List.of());
  }

  private static void show(CommandCall call, List<PartRemover.Removal> plan) {
    TextTable.Builder table = TextTable.of("Step", "What", "Name");
    for (PartRemover.Removal one : plan) {
      boolean stays = !one.stayed().isEmpty();
      table.row(
          stays ? "keep" : "remove",
          one.entry().what(),
          one.entry().name() + (stays ? " (" + one.stayed() + ")" : ""));
    }
    call.output().table(table.build());
  }

  private static ExitCode carryOut(
      CommandCall call,
      Machine machine,
      PartRemover remover,
      List<SetupRecord.Entry> plan,
      List<Path> folders)
      throws IOException {
    List<PartRemover.Removal> stayed = new ArrayList<>();
    Path state = machine.layout().stateFolder();
    try (var _ = FileStores.lockAll(state, "uninstall")) {
      disableTimers(machine, plan);
      stayed.addAll(
          remover.carryOut(
              plan.stream().filter(entry -> !entry.kept()).toList(),
              gone -> printRemoval(call, gone)));
      machine.systemd().reload();
      if (stayed.stream().noneMatch(PartRemover.Removal::failed)) {
        for (Path folder : folders) {
          if (!folder.equals(state)) {
            deleteAll(folder);
          }
        }
        stayed.addAll(
            remover.carryOut(
                plan.stream().filter(SetupRecord.Entry::kept).toList(),
                gone -> printRemoval(call, gone)));
      }
    } catch (Store.Busy busy) {
      throw new PivmException(ExitCode.FAILED, busy, String.valueOf(busy.getMessage()));
    }
    boolean failed = stayed.stream().anyMatch(PartRemover.Removal::failed);
    if (folders.contains(state) && !failed) {
      deleteAll(state);
    }
    if (failed) {
      call.printProgress(
          "\nSome items could not be removed; see above. To retry, run the same command.");
      return ExitCode.PARTLY_DONE;
    }
    call.printProgress(
        folders.isEmpty()
            ? "\nManifests and history are kept: " + remainingFolders(machine.layout())
            : "");
    if (machine.node() != null) {
      printShared(call, machine.node());
    }
    return ExitCode.DONE;
  }

  /** Names what runs have left in the cluster, which other machines may still need. */
  private static void printShared(CommandCall call, NodeAccess node) {
    List<String> commands = new ArrayList<>();
    Path shared = node.pmxcfs().resolve("priv/pivm");
    if (Files.exists(shared)) {
      commands.add("rm -r " + shared);
    }
    node.pools().keySet().stream()
        .filter(pool ->
            List.of(Cluster.SECRETS_POOL, Cluster.SOURCE_POOL, AppliedRecord.POOL, StartRecord.POOL)
                    .contains(pool)
                || pool.startsWith(Cluster.HOLD_POOLS)
                || pool.startsWith(Cluster.REFUSAL_POOLS))
        .forEach(pool -> commands.add("pvesh delete /pools --poolid " + pool));
    if (!commands.isEmpty()) {
      call.printProgress(
          "The cluster keeps the records that all installations share. After removing the last one, run:");
      commands.forEach(command -> call.printProgress("  " + command));
    }
  }

  /** The record doesn't know the timers that somebody has enabled with {@code systemctl}. */
  private static void disableTimers(Machine machine, List<SetupRecord.Entry> plan)
      throws IOException {
    for (SetupRecord.Entry entry : plan) {
      if (entry.what().equals("file") && entry.name().endsWith(".timer")) {
        String name = entry.name().substring(entry.name().lastIndexOf('/') + 1);
        var timer =
            new TimerPart(machine.layout().at(InstallLayout.UNITS), name, machine.systemd());
        if (timer.isOn()) {
          timer.remove();
        }
      }
    }
  }

  private static void deleteAll(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      Folders.delete(folder);
    }
  }

  private static String remainingFolders(InstallLayout layout) {
    return Stream.of(layout.install(), layout.state())
        .filter(path -> Files.exists(layout.at(path)))
        .reduce((one, other) -> one + " and " + other)
        .orElse("there are none");
  }

  private static void printRemoval(CommandCall call, PartRemover.Removal removal) {
    String description = removal.entry().what() + " " + removal.entry().name();
    call.printProgress(
        removal.stayed().isEmpty()
            ? "✓ removed " + description
            : (removal.failed() ? "✗ " : "· ") + description + " stays: " + removal.stayed());
  }
}
