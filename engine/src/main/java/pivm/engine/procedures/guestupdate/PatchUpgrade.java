package pivm.engine.procedures.guestupdate;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.script.GuestSession;
import pivm.engine.run.workers.script.ScriptAnswer;

/** Upgrades one guest. */
final class PatchUpgrade {
  /**
   * Prefix of the journal entry that records the upgrade's id. The entry is written before the
   * upgrade starts.
   */
  static final String ID = "upgrade ";

  static final String STARTING = "starting it";
  static final String CUT_OFF =
      "its upgrade was interrupted; the next upgrade will try to repair the guest's package manager";

  private final PatchRun run;
  private final PatchOperation.Upgrading upgrade;
  private final WorkContext context;
  private final GuestSession guest;
  private final Instant since;

  PatchUpgrade(PatchRun run, Step step, PatchOperation.Upgrading upgrade, WorkContext context) {
    this.run = run;
    this.upgrade = upgrade;
    this.context = context;
    this.guest = run.guest(context, upgrade, step.node());
    this.since = context.now();
  }

  WorkEnd run() throws InterruptedException {
    if (upgrade.starts()) {
      context.mark(STARTING);
      TaskEnd started = guest.start();
      if (!started.ok()) {
        return WorkEnd.failed("it could not be started: " + started.exitStatus());
      }
    }
    String id = upgrade.vmid() + "-" + since.getEpochSecond();
    context.mark(ID + id);
    PatchResult result;
    try {
      String busy = guest.begin(id, upgrade.terms());
      if (busy != null) {
        return stopIfStarted(
            WorkEnd.skipped(
                "another upgrade (" + busy + ") is running in this guest; try again later"));
      }
      result = followed(id, deadline());
    } catch (GuestSession.DiskFullException full) {
      result = PatchResult.noSpace(String.valueOf(full.getMessage()));
    } catch (GuestSession.NoResponseException silent) {
      result = interrupted(silent);
      if (result == null) {
        return WorkEnd.unsettled(
            silent.getMessage() + "; its upgrade may still be running: check with `pivm resume`");
      }
    }
    var copy = new UpdateCopy(context, guest, run.start(), since);
    copy.note(result);
    String next = upgrade.terms().rollback() && result.needsRollback() ? "" : copy.next(result);
    result = rolledBack(result);
    run.keep(result, guest, since, context);
    return stopIfStarted(PatchRun.end(result, next));
  }

  private Instant deadline() {
    return since.plus(upgrade.terms().longest());
  }

  private PatchResult followed(String id, Instant deadline)
      throws GuestSession.NoResponseException, InterruptedException {
    ScriptAnswer answer = guest.follow(id, deadline);
    return switch (answer.state()) {
      case ENDED -> PatchResult.parse(answer.result());
      case RUNNING ->
          PatchResult.failed(
              "it did not finish within "
                  + CountedNouns.of(upgrade.terms().longest().toMinutes(), "minute")
                  + " and is still running; its log in the "
                  + upgrade.kind().noun()
                  + " is /var/lib/pivm-patch/"
                  + id
                  + "/log");
      case DIED -> PatchResult.failed(CUT_OFF);
      case UNSTARTED, ABSENT -> PatchResult.failed("it did not start");
    };
  }

  /**
   * Returns a failure if the guest has stopped during the upgrade and can therefore no longer
   * report a result.
   */
  private @Nullable PatchResult interrupted(GuestSession.NoResponseException silent) {
    return guest.running()
        ? null
        : PatchResult.failed("it was interrupted: " + silent.getMessage());
  }

  private PatchResult rolledBack(PatchResult result) {
    if (!upgrade.terms().rollback() || !result.needsRollback()) {
      return result;
    }
    String rollbackMessage =
        new PatchUndo(context, guest, run.start(), since).run(!upgrade.starts());
    return PatchUndo.withRollback(result, rollbackMessage);
  }

  /** Shuts the guest down if it was only started for the upgrade. */
  private WorkEnd stopIfStarted(WorkEnd end) {
    if (!upgrade.starts() || !guest.running()) {
      return end;
    }
    TaskEnd stopped = guest.shutdown();
    return stopped.ok()
        ? end
        : new WorkEnd(
            end.status() == StepStatus.DONE ? StepStatus.FAILED : end.status(),
            end.message() + "; it could not be shut down again: " + stopped.exitStatus());
  }
}
