package pivm.engine.manager.order;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manager.ActionFollowUp;
import pivm.engine.manager.ActionHolds;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.RollbackHolds;
import pivm.engine.manager.books.GitSource;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.store.Store;
import pivm.engine.workspace.Workspace;

/**
 * Determines the results of interrupted runs, then finishes what they had set out to do. One
 * instance serves one {@code pivm resume}.
 */
public final class Resumption {
  private final Set<Integer> warned = new HashSet<>();

  /** The plans of the runs that this command has worked on, or made. */
  private final Set<String> tried = new HashSet<>();

  private final ClusterManager manager;
  private final Workspace here;
  private final ManagerCaller caller;
  private final ResumeClient client;

  /**
   * @param here the folder and options of the command
   */
  public Resumption(
      ClusterManager manager, Workspace here, ManagerCaller caller, ResumeClient client) {
    this.here = here;
    this.manager = manager;
    this.caller = caller;
    this.client = client;
  }

  public ExitCode run() throws IOException, InterruptedException {
    var plans = new InterruptedPlans(manager);
    List<String> lost = List.of();
    if (!plans.unfinished().isEmpty()) {
      try (Store.Held _ = turn()) {
        lost = plans.endUnfinished();
      }
    }
    try {
      return ExitCode.of(List.of(resume(), lost.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE));
    } finally {
      lost.forEach(client::warn);
    }
  }

  private ExitCode apply(ClusterManager own, Request request) throws InterruptedException {
    return apply(own, request, _ -> {}).exit();
  }

  private ResumeClient.Applied apply(
      ClusterManager own, Request request, Consumer<@Nullable PlanningResult> check)
      throws InterruptedException {
    ResumeClient.Applied applied = client.apply(own, request, check);
    ApplyOutcome outcome = applied.outcome();
    if (outcome != null && outcome.run() != null) {
      tried.add(outcome.prepared().planned().plan().id());
    }
    return applied;
  }

  /** A run that is in progress would look like an interrupted one. */
  private Store.Held turn() throws InterruptedException {
    return manager.awaitTurn("resume by " + caller.actor().displayName(), client.watcher());
  }

  private ExitCode resume() throws IOException, InterruptedException {
    List<Integer> restores = manager.unfinishedRestores();
    if (restores.isEmpty()) {
      return finish();
    }
    ExitCode exit;
    if (manager.source() == null) {
      exit = finishRestores(manager, restores);
    } else {
      try (ClusterManager withEntries = client.withAppliedCommit()) {
        exit = finishRestores(withEntries, restores);
      }
    }
    return finishOthers(exit);
  }

  /** Work that is stuck must not keep another interrupted run from being finished. */
  private ExitCode finishOthers(ExitCode exit) throws IOException, InterruptedException {
    return exit == ExitCode.UNCONFIRMED || latest() == null
        ? exit
        : ExitCode.of(List.of(exit, finish()));
  }

  private UnfinishedRuns.@Nullable Begun latest() throws InterruptedException {
    try (Store.Held _ = turn()) {
      return new UnfinishedRuns(manager.context().store())
          .latest(manager.context().time().now(), tried);
    }
  }

  private ExitCode finishRestores(ClusterManager own, List<Integer> restores)
      throws InterruptedException {
    List<ExitCode> ends = new ArrayList<>();
    for (int vmid : restores) {
      ExitCode exit = apply(own, new Request.Resume(vmid));
      if (exit == ExitCode.DONE) {
        client.inform("The interrupted work on guest " + vmid + " is finished. Next: pivm plan.");
      } else if (exit == ExitCode.UNCONFIRMED && client.asksPerson()) {
        own.abandonRestore(vmid);
      } else if (exit == ExitCode.BLOCKED && own.abandonOutdatedRestore(vmid)) {
        client.warn(
            "The interrupted work on guest "
                + vmid
                + " is given up: it hadn't replaced the guest, which later runs have changed. To try again, repeat its command.");
      }
      if (exit != ExitCode.DONE && !own.unfinishedRestores().contains(vmid)) {
        ObservedGuest guest = own.context().observer().guest(vmid);
        if (guest != null && !guest.running() && !guest.template()) {
          client.warn("Guest " + vmid + " is stopped. To start it: pivm guest start " + vmid);
        }
      }
      ends.add(exit);
    }
    return ExitCode.of(ends);
  }

  private ExitCode finish() throws IOException, InterruptedException {
    var runs = new UnfinishedRuns(manager.context().store());

    UnfinishedRuns.Begun recorded = latest();
    client.settle();
    if (recorded != null) {
      return finish(recorded);
    }
    EarlierRun earlier =
        EarlierRun.latest(runs.store(), manager.context().time().now(), manager.declared());
    if (earlier == null) {
      return tried.isEmpty() ? client.nothingLeft() : ExitCode.DONE;
    }
    earlier
        .lost()
        .forEach(change ->
            client.warn(
                "warning: an earlier release recorded too little to finish this, so repeat its command: "
                    + PrintableText.line(change.sentence())));
    UnfinishedRuns.Begun begun = earlier.begun();
    if (begun != null) {
      return finish(begun);
    }
    EarlierRun.end(runs.store(), earlier.at());
    return finish();
  }

