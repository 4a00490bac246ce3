package pivm.cli.plan;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.PivmException;
import pivm.engine.answers.ClusterCopies;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.NodeClock;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * Lets safety copies expire in a folder without timers. Their deletion is a plan of its own, so
 * that an old copy never counts as a difference, and never holds up a change.
 */
public record CopyExpiry(CommandCall call, ClusterManager manager) {

  /** The age of an old copy, in a folder that doesn't let them expire. */
  public static final int USUAL_DAYS = 30;

  /** Returns the time before which copies count as old. */
  public static Instant cutOff(CommandCall call, ClusterManager manager) {
    return cutOff(
        call, NodeClock.agreed(manager.connection().proxmox(), TimeSource.system().now()));
  }

  public static Instant cutOff(CommandCall call, Instant now) {
    Duration age = call.settings().duration(SettingKeys.EXPIRE_COPIES);
    return now.minus(age.isPositive() ? age : Duration.ofDays(USUAL_DAYS))
        .truncatedTo(ChronoUnit.SECONDS);
  }

  /** Follows a person's successful apply, whose result it never changes. */
  void offer() throws InterruptedException {
    if (!call.settings().duration(SettingKeys.EXPIRE_COPIES).isPositive()
        || !(manager.context().actor() instanceof Actor.Human)
        || !new Prompt(call).present()
        || call.output().json()
        || call.parsed().has("--yes")) {
      return;
    }
    try {
      var expire = new GuestActionPlanner.ExpireSnapshots(cutOff(call, manager));
      SortedSet<Integer> guests = unhindered(expire);
      if (!guests.isEmpty()) {
        call.printProgress(
            "\nSome safety copies have expired (" + SettingKeys.EXPIRE_COPIES.path() + "):");
        new ApplyFlow(call, manager, new Request.Act(guests, expire))
            .withoutConfirmations()
            .impatient()
            .apply();
      }
    } catch (PivmException | ProxmoxException failed) {
      call.printProgress("warning: old safety copies stay: " + failed.getMessage());
    }
  }

  /** Leaves out guests that are on hold, or whose copies only go with an approval. */
  private SortedSet<Integer> unhindered(GuestActionPlanner.ExpireSnapshots expire)
      throws InterruptedException {
    Observer observer = manager.connection().observer();
    var guests =
        new TreeSet<>(observer.observe(ObservationRequest.of(new TreeSet<>())).guests().keySet());
    guests.removeIf(vmid -> manager.declared().guests().guest(vmid) == null);
    guests.retainAll(ClusterCopies.read(observer, guests).withExpired(expire.before()));
    if (!guests.isEmpty()) {
      PlanningResult planned = manager.plan(new Request.Act(guests, expire)).planned();
      guests.retainAll(planned.reviewed().runnable().stream().map(Step::vmid).toList());
      guests.removeIf(vmid -> planned.request().activeHold(vmid) != null);
    }
    return guests;
  }

  /** Tells a person what a guest's first safety snapshot means for their work in Proxmox. */
  void noteNewSnapshots(PlanningResult planned) {
    if (!call.settings().duration(SettingKeys.EXPIRE_COPIES).isPositive()
        || !EditOffer.isAttended(call)) {
      return;
    }
    String vmids =
        planned.reviewed().plan().steps().stream()
            .filter(step ->
                step.operation() instanceof Operation.TakeSnapshot taken
                    && taken.name().equals(OwnSnapshot.NAME))
            .flatMap(step -> Stream.ofNullable(planned.inventory().guest(step.vmid())))
            .filter(guest -> List.of().equals(guest.snapshots()))
            .map(guest -> Integer.toString(guest.vmid()))
            .collect(Collectors.joining(","));
    if (!vmids.isEmpty()) {
      call.printProgress(
          "note: the snapshot expires after "
              + call.settings().text(SettingKeys.EXPIRE_COPIES)
              + ". Before you move a disk or make a template in Proxmox: pivm snapshot "
              + vmids
              + " "
              + OwnSnapshot.NAME
              + " --delete");
    }
  }
}
