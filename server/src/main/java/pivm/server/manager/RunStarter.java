package pivm.server.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.Request;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.report.DateText;
import pivm.engine.report.PlanReport;
import pivm.gitops.proposal.HeldUntilMerged;
import pivm.proxmox.ProxmoxException;
import pivm.server.service.LoggedInUser;
import pivm.server.service.RequestResult;

/** Starts the runs that users request on the web page. Only one run is active at a time. */
final class RunStarter {
  private final ManagerFactory managers;
  private final ClusterCache cache;
  private final RunTracker board;
  private final ProposalApi proposals;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile @Nullable Thread running;

  /**
   * The user who started the run in progress; empty if the run wasn't started from the web page.
   */
  private volatile String by = "";

  /**
   * A run to be started.
   *
   * @param hold the hold that keeps the change from being reset to git; null if git declares the
   *     same state
   * @param against see {@link PageApplyClient#against}
   */
  record RunOrder(
      LoggedInUser visitor,
      Request request,
      PlanSelection choice,
      @Nullable Hold hold,
      Function<PlanningResult, String> against) {}

  RunStarter(ManagerFactory managers, ClusterCache cache, RunTracker board, ProposalApi proposals) {
    this.managers = managers;
    this.cache = cache;
    this.board = board;
    this.proposals = proposals;
  }

  /**
   * @param chosen the selected part of the plan
   */
  RequestResult start(RunOrder runOrder, PlanReport chosen, DateText dates) {
    boolean started =
        start(
            runOrder.visitor().user(),
            () -> board.announce(chosen, dates),
            manager -> run(runOrder, manager));
    return new RequestResult(
        started,
        started ? "The run has started." : "Another run is in progress. Nothing was done.");
  }

  /** The work of a run. */
  interface Job {
    void run(ClusterManager manager) throws InterruptedException;
  }

  /** Starts a job on behalf of a user, unless another job is in progress. */
  void start(String user, Job job) {
    start(user, () -> {}, job);
  }

  private boolean start(String user, Runnable announce, Job job) {
    if (!busy.compareAndSet(false, true)) {
      return false;
    }
    by = user;
    announce.run();
    running = Thread.ofPlatform().name("run").start(() -> run(user, job));
    return true;
  }

  boolean isBusy() {
    return busy.get();
  }

  boolean began(LoggedInUser visitor) {
    return by.equals(visitor.user());
  }

  private void run(RunOrder runOrder, ClusterManager manager) throws InterruptedException {
    var person = new Actor.Human(runOrder.visitor().user());
    Hold hold = runOrder.hold();
    Runnable afterwards = hold == null ? () -> {} : () -> manager.answers().hold(hold);
    var client = new PageApplyClient(runOrder.choice(), board, runOrder.against(), afterwards);
    ApplyOutcome outcome = manager.apply(runOrder.request(), List.of(), client);
    if (runOrder.request() instanceof Request.Undo && proposals.followed()) {
      proposeUndone(manager, person, outcome);
    }
  }

  private void run(String user, Job job) {
    try (ClusterManager manager = managers.open(new Actor.Human(user))) {
      job.run(manager);
    } catch (PivmException | ProxmoxException failed) {
      board.refused(String.valueOf(failed.getMessage()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      board.over();
      by = "";
      cache.forget(board.guests());
      busy.set(false);
    }
  }

  /** Git still declares the values that were undone, so the next commit would reapply them. */
  private void proposeUndone(ClusterManager manager, Actor person, ApplyOutcome outcome)
      throws InterruptedException {
    List<EntryEdit> edits = outcome.proposal().edits();
    SortedSet<Integer> guests =
        outcome.wellDone(new TreeSet<>(edits.stream().map(EntryEdit::vmid).toList()));
    var held = HeldUntilMerged.hold(manager, person, Hold.Cause.CHANGED, "undone", guests);
    List<ManifestChange> changes =
        new ArrayList<>(
            outcome.run() == null ? List.of() : outcome.proposal().objectEdits(outcome.run()));
    boolean holds = !held.entries().isEmpty();
    if (holds) {
      changes.add(
          new ManifestChange.EditEntries(
              edits.stream().filter(edit -> guests.contains(edit.vmid())).toList()));
    } else if (changes.isEmpty()) {
      return;
    }
    try {
      proposals.propose(changes, holds ? held.title() : "Undo a run", person);
      board.remark(
          "A proposal was opened to restore the old values in git."
              + (holds ? " The guests are held until the proposal is merged." : ""));
    } catch (PivmException refused) {
      board.remark(
          (holds ? "The guests are held, but the" : "The")
              + " old values could not be proposed in git: "
              + String.join(" ", refused.lines()));
    }
  }

  /** Stops a run in progress: running steps are finished, and no new ones start. */
  void close() {
    Thread run = running;
    if (run == null) {
      return;
    }
    board.stop();
    try {
      run.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
