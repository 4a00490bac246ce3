package pivm.engine.model.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.Operation;

/**
 * The steps that start a guest which a run has shut down: the second half of a container's restart,
 * and the start after a shutdown that was in vain.
 */
public final class RestartSteps {
  /**
   * Splits a restart into two steps.
   *
   * @param step the step that restarts the container
   * @return the shutdown, with the original step's id, and the start
   */
  public static List<Step> of(Step step, Operation.Reboot reboot) {
    int vmid = reboot.vmid();
    return List.of(
        step.with(new Operation.Shutdown(reboot.type(), vmid, reboot.timeoutSeconds())),
        new Step(
                start(vmid),
                List.of(step.id()),
                new Operation.Start(reboot.type(), vmid),
                step.node())
            .withLanes(step.lanes())
            .inStage(step.stage()));
  }

  /** Returns the id of the step that starts the container again. */
  public static String start(int vmid) {
    return vmid + "/start";
  }

  private static String shutdown(int vmid) {
    return vmid + "/reboot";
  }

  /** True if a step shuts down a guest that will be started again. */
  public static boolean begins(String step, Operation operation) {
    return operation instanceof Operation.Shutdown shutdown
        && step.equals(shutdown(shutdown.vmid()));
  }

  /** True if a step starts a guest that was shut down for a restart, or in vain. */
  public static boolean ends(Step step) {
    return step.operation() instanceof Operation.Start start
        && (step.after().contains(shutdown(start.vmid())) || startsAgain(step));
  }

  /** Returns the id of the step that starts a guest again after a shutdown of either kind. */
  public static String startAfter(String step, Operation shutdown) {
    return begins(step, shutdown) ? start(shutdown.vmid()) : startAgainId(shutdown.vmid());
  }

  /** Returns the step that starts a call's guest if it is off in vain. No plan contains it. */
  public static Step startAgain(Step call) {
    var start = new Operation.Start(((Operation.Call) call.operation()).type(), call.vmid());
    return new Step(startAgainId(call.vmid()), List.of(), start, call.node());
  }

  public static boolean startsAgain(Step step) {
    return step.id().equals(startAgainId(step.vmid()));
  }

  /** Returns the id of the step that starts a guest which is off in vain. */
  public static String startAgainId(int vmid) {
    return vmid + "/start-again";
  }

  /**
   * Returns the backup that follows a guest's shutdown, and whose failure starts the guest again.
   *
   * @param plan a plan's steps, in their order
   * @return null if there is none, or if the guest is meant to stay off
   */
  public static @Nullable String backupAfterShutdown(int vmid, List<StepId> plan) {
    List<StepId> rest =
        plan.stream()
            .filter(one -> one.vmid() == vmid && !one.is(Operation.RemoveBackup.class))
            .dropWhile(one -> !one.is(Operation.Shutdown.class))
            .skip(1)
            .toList();
    return rest.stream()
                .anyMatch(one ->
                    one.is(Operation.Start.class)
                        || one.is(Operation.Destroy.class)
                        || one.is(Operation.Create.class))
            && rest.getFirst().is(Operation.Backup.class)
        ? rest.getFirst().text()
        : null;
  }

  /**
   * Returns the steps that find a guest off but intact: those after its shutdown, up to and
   * including the first that can change its disks. For a guest that is neither destroyed nor
   * overwritten, that is only its backup.
   */
  public static List<StepId> whileIntact(int vmid, List<StepId> plan) {
    List<StepId> rest =
        plan.stream()
            .dropWhile(one -> one.vmid() != vmid || !one.is(Operation.Shutdown.class))
            .skip(1)
            .filter(one -> !one.is(Operation.RemoveBackup.class))
            .toList();
    List<StepId> own = rest.stream().filter(one -> one.vmid() == vmid).toList();
    if (own.stream()
        .noneMatch(one -> one.is(Operation.Destroy.class) || one.is(Operation.Create.class))) {
      return backupAfterShutdown(vmid, plan) == null ? List.of() : List.of(own.getFirst());
    }
    StepId change = own.stream().filter(one -> !leavesIntact(vmid, one)).findFirst().orElseThrow();
    boolean needsKeeper = change.is(Operation.HandOver.class);
    return rest.subList(0, rest.indexOf(change) + 1).stream()
        .filter(one -> one.vmid() == vmid || (needsKeeper && one.is(Operation.Create.class)))
        .toList();
  }

  /**
   * True if the result of one of the steps of {@link #whileIntact} ends the work and leaves the
   * guest intact, so that it is started again.
   *
   * @param accepted true if Proxmox may have begun to carry the step out
   */
  public static boolean endsInVain(int vmid, StepId step, StepStatus result, boolean accepted) {
    return switch (result) {
      case FAILED, REFUSED -> !accepted || leavesIntact(vmid, step);
      // Later steps are also skipped after an interruption, from which a resume goes on.
      case SKIPPED -> step.is(Operation.Backup.class);
      case DONE, CANCELLED, UNSETTLED -> false;
    };
  }

  private static boolean leavesIntact(int vmid, StepId step) {
    return step.vmid() != vmid
        || step.is(Operation.Backup.class)
        || step.is(Operation.DeleteSnapshot.class);
  }

  private RestartSteps() {}
}
