package pivm.engine.run;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.OwedStart;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.StepCommand;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.RunState;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.SentCall;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.TaskTypes;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.history.Journal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.progress.CreatedBackup;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunRecorder;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.settle.InterventionCheck;
import pivm.engine.run.settle.TaskLeftovers;
import pivm.engine.run.work.CallOptions;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;

/**
 * Determines the results of steps that were in progress when a run was killed or abandoned. It
 * doesn't repeat any of these steps; the next plan will include any work that remains. The
 * exception is a guest that was shut down for a restart, or for work that has failed: it is started
 * again, because no later plan would start it.
 */
public record RunResumer(
    Proxmox proxmox,
    Observer observer,
    TimeSource time,
    WaitLimits limits,
    StopSignal stop,
    GuestUnlocker unlocker,
    OperationWorkers workers) {
  /**
   * The results of a resumed run.
   *
   * @param settled true if the run is closed now; false if a required node was unreachable, so that
   *     the next run must try again
   */
  public record Report(String run, List<Finding> findings, boolean settled) {
    public Report {
      findings = List.copyOf(findings);
    }
  }

  /**
   * The result of a call.
   *
   * @param decision {@code done}, {@code failed}, {@code not-done} or {@code unclear}
   * @param remarks about objects that were removed, or that an administrator has to remove
   */
  public record Finding(
      String step, String command, String decision, String evidence, List<String> remarks) {
    public Finding {
      remarks = List.copyOf(remarks);
    }

    Finding with(String remark) {
      List<String> more = new ArrayList<>(remarks);
      more.add(remark);
      return new Finding(step, command, decision, evidence, more);
    }
  }

  /**
   * Settles an unfinished run.
   *
   * @param journal the run's own journal, to which the results are added
   * @param holds the holds, by VMID
   */
  public Report settle(Run run, Journal journal, Map<Integer, Hold> holds) {
    JournalRecord.RunStarted start = run.started();
    var waits = new RunWaits(time, stop);
    List<JournalRecord> records = new ArrayList<>(run.records());
    Journal both =
        one -> {
          journal.write(one);
          records.add(one);
        };
    var recorder = new RunRecorder(both, RunEventListener.none(), time);
    var context =
        new RunContext(
            run.id(),
            new RunConnection(proxmox, observer, start == null ? null : start.user(), null),
            new RunSettings(new Actor.Timer("resume"), "", RailPolicy.defaults(), limits),
            RunServices.none().withUnlocker(unlocker),
            time,
            both,
            StepGuard.admitting(),
            stop,
            ClusterLock.NONE);
    RunParts parts = RunParts.of(context, waits);
    run.steps().forEach(step -> step.upids().forEach(parts.settler()::claim));
    List<Finding> findings = new ArrayList<>();
    boolean allSettled = true;
    for (Run.InFlight flight : run.inFlight()) {
      try {
        Instant began = start == null ? flight.intent().at() : start.at();
        StepSettler settler = new StepSettler(parts, recorder, flight, began);
        findings.add(
            switch (flight.intent().operation()) {
              case Operation.Call call -> settler.settle(call, Upid.parse(flight.upid()));
              case Work work ->
                  settler.settle(
                      work,
                      flight,
                      CallRunner.workContext(
                          step(flight.intent()), List.of(), context, parts, recorder));
            });
        allSettled &= settler.certain;
      } catch (RunWaits.Abandoned abandoned) {
        allSettled = false;
        break;
      }
    }
    try {
      Run now = new Run(run.id(), records, run.damaged());
      for (OwedStart owed : OwedStart.dueNow(now)) {
        findings.add(startAgain(context, parts, recorder, now, owed, holds.get(owed.vmid())));
      }
    } catch (RunWaits.Abandoned abandoned) {
      allSettled = false;
    }
    allSettled &= OwedStart.dueNow(new Run(run.id(), records, run.damaged())).isEmpty();
    if (allSettled) {
      journal.write(
          new JournalRecord.RunEnded(
              time.now(),
              RunState.SETTLED,
              "in flight: " + CountedNouns.of(findings.size(), "step")));
    }
    return new Report(run.id(), findings, allSettled);
  }

  private Finding startAgain(
      RunContext context,
      RunParts parts,
      RunRecorder recorder,
      Run run,
      OwedStart owed,
      @Nullable Hold hold) {
    JournalRecord.Intent shutdown = owed.stop();
    var operation = (Operation.Shutdown) shutdown.operation();
    var start = new Operation.Start(operation.type(), operation.vmid());
    InterventionCheck.Finding found;
    try {
      found =
          new InterventionCheck(parts.guests(), parts.tasks()).inspect(shutdown, run.steps(), hold);
    } catch (ProxmoxException readFailure) {
      String why = String.valueOf(readFailure.getMessage());
      found = new InterventionCheck.Finding(shutdown.node(), new CallSettlement.OutOfReach(why));
    }
    var intent =
        new JournalRecord.Intent(
            recorder.now(),
            owed.step(),
            1,
            start,
            found.node(),
            null,
            StepCommand.of(start, found.node()));
    var flight = new Run.InFlight(intent, null, null, List.of(), null);
    var settler = new StepSettler(parts, recorder, flight, shutdown.at());
    return found.settled() == null ? settler.send(start, context) : settler.end(found.settled());
  }

  private static Step step(JournalRecord.Intent intent) {
    return new Step(intent.step(), List.of(), intent.operation(), intent.node());
  }

  /** Settles a single step. */
  private final class StepSettler {
    private final RunParts parts;
    private final RunRecorder recorder;
    private final JournalRecord.Intent intent;
    private final @Nullable String removing;
    private final Instant runBegan;
    private boolean certain = true;

    StepSettler(RunParts parts, RunRecorder recorder, Run.InFlight flight, Instant runBegan) {
      this.runBegan = runBegan;
      this.parts = parts;
      this.recorder = recorder;
      this.intent = flight.intent();
      this.removing = flight.removing();
    }

    Finding settle(Work work, Run.InFlight flight, WorkContext around) {
      OperationWorker worker = workers.of(work);
      CallSettlement settlement =
          worker == null
              ? new CallSettlement.OutOfReach(
                  "this version of PIVM doesn't support the operation " + work.kind())
              : settle(worker, work, flight, around);
      return end(settlement);
    }

    private CallSettlement settle(
        OperationWorker worker, Work work, Run.InFlight flight, WorkContext around) {
      try {
        CallSettlement last = lastCall(flight);
        return last instanceof CallSettlement.OutOfReach
            ? last
            : worker.settle(
                new CutOff(
                    intent.step(),
                    work,
                    intent.node(),
                    runBegan,
                    intent.at(),
                    Upid.parse(flight.upid()),
                    flight.marks()),
                around);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return new CallSettlement.OutOfReach("interrupted");
      } catch (ProxmoxException cannotAsk) {
        return new CallSettlement.OutOfReach(String.valueOf(cannotAsk.getMessage()));
      }
    }

    /**
     * Waits for the end of the last call that the step's worker has sent; null if there is none.
     */
    private @Nullable CallSettlement lastCall(Run.InFlight flight) {
      JournalRecord.CallSent sent = flight.call();
      if (sent == null || !(sent.operation() instanceof Operation.Call call) || call.makesGuest()) {
        return null;
      }
      var known =
          new SentCall(
              sent.step(), call, sent.node(), sent.digest(), sent.at(), Upid.parse(flight.upid()));
      return acted(parts.settle(known, _ -> {}, recorder));
    }

    /** Starts a guest that the run has shut down. */
    Finding send(Operation.Start start, RunContext context) {
      var attempts = new StepAttempts(step(intent), start, CallOptions.USUAL);
      attempts.begin();
      StepAttempt attempt =
          new CallSender(context, parts, new BasisTracker(new TreeMap<>()), recorder)
              .send(attempts, null, intent.node());
      Finding started =
          end(
              switch (attempt) {
                case StepAttempt.Retry retry -> new CallSettlement.NotDone(retry.reason());
                case StepAttempt.End end when !end.settled() ->
                    new CallSettlement.OutOfReach(end.message());
                case StepAttempt.End end ->
                    end.status() == StepStatus.DONE
                        ? new CallSettlement.Done(end.message(), end.log())
                        : new CallSettlement.Failed(end.message(), end.message(), end.log());
              });
      return started.with(
          (intent.step().equals(RestartSteps.start(start.vmid()))
                  ? "container " + start.vmid() + ", which that run had shut down for a restart, "
                  : "guest " + start.vmid() + ", which was off for work that has failed, ")
              + (started.decision().equals("done") ? "was started again" : "is still stopped"));
    }

    /** Ends the step with the result that was determined for it. */
    Finding end(CallSettlement settlement) {
      recorder.settled(intent.step(), settlement);
      return record(settlement, List.of());
    }

    Finding settle(Operation.Call call, @Nullable Upid known) {
      var sent =
          new SentCall(intent.step(), call, intent.node(), intent.digest(), intent.at(), known);
      var created = new CreatedBackup(call);
      RunParts.Found found = parts.settle(sent, created::read, recorder);
      CallSettlement settlement =
          new RunningAgain(parts.guests(), parts.tasks(), parts.waits(), limits)
              .settled(acted(found), found.call());
      recorder.settled(intent.step(), settlement);
      List<String> remarks = leftovers(found);
      String backup = created.remark();
      if (backup != null && settlement instanceof CallSettlement.Done) {
        remarks = List.of(backup);
        recorder.remark(intent.step(), backup);
      }
      return record(settlement, remarks);
    }

    /**
     * The task that submits an HA request succeeds immediately, even if HA later fails to carry out
     * the request.
     */
    private CallSettlement acted(RunParts.Found found) {
      CallSettlement asked = found.settlement();
      Upid upid = found.call().upid();
      if (!(asked instanceof CallSettlement.Done)
          || upid == null
          || !TaskTypes.onlyAsksHa(upid.type())) {
        return asked;
      }
      try {
        String failure = parts.ha().await(found.call(), _ -> {}, _ -> {});
        return failure == null ? asked : new CallSettlement.Failed(failure, failure, List.of());
      } catch (ProxmoxException cannotAsk) {
        return new CallSettlement.OutOfReach(
            "HA received the request, but its result can't be read: " + cannotAsk.getMessage());
      }
    }

    private List<String> leftovers(RunParts.Found found) {
      if (!(found.settlement() instanceof CallSettlement.Failed)) {
        return List.of();
      }
      TaskLeftovers.CleanupResult result = parts.clear(found.call(), removing, recorder);
      certain &= result.finished();
      return result.remarks();
    }

    private Finding record(CallSettlement settlement, List<String> remarks) {
      StepStatus status =
          switch (settlement) {
            case CallSettlement.Done _ -> StepStatus.DONE;
            case CallSettlement.Failed _, CallSettlement.Unclear _ -> StepStatus.FAILED;
            case CallSettlement.NotDone _ -> StepStatus.CANCELLED;
            case CallSettlement.OutOfReach _ -> StepStatus.UNSETTLED;
          };
      certain &= status != StepStatus.UNSETTLED;
      recorder.ended(
          new StepResult(intent.step(), status, settlement.evidence(), Duration.ZERO, List.of()),
          certain);
      return new Finding(
          intent.step(), intent.command(), settlement.decision(), settlement.evidence(), remarks);
    }
  }
}
