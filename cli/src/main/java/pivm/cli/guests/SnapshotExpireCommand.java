package pivm.cli.guests;

import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.ClusterCopies;
import pivm.engine.answers.ExpiredCopies;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

/** {@code pivm snapshot expire}: deletes old safety copies. */
final class SnapshotExpireCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    BeforeOption.declare(options, "an age such as 7d, or a day such as 2026-12-17")
        .values("--guest", "GUEST", "only this guest, tag:NAME or pool:NAME");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    Instant given = BeforeOption.of(call);
    List<String> named = call.parsed().texts("--guest");
    try (Manager manager = call.followed().acting()) {
      Instant before = given != null ? given : manager.ask(new ExpiredCopies.OldBefore());
      var copies =
          manager.ask(
              ClusterCopies.of(
                  named.isEmpty()
                      ? new TreeSet<>(manager.ask(InventoryQuery.OUTLINE).guests().keySet())
                      : manager.guests(named)));
      ExitCode read = call.printUnread(copies.unread());
      SortedSet<Integer> guests = copies.withExpired(before);
      if (guests.isEmpty()) {
        call.printProgress(
            "No safety snapshot from before "
                + call.output().dates().moment(before)
                + " was found.");
        return read;
      }
      var request = new Request.Act(guests, new GuestActionPlanner.ExpireSnapshots(before));
      return ExitCode.of(List.of(read, new ApplyFlow(call, manager, request).apply()));
    }
  }
}