  private ExitCode finish(UnfinishedRuns.Begun begun) throws IOException, InterruptedException {
    var runs = new UnfinishedRuns(manager.context().store());
    // Release 1.1 also held the guests whose sets follow an action.
    SortedSet<Integer> followers = begun.guests();
    followers.removeAll(begun.targets());
    new ActionHolds(manager.books()).release(followers);
    runs.unchecked(begun).stream()
        .filter(warned::add)
        .forEach(vmid ->
            client.warn(
                "warning: guest "
                    + vmid
                    + " is done, but the run ended before it checked that the guest works: pivm guest show "
                    + vmid));
    runs.unreplicated(begun).stream()
        .filter(warned::add)
        .forEach(vmid ->
            client.warn(
                "warning: guest "
                    + vmid
                    + " is rolled back, but its replica keeps the discarded data until the next replication."));
    Request rest = runs.rest(begun);
    Request sets = runs.setsLeft(begun);
    if (rest == null
        ? sets == null && !begun.request().outdatesEntries() && runs.leftStopped(begun).isEmpty()
        : isLeftToGit(rest)) {
      runs.end(begun);
      return finish();
    }
    Workspace workspace =
        manager.source() == null ? inFolder(begun) : client.inGit(begun.request());
    ExitCode ended = null;
    try (ClusterManager own = ClusterManager.open(workspace, caller)) {
      Consumer<@Nullable PlanningResult> stillOpen =
          plan -> {
            if (plan != null && !runs.isOvertaken(begun)) {
              runs.spareManualChanges(begun, plan)
                  .forEach(one -> client.warn(PrintableText.line(one)));
            }
            if (runs.isOvertaken(begun)) {
              throw new Overtaken();
            }
          };
      SortedSet<Integer> stopped = runs.leftStopped(begun);
      ExitCode exit = ExitCode.DONE;
      ApplyOutcome outcome = null;
      boolean waits = false;
      if (rest != null) {
        ResumeClient.Applied applied = apply(own, rest, stillOpen);
        waits = applied.onlyWaits();
        exit = waits ? ExitCode.DONE : applied.exit();
        outcome = applied.outcome();
      }
      if (rest instanceof Request.Undo undo && exit == ExitCode.DONE && own.source() != null) {
        client.warn(notProposed(undo));
      }
      boolean edited =
          begun.request() instanceof Request.Act act
              && (own.source() == null
                  ? updateEntries(own, act, outcome)
                  : exit == ExitCode.DONE && propose(own, begun, act));
      if (outcome != null) {
        stopped.removeAll(outcome.started());
      }
      // The guests run again even if the work on them fails.
      if (exit != ExitCode.UNCONFIRMED && !stopped.isEmpty()) {
        var start = new Request.Act(stopped, new GuestActionPlanner.Start());
        exit = ExitCode.of(List.of(exit, apply(own, start)));
      }
      if (exit == ExitCode.DONE
          && sets != null
          && (rest instanceof Request.Undo || !begun.request().equals(rest))) {
        exit = apply(own, sets);
      }
      if (own.hasOutdatedEntries()) {
        client.warn("A guest can't be read, so it stays on hold. Try again later: pivm resume");
        return ExitCode.of(List.of(exit, ExitCode.PARTLY_DONE));
      }
      if (exit == ExitCode.DONE) {
        new ActionHolds(own.books()).release(begun.guests());
        if (rest == null && begun.request() instanceof Request.Act act) {
          RollbackHolds.afterResume(own, act);
        }
        runs.end(begun);
        if (outcome != null) {
          runs.end(outcome.prepared().planned().plan().id());
        }
      }
      if (rest != null || sets != null || edited || !stopped.isEmpty()) {
        tried.add(begun.plan());
        ended = waits ? ExitCode.of(List.of(exit, ExitCode.PARTLY_DONE)) : exit;
      }
    } catch (Overtaken overtaken) {
      // The run's record has changed, so it is read again.
    }
    return ended == null ? finish() : finishOthers(ended);
  }

  private Workspace inFolder(UnfinishedRuns.Begun begun) {
    boolean same =
        begun.directory().equals(PlanRecord.ANYWHERE)
            || Workspace.MANIFESTS.stream().anyMatch(here.options()::containsKey);
    return same ? here : here.at(begun.directory(), begun.options());
  }

  /**
   * Does what the interrupted command would have done after its run.
   *
   * @param outcome null if the run had nothing left to do
   * @return true if a manifest was edited
   */
  private boolean updateEntries(
      ClusterManager own, Request.Act begun, @Nullable ApplyOutcome outcome) throws IOException {

    List<String> told = new ArrayList<>(ActionFollowUp.ofInterrupted(own, begun).write(own));
    if (outcome != null
        && outcome.run() != null
        && outcome.prepared().request() instanceof Request.Act rest) {

      told.addAll(ActionFollowUp.of(own, rest, outcome).write(own));
    }
    told.forEach(client::inform);
    return !told.isEmpty();
  }

  /** Proposes an action's result in git; returns false if git doesn't declare anything else. */
  private boolean propose(ClusterManager own, UnfinishedRuns.Begun begun, Request.Act act)
      throws IOException, InterruptedException {
    var followUp =
        ActionFollowUp.ofInterrupted(
            own, begun.objects().isEmpty() ? act : new Request.Act(begun.targets(), act.action()));
    client.propose(own, followUp);
    return !followUp.fields().isEmpty();
  }

  /** An undo that has nothing left to change still proposes its edits. */
  public static String notProposed(Request.Undo undo) {
    return "Nothing is proposed in git yet. To finish the undo: pivm undo "
        + undo.run()
        + undo.guests().stream().map(vmid -> " " + vmid).collect(Collectors.joining());
  }

  /** The git agent finishes its commits itself, and nobody else may apply manifests meanwhile. */
  private boolean isLeftToGit(Request rest) {
    GitSource source = rest instanceof Request.Reconcile ? manager.source() : null;
    return source != null && source.pauseAt(manager.context().time().now()) == null;
  }

  /** Another run or a person has taken over some of the work, so it must not be done again. */
  private static final class Overtaken extends RuntimeException {
    Overtaken() {
      super("overtaken", null, false, false);
    }
  }
}
