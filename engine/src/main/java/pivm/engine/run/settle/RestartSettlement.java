package pivm.engine.run.settle;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.Hold;
import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.progress.CallSettlement;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;

/**
 * Decides if a container must be started again after an interrupted run shut it down for a restart.
 * The container isn't started if someone else has changed its state in the meantime.
 */
public final class RestartSettlement {

  /** Tasks that change a container's state; backups and console sessions don't count. */
  private static final List<String> OTHERS =
      List.of(
          "vzstart",
          "vzstop",
          "vzshutdown",
          "vzreboot",
          "vzsuspend",
          "vzresume",
          "vzmigrate",
          "vzsnapshot",
          "vzdelsnapshot",
          "vzrollback",
          "vzrestore",
          "vzclone",
          "vztemplate",
          "vzdestroy",
          "move_volume",
          "resize");

  private final CurrentGuestReader guests;
  private final TaskFollower tasks;

  public RestartSettlement(CurrentGuestReader guests, TaskFollower tasks) {
    this.guests = guests;
    this.tasks = tasks;
  }

  /**
   * The result of the check.
   *
   * @param node the container's node
   * @param settled the reason not to start it; null to start it
   */
  public record Finding(String node, @Nullable CallSettlement settled) {}

  /**
   * Checks the container.
   *
   * @param own the tasks of the run
   * @param hold the hold on the container; null for none
   * @throws ProxmoxException if it can't be read
   */
  public Finding inspect(
      JournalRecord.Intent shutdown, Collection<String> own, @Nullable Hold hold) {
    int vmid = shutdown.operation().vmid();
    ObservedGuest guest = guests.find(vmid);
    return guest == null
        ? new Finding(shutdown.node(), new CallSettlement.Unclear("container " + vmid + " is gone"))
        : new Finding(guest.node(), settled(guest, shutdown, own, hold));
  }

  private @Nullable CallSettlement settled(
      ObservedGuest guest,
      JournalRecord.Intent shutdown,
      Collection<String> own,
      @Nullable Hold hold) {
    if (guest.running()) {
      return new CallSettlement.Done(guest.subject() + " is running again", List.of());
    }
    if (guest.lock() != null) {
      return new CallSettlement.OutOfReach(
          guest.subject() + " is locked (" + guest.lock() + "); the next run starts it");
    }
    if (hold != null && hold.since().isAfter(shutdown.at())) {
      return left(guest, "it has been put on hold");
    }
    Upid other = other(guest, shutdown, own);
    return other == null ? null : left(guest, other.user() + " has changed it");
  }

  private static CallSettlement left(ObservedGuest guest, String why) {
    return new CallSettlement.Unclear(
        guest.subject()
            + " was shut down for a restart and stays stopped, because "
            + why
            + "; to start it: pivm guest start "
            + guest.vmid());
  }

  private @Nullable Upid other(
      ObservedGuest guest, JournalRecord.Intent shutdown, Collection<String> own) {
    Instant since =
        own.stream()
            .map(Upid::parse)
            .filter(task -> task != null && task.id().equals(Integer.toString(guest.vmid())))
            .map(Upid::startTime)
            .max(Instant::compareTo)
            .orElse(shutdown.at());
    return tasks.begun(shutdown.node(), Integer.toString(guest.vmid()), OTHERS, since).stream()
        .filter(task -> !own.contains(task.text()))
        .findFirst()
        .orElse(null);
  }
}
