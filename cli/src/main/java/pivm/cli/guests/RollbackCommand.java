package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.cli.plan.ActionFlow;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.ClusterCopies;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.records.HoldsQuery;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.RollbackTarget;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ActionRequests;
import pivm.engine.rails.Hold;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.report.SameReasons;
import pivm.engine.request.Request;

/** {@code pivm rollback}: rolls a guest back to a snapshot or a safety backup. */
public final class RollbackCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST [SNAPSHOT]", 1, 2, "its VMID or name, and the snapshot as for --to")
        .value(
            "--to",
            "SNAPSHOT",
            "a snapshot, a backup's volume, or a time such as 2h, 14:00 or yesterday, for the newest snapshot until then (default: the safety copy from before PIVM's last change)");
    options.flag("--start", "start it afterwards, even if it was off");
    ApplyFlow.declare(options, CommandOptions.CONFIRM, "--without-backup").manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {

    List<String> words = call.parsed().parameters();
    if (words.size() > 1 && call.parsed().has("--to")) {
      throw call.parsed().usage("name the snapshot only once");
    }
    try (Manager manager = call.followed().acting()) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      String named = call.parsed().text("--to", words.size() > 1 ? words.get(1) : "");
      Request request = request(call, manager, vmid, named);
      Hold before = manager.ask(new HoldsQuery()).get(vmid);
      var flow = new ApplyFlow(call, manager, request);
      ExitCode exit = flow.apply();
      if (exit == ExitCode.DONE && request instanceof Request.Restore) {
        KeptBackups.print(call, manager, vmid, flow.outcome().prepared().planned().inventory());
      }
      ObservedGuest now =
          exit == ExitCode.DONE && call.parsed().has("--start")
              ? manager.ask(new InventoryQuery.One(vmid)).orElse(null)
              : null;
      if (now != null && !now.running()) {
        exit =
            new ActionFlow(call, manager)
                .runNext(new Request.Act(vmid, new GuestActionPlanner.Start()));
      }
      Hold hold = manager.ask(new HoldsQuery()).get(vmid);
      if (hold != null && !hold.equals(before)) {
        call.printProgress(
            "Guest "
                + vmid
                + " is on hold until "
                + (hold.until() == null
                    ? hold.isForAnyEntry() ? "it is released" : "its manifest entry changes"
                    : call.output().dates().moment(hold.until()))
                + (hold.isForAnyEntry() && hold.until() == null ? "" : ". To release it earlier")
                + ": pivm guest release "
                + vmid);
      }
      return exit;
    }
  }

  private static Request request(CommandCall call, Manager manager, int vmid, String named)
      throws InterruptedException {
    var vmids = new TreeSet<>(Set.of(vmid));
    var copies = manager.ask(ClusterCopies.of(vmids));
    try {
      if (!named.isEmpty()) {
        return ActionRequests.rollback(vmids, copies.target(vmid, named, call.output().dates()));
      }
      SameReasons.unread(copies.unread()).forEach(call::printProgress);
      SafetyCopy copy = copies.wayBack(vmid);
      return ActionRequests.rollback(
          vmids, new RollbackTarget(copy == null ? OwnSnapshot.NAME : copy.id(), null));
    } catch (IllegalArgumentException wrong) {
      throw call.parsed().usage(String.valueOf(wrong.getMessage()));
    }
  }
}
