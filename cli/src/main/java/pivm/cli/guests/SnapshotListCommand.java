package pivm.cli.guests;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.orders.Manager;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.report.TextTable;

/** {@code pivm snapshot list}. */
final class SnapshotListCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 0, Integer.MAX_VALUE, "only these guests")
        .flag("--all", "list each scheduled snapshot")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> words = call.parsed().parameters();
    TextTable.Builder table =
        TextTable.of("VMID", "Guest", "Snapshot", "Taken", "Description")
            .right("VMID")
            .noWrap("Taken");
    List<UnreadPart> unread = new ArrayList<>();
    boolean each = call.parsed().has("--all") || call.output().json();
    try (Manager manager = call.followed().acting()) {
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      if (words.isEmpty()) {
        VisibilityNote.warn(call, seen, manager);
      }
      SortedSet<Integer> vmids =
          words.isEmpty() ? new TreeSet<>(seen.guests().keySet()) : manager.guests(words);
      Inventory detailed =
          manager.ask(new InventoryQuery.Details(seen, PlanningNeeds.snapshotsOf(vmids)));
      String place = manager.ask(new ConnectionQuery()).place();
      for (int vmid : vmids) {
        ObservedGuest guest = NamedGuest.in(detailed, vmid, place);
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
        var folded = FoldedSnapshots.of(vmid, snapshots);
        for (Snapshot one : each ? snapshots : folded.named()) {
          Instant taken = one.taken();
          table.row(
              Integer.toString(vmid),
              guest.name(),
              one.name(),
              taken == null ? "" : call.output().dates().moment(taken),
              one.description().strip());
        }
        if (!each && !folded.scheduled().isEmpty()) {
          table.row(
              Integer.toString(vmid),
              guest.name(),
              folded.scheduled().size() + " scheduled",
              call.output().dates().moment(folded.scheduled().getLast().taken()),
              "the oldest is from "
                  + call.output().dates().moment(folded.scheduled().getFirst().taken())
                  + "; --all lists each");
        }
      }
    }
    call.output().table(table.build(), "No snapshots were found.");
    return call.printUnread(unread);
  }
}
