package pivm.engine.run.settle;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.Hold;
import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.progress.CallSettlement;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;

/** Finds out whether somebody else has taken a guest over since a run shut it down. */
public final class InterventionCheck {

  private static final Set<String> SHUTDOWNS = Set.of("vzshutdown", "qmshutdown");

  /** Tasks that change a guest's state; backups and console sessions don't count. */
  private static final List<String> OTHERS =
      Stream.concat(
              Stream.of(
                      "start",
                      "stop",
                      "shutdown",
                      "reboot",
                      "suspend",
                      "resume",
                      "snapshot",
                      "delsnapshot",
                      "rollback",
                      "restore",
                      "clone",
                      "template",
                      "destroy")
                  .flatMap(verb -> Stream.of("vz" + verb, "qm" + verb)),
              Stream.of("hastop", "vzmigrate", "qmigrate", "move_volume", "qmmove", "resize"))
          .toList();

  private final CurrentGuestReader guests;
  private final TaskFollower tasks;

  public InterventionCheck(CurrentGuestReader guests, TaskFollower tasks) {
    this.guests = guests;
    this.tasks = tasks;
  }

  /**
   * The result of the check.
   *
   * @param node the guest's node
   * @param settled the reason not to start it; null to start it
   */
  public record Finding(String node, @Nullable CallSettlement settled) {}

  /**
   * Checks the guest.
   *
   * @param steps the steps of the run
   * @param hold the hold on the guest; null for none
   * @throws ProxmoxException if it can't be read
   */
  public Finding inspect(
      JournalRecord.Intent shutdown, List<Run.StepRecord> steps, @Nullable Hold hold) {
    int vmid = shutdown.operation().vmid();
    ObservedGuest guest = guests.find(vmid);
    return guest == null
        ? new Finding(shutdown.node(), new CallSettlement.Unclear("guest " + vmid + " is gone"))
        : new Finding(guest.node(), settled(guest, shutdown, steps, hold));
  }

  private @Nullable CallSettlement settled(
      ObservedGuest guest,
      JournalRecord.Intent shutdown,
      List<Run.StepRecord> steps,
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
    Upid other = other(guest, shutdown, steps);
    return other == null ? null : left(guest, other.user() + " has changed it");
  }

  private static CallSettlement left(ObservedGuest guest, String why) {
    return new CallSettlement.Unclear(
        guest.subject()
            + " was shut down and stays stopped, because "
            + why
            + "; to start it: pivm guest start "
            + guest.vmid());
  }

  /** Returns a task that somebody else has started since the shutdown; null if there is none. */
  private @Nullable Upid other(
      ObservedGuest guest, JournalRecord.Intent shutdown, List<Run.StepRecord> steps) {
    String vmid = Integer.toString(guest.vmid());
    List<Upid> own =
        steps.stream()
            .flatMap(step -> step.upids().stream())
            .flatMap(text -> Stream.ofNullable(Upid.parse(text)))
            .filter(task -> task.id().equals(vmid))
            .toList();
    Instant since = own.stream().map(Upid::startTime).max(Instant::compareTo).orElse(shutdown.at());
    // HA shuts the guest down in a task of its own.
    boolean knowsShutdown = own.stream().anyMatch(task -> SHUTDOWNS.contains(task.type()));
    return tasks.begun(shutdown.node(), vmid, OTHERS, since).stream()
        .filter(task -> !own.contains(task))
        .filter(task -> knowsShutdown || !SHUTDOWNS.contains(task.type()))
        .filter(task -> !own.isEmpty() || !isOfCommand(task, steps))
        .findFirst()
        .orElse(null);
  }

  /**
   * A node's commands don't tell their tasks' ids, so those are recognized by their time. A task
   * that powers the guest off or on is never the run's.
   */
  private static boolean isOfCommand(Upid task, List<Run.StepRecord> steps) {
    return !Set.of("vzstop", "vzstart", "qmstop", "qmstart").contains(task.type())
        && steps.stream()
            .filter(step -> task.id().equals(Integer.toString(step.vmid())))
            .flatMap(step -> Stream.ofNullable(step.outcome()))
            .anyMatch(end -> !task.startTime().isAfter(end.at()));
  }
}
