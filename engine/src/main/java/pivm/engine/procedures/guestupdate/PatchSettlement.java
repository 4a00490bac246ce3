package pivm.engine.procedures.guestupdate;

import java.time.Duration;
import java.time.Instant;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.script.GuestSession;
import pivm.engine.run.workers.script.ScriptAnswer;
import pivm.proxmox.Upid;

/** Determines the result of an upgrade whose run was interrupted. */
final class PatchSettlement {
  /**
   * Once this much time has passed, PIVM no longer rolls back automatically; a user has to request
   * the rollback.
   */
  private static final Duration LATEST = Duration.ofHours(3);

  private final PatchRun run;
  private final CutOff cutOff;
  private final PatchOperation.Upgrading upgrade;
  private final WorkContext context;
  private final GuestSession guest;

  PatchSettlement(
      PatchRun run, CutOff cutOff, PatchOperation.Upgrading upgrade, WorkContext context) {
    this.run = run;
    this.cutOff = cutOff;
    this.upgrade = upgrade;
    this.context = context;
    this.guest = run.guest(context, upgrade, cutOff.node());
  }

  CallSettlement settle() throws InterruptedException {
    String id = null;
    for (String mark : cutOff.marks()) {
      id = mark.startsWith(PatchUpgrade.ID) ? mark.substring(PatchUpgrade.ID.length()) : id;
    }
    if (cutOff.marks().contains(PatchUndo.MARK)) {
      return rolledBack();
    }
    if (id == null) {
      stopIfStarted();
      return new CallSettlement.NotDone("its upgrade was not started");
    }
    if (!guest.running()) {
      return failed(
          PatchResult.failed(
              "it is no longer running, so any upgrade that was in progress has been interrupted"));
    }
    try {
      Instant deadline = context.now().plus(upgrade.terms().longest());
      return settled(guest.follow(id, deadline));
    } catch (GuestSession.NoResponseException silent) {
      return new CallSettlement.OutOfReach(String.valueOf(silent.getMessage()));
    }
  }

  private CallSettlement settled(ScriptAnswer answer) throws InterruptedException {
    return switch (answer.state()) {
      case ENDED -> ended(PatchResult.parse(answer.result()));
      case RUNNING -> new CallSettlement.OutOfReach("its upgrade is still running");
      case DIED -> failed(PatchResult.failed(PatchUpgrade.CUT_OFF));
      case UNSTARTED, ABSENT -> {
        stopIfStarted();
        yield new CallSettlement.NotDone("its upgrade was not started");
      }
    };
  }

  private CallSettlement ended(PatchResult result) {
    if (!result.good()) {
      return failed(result);
    }
    copy().note(result);
    keep(result);
    return new CallSettlement.Done(result.summary(), guest.log());
  }

  private void keep(PatchResult result) {
    run.keep(result, guest, cutOff.begun(), context);
    stopIfStarted();
  }

  /**
   * Handles a failed upgrade, including the rollback, just as if the run hadn't been interrupted.
   */
  private CallSettlement failed(PatchResult result) {
    copy().note(result);
    return upgrade.terms().rollback() && result.needsRollback()
        ? recordFailure(afterRollback(result), "")
        : recordFailure(result, copy().next(result));
  }

  private UpdateCopy copy() {
    return new UpdateCopy(context, guest, cutOff.runBegan(), cutOff.begun());
  }

  private CallSettlement recordFailure(PatchResult result, String next) {
    keep(result);
    return new CallSettlement.Failed(result.summary() + next, result.outcome().word(), guest.log());
  }

  /** After a long time, a rollback would also discard changes unrelated to the upgrade. */
  private PatchResult afterRollback(PatchResult result) {
    Instant latest = cutOff.begun().plus(LATEST).plus(upgrade.terms().longest());
    if (context.now().isAfter(latest)) {
      return PatchUndo.withRollback(
          result,
          "not rolled back, because later changes would be lost; to roll back anyway: pivm"
              + " rollback "
              + upgrade.vmid());
    }
    boolean start = !upgrade.starts() && guest.running();
    return PatchUndo.withRollback(
        result, new PatchUndo(context, guest, cutOff.runBegan(), cutOff.begun()).run(start));
  }

  /** Checks a rollback that was started before the interruption, so that it isn't repeated. */
  private CallSettlement rolledBack() {
    var result = PatchResult.failed("its upgrade failed");
    Upid begun = PatchUndo.begun(cutOff, guest, context);
    var undo = new PatchUndo(context, guest, cutOff.runBegan(), cutOff.begun());
    CallSettlement settled =
        begun == null
            ? failed(result)
            : recordFailure(PatchUndo.withRollback(result, undo.ended(context.follow(begun))), "");
    if (cutOff.marks().contains(PatchUndo.STOPPING) && !upgrade.starts()) {
      guest.start();
    }
    return settled;
  }

  /** Shuts down a guest that was only started for the upgrade. */
  private void stopIfStarted() {
    if (upgrade.starts()
        && cutOff.marks().contains(PatchUpgrade.STARTING)
        && guest.running()
        && !guest.shutdown().ok()) {
      context.remark(upgrade.subject() + " could not be shut down again");
    }
  }
}
