package pivm.cli.guests;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.report.TextTable;

/** {@code pivm snapshot list}. */
record SnapshotListCommand(FollowedCluster followed) implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 0, Integer.MAX_VALUE, "only these guests").connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> words = call.parsed().parameters();
    TextTable.Builder table =
        TextTable.of("VMID", "Guest", "Snapshot", "Taken", "Description")
            .right("VMID")
            .noWrap("Taken");
    List<UnreadPart> unread = new ArrayList<>();
    try (ClusterManager manager = followed.acting(call)) {
      Observer observer = manager.connection().observer();
      Inventory seen = observer.observe(ObservationRequest.of(new TreeSet<>()));
      if (words.isEmpty()) {
        VisibilityNote.warn(call, seen, manager.connection().user());
      }
      SortedSet<Integer> vmids =
          words.isEmpty() ? new TreeSet<>(seen.guests().keySet()) : manager.guests(words);
      Inventory detailed = observer.details(seen, PlanningNeeds.snapshotsOf(vmids));
      for (int vmid : vmids) {
        ObservedGuest guest = NamedGuest.in(detailed, vmid, manager.connection().place());
        List<Snapshot> snapshots = guest.snapshots();
        if (snapshots == null) {
          unread.add(
              new UnreadPart(
                  guest.asSubject(),
                  seen.online(guest.node())
                      ? "the snapshots can't be read"
                      : guest.node() + " is offline"));
          continue;
        }
        for (Snapshot one : snapshots) {
          Instant taken = one.taken();
          table.row(
              Integer.toString(vmid),
              guest.name(),
              one.name(),
              taken == null ? "" : call.output().dates().moment(taken),
              one.description().strip());
        }
      }
    }
    call.output().table(table.build(), "No snapshots were found.");
    return call.printUnread(unread);
  }
}
