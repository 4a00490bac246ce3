package pivm.cli.guests;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.engine.ExitCode;
import pivm.engine.answers.StoredFiles;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.orders.ClusterManager;
import pivm.engine.report.TextTable;

/** {@code pivm backup list}: lists each backup, also those of guests that no longer exist. */
record BackupListCommand(FollowedCluster followed) implements Command {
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
    try (ClusterManager manager = followed.acting(call)) {
      Set<Integer> vmids = words.isEmpty() ? Set.of() : manager.guests(words);
      Observer observer = manager.connection().observer();
      Inventory seen = observer.observe(ObservationRequest.of(new TreeSet<>()));
      StoredFiles stored = StoredFiles.read(observer, seen, Set.of("backup"));
      TextTable.Builder table =
          TextTable.of("VMID", "Backup", "Size", "Node", "Notes")
              .right("VMID", "Size")
              .noWrap("Size")
              .spare("Node", "Notes", "VMID");
      stored.files().stream()
          .filter(one -> words.isEmpty() || vmids.contains(one.owner()))
          .sorted(
              Comparator.comparingInt(StoredFiles.Item::owner)
                  .thenComparingLong(one -> -one.volume().created()))
          .forEach(one ->
              table.row(
                  Integer.toString(one.owner()),
                  one.volume().id(),
                  DisplayUnits.roughly(one.volume().size()),
                  one.node(),
                  notes(one.volume())));
      call.output().table(table.build(), "No backups were found.");
      List<UnreadPart> unread = new ArrayList<>(stored.unread());
      unread.addAll(hidden(seen, vmids));
      return call.printUnread(unread);
    }
  }

  /** Proxmox silently leaves out the backups that a token may not restore. */
  private static List<UnreadPart> hidden(Inventory seen, Set<Integer> vmids) {
    AccessRights rights = seen.rights();
    boolean guests =
        vmids.isEmpty()
            ? rights.has("/vms", "VM.Backup")
            : vmids.stream().allMatch(vmid -> rights.has("/vms/" + vmid, "VM.Backup"));
    return seen.storages().values().stream()
        .filter(BackupStatus::holdsBackups)
        .map(Storage::id)
        .filter(id ->
            !rights.has("/storage/" + id, "Datastore.Allocate")
                && !(guests && rights.has("/storage/" + id, "Datastore.AllocateSpace")))
        .map(id ->
            new UnreadPart(
                id,
                "Proxmox only lists backups for a token with VM.Backup and Datastore.AllocateSpace"))
        .toList();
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
