package pivm.engine.procedures.guestupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.guestupdate.PatchResult.Outcome;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.script.GuestSession;
import pivm.engine.run.workers.script.RunningServices;

/** Restarts one guest. */
final class PatchRestart {
  private static final Wait HEALTH = Wait.upTo(Duration.ofMinutes(1)).every(Duration.ofSeconds(5));

  private final PatchRun run;
  private final PatchOperation.Restarting reboot;
  private final WorkContext context;
  private final GuestSession guest;
  private final Instant since;

  PatchRestart(PatchRun run, Step step, PatchOperation.Restarting reboot, WorkContext context) {
    this.run = run;
    this.reboot = reboot;
    this.context = context;
    this.guest = run.guest(context, reboot, step.node());
    this.since = context.now();
  }

  WorkEnd run() throws InterruptedException {
    PatchResult result = run.result(reboot.vmid());
    boolean due;
    try {
      // The guest may have restarted since its upgrade, for example when it moved to another node.
      due = result == null || (result.reboot() != null && !guest.ask("restart").isBlank());
      result = result == null ? earlierUpgrade() : result;
    } catch (GuestSession.NoResponseException silent) {
      return WorkEnd.failed("PIVM can't tell whether it needs a restart: " + silent.getMessage());
    }
    if (result == null || result.reboot() == null) {
      return WorkEnd.done("no restart is needed");
    }
    if (due) {
      context.mark("restarting it");
      TaskEnd restarted = guest.reboot();
      if (!restarted.ok()) {
        return WorkEnd.failed("it could not be restarted: " + restarted.exitStatus());
      }
    }
    PatchResult after = result.afterRestart(List.of());
    String healthFailure = null;
    try {
      after = result.afterRestart(failedServices(result.services()));
      if (!after.down().isEmpty()) {
        guest.ask(Stream.concat(Stream.of("lost"), after.down().stream()).toArray(String[]::new));
      }
      healthFailure = healthProblem();
    } catch (GuestSession.NoResponseException silent) {
      healthFailure = "it has not responded since its restart: " + silent.getMessage();
    }
    if (healthFailure != null) {
      after = after.with(Outcome.UNHEALTHY, healthFailure);
    }
    var copy = new UpdateCopy(context, guest, run.start(), since);
    if (!after.good()) {
      copy.note(after);
    }
    String next = "";
    if (after.rollbackMayHelp() && reboot.terms().rollback()) {
      String rollbackMessage = new PatchUndo(context, guest, run.start(), since).run(true);
      after = PatchUndo.withRollback(after, rollbackMessage);
    } else {
      next = copy.next(after);
    }
    run.keep(after, guest, since, context);
    String done = due ? "restarted for " + result.reboot() : "it has restarted in the meantime";
    return after.good() ? WorkEnd.done(done) : WorkEnd.failed(done + "; " + after.summary() + next);
  }

  /**
   * Returns a preliminary result if the guest still needs a restart from an earlier run; otherwise
   * null.
   */
  private @Nullable PatchResult earlierUpgrade()
      throws GuestSession.NoResponseException, InterruptedException {
    String reason = guest.ask("restart").strip();
    return reason.isEmpty()
        ? null
        : PatchResult.restarting(reason, List.of(guest.ask("services").split("\\s+")));
  }

  /** Gives the services some time to start, then returns those that are still not running. */
  private List<String> failedServices(List<String> before)
      throws GuestSession.NoResponseException, InterruptedException {
    return context.await(
        HEALTH,
        () -> new RunningServices(before).missingFrom(RunningServices.parse(guest.ask("services"))),
        missing -> missing.isEmpty() ? null : "");
  }

  /** The reason why the health check fails; null if it passes. */
  private @Nullable String healthProblem()
      throws GuestSession.NoResponseException, InterruptedException {
    String check = reboot.terms().healthCheck();
    if (check == null) {
      return null;
    }
    String problem =
        context.await(
            HEALTH,
            () -> guest.ask("health", check).strip(),
            output -> output.startsWith("health 0") ? null : "");
    if (problem.startsWith("health 0")) {
      return null;
    }
    context.log(problem.replaceFirst("^health \\d+ *", ""));
    return "its health check has been failing since its restart, "
        + problem.replaceFirst("(?s)^health (\\d+).*", "ending with $1");
  }
}
