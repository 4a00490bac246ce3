package pivm.cli.guests;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.engine.ExitCode;
import pivm.engine.answers.StoredFiles;
import pivm.engine.model.inventory.Storage;
import pivm.engine.orders.Manager;
import pivm.engine.report.TextTable;

/** {@code pivm backup list}: lists each backup, also those of guests that no longer exist. */
final class BackupListCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST", 0, Integer.MAX_VALUE, "only these guests; a destroyed guest by its VMID")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> words = call.parsed().parameters();
    try (Manager manager = call.followed().acting()) {
      Set<Integer> vmids = words.isEmpty() ? Set.of() : manager.guests(words);
      StoredFiles stored = manager.ask(new StoredFiles.Backups(vmids));
      TextTable.Builder table =
          TextTable.of("VMID", "Backup", "Size", "Node", "Notes")
              .right("VMID", "Size")
              .noWrap("Size")
              .spare("Node", "Notes", "VMID");
      stored
          .files()
          .forEach(one ->
              table.row(
                  Integer.toString(one.owner()),
                  one.volume().id(),
                  DisplayUnits.roughly(one.volume().size()),
                  one.node(),
                  notes(one.volume())));
      call.output().table(table.build(), "No backups were found.");
      return call.printUnread(stored.unread());
    }
  }

  private static String notes(Storage.Volume backup) {
    return Stream.of(
            backup.damaged() ? "damaged" : "",
            backup.unfinished() ? "unfinished" : "",
            backup.guarded() ? "protected" : "",
            Objects.requireNonNullElse(backup.notes(), ""))
        .filter(word -> !word.isEmpty())
        .collect(Collectors.joining(", "));
  }
}
