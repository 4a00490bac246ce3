package pivm.cli.guests;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manager.ClusterManager;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.request.Request;

/** {@code pivm rollback}: rolls a guest back to a snapshot. */
public final class RollbackCommand implements Command {
  private final FollowedCluster followed;

  RollbackCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST [SNAPSHOT]", 1, 2, "its VMID or name, and the snapshot as for --to")
        .value("--to", "SNAPSHOT", "default: the one that PIVM took before its last change");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {

    List<String> words = call.parsed().parameters();
    if (words.size() > 1 && call.parsed().has("--to")) {
      throw call.parsed().usage("name the snapshot only once");
    }
    try (ClusterManager manager = followed.acting(call)) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      String named = call.parsed().text("--to", words.size() > 1 ? words.get(1) : "");
      String snapshot = named.isEmpty() ? latest(vmid, manager) : named;
      Request request = new Request.Act(vmid, new GuestActionPlanner.Rollback(snapshot));
      Hold before = manager.books().holds().get(vmid);
      ExitCode exit = new ApplyFlow(call, manager, request).apply();
      Hold hold = manager.books().holds().get(vmid);
      if (hold != null && !hold.equals(before)) {
        call.printProgress(
            "Guest "
                + vmid
                + " is on hold until "
                + (hold.until() == null
                    ? "its manifest entry changes"
                    : call.output().dates().moment(hold.until()))
                + ". To release it earlier: pivm guest release "
                + vmid);
      }
      return exit;
    }
  }

  private static String latest(int vmid, ClusterManager manager) {
    Observer observer = manager.connection().observer();
    var vmids = new TreeSet<>(Set.of(vmid));
    ObservedGuest guest =
        observer
            .details(
                observer.observe(ObservationRequest.of(new TreeSet<>())),
                PlanningNeeds.snapshotsOf(vmids))
            .guest(vmid);
    List<Snapshot> all = guest == null ? null : guest.snapshots();
    Snapshot latest = all == null ? null : OwnSnapshot.latest(all);
    return latest == null ? OwnSnapshot.NAME : latest.name();
  }
}
