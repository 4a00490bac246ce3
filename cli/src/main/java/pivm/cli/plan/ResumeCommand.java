package pivm.cli.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manager.ActionFollowUp;
import pivm.engine.manager.ActionHolds;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.GitSource;
import pivm.engine.manager.RollbackHolds;
import pivm.engine.manager.order.EarlierRun;
import pivm.engine.manager.order.InterruptedPlans;
import pivm.engine.manager.order.PlanRecord;
import pivm.engine.manager.order.UnfinishedRuns;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.manager.request.Request;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.report.PrintableText;
import pivm.engine.store.Store;
import pivm.engine.workspace.Workspace;

/**
 * {@code pivm resume}: determines the results of an interrupted run, then finishes what that run
 * had set out to do.
 */
public final class ResumeCommand implements Command {
  private final Set<Integer> warned = new HashSet<>();

  /** The plans of the runs that this command has worked on, or made. */
  private final Set<String> tried = new HashSet<>();

  private final FollowedCluster followed;
  private final Function<Request, FollowedCluster.@Nullable RootCommands> rootCommands;
  private boolean hasRun;

  /**
   * @param rootCommands gives the commands that a request's manifests have run as root; null if the
   *     request is no update
   */
  public ResumeCommand(
      FollowedCluster followed,
      Function<Request, FollowedCluster.@Nullable RootCommands> rootCommands) {
    this.followed = followed;
    this.rootCommands = rootCommands;
  }

  @Override
  public void declare(CommandOptions options) {
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    try (ClusterManager manager = call.manager()) {
      var plans = new InterruptedPlans(manager);
      List<String> lost = List.of();
      if (!plans.unfinished().isEmpty()) {
        try (Store.Held _ = turn(call, manager)) {
          lost = plans.endUnfinished();
        }
      }
      try {
        return ExitCode.of(
            List.of(resume(call, manager), lost.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE));
      } finally {
        lost.forEach(call::printReason);
      }
    }
  }

  private ExitCode apply(ApplyFlow flow) throws InterruptedException {
    ExitCode exit = (hasRun ? flow.withoutConfirmations() : flow).resuming().apply();
    ApplyOutcome outcome = flow.outcome();
    if (outcome != null && outcome.run() != null) {
      hasRun = true;
      tried.add(outcome.prepared().planned().plan().id());
    }
    return exit;
  }

  /** A run that is in progress would look like an interrupted one. */
  private static Store.Held turn(CommandCall call, ClusterManager manager)
      throws InterruptedException {
    return manager.awaitTurn(
        "resume by " + call.caller().actor().displayName(),
        new ApplyFlow(call, manager, Request.Reconcile.of(ResourceKinds.GUESTS)));
  }

  private ExitCode resume(CommandCall call, ClusterManager manager)
      throws IOException, InterruptedException {
    List<Integer> restores = manager.unfinishedRestores();
    if (restores.isEmpty()) {
      return finish(call, manager);
    }
    ExitCode exit;
    if (manager.source() == null) {
      exit = finishRestores(call, manager, restores);
    } else {
      try (ClusterManager withEntries = followed.acting(call)) {
        exit = finishRestores(call, withEntries, restores);
      }
    }
    return finishOthers(exit, call, manager);
  }

  /** Work that is stuck must not keep another interrupted run from being finished. */
  private ExitCode finishOthers(ExitCode exit, CommandCall call, ClusterManager manager)
      throws IOException, InterruptedException {
    return exit == ExitCode.UNCONFIRMED || latest(call, manager) == null
        ? exit
        : ExitCode.of(List.of(exit, finish(call, manager)));
  }

  private UnfinishedRuns.@Nullable Begun latest(CommandCall call, ClusterManager manager)
      throws InterruptedException {
    try (Store.Held _ = turn(call, manager)) {
      return new UnfinishedRuns(manager.context().store())
          .latest(manager.context().time().now(), tried);
    }
  }

  private ExitCode finishRestores(CommandCall call, ClusterManager manager, List<Integer> restores)
      throws InterruptedException {
    List<ExitCode> ends = new ArrayList<>();
    for (int vmid : restores) {
      var flow = new ApplyFlow(call, manager, new Request.Resume(vmid));
      ExitCode exit = apply(flow);
      if (exit == ExitCode.DONE) {
        call.printProgress(
            "The interrupted work on guest " + vmid + " is finished. Next: pivm plan.");
      } else if (exit == ExitCode.UNCONFIRMED && new Prompt(call).present()) {
        manager.abandonRestore(vmid);
      } else if (exit == ExitCode.BLOCKED && manager.abandonOutdatedRestore(vmid)) {
        call.printReason(
            "The interrupted work on guest "
                + vmid
                + " is given up: it hadn't replaced the guest, which later runs have changed. To try again, repeat its command.");
      }
      if (exit != ExitCode.DONE && !manager.unfinishedRestores().contains(vmid)) {
        ObservedGuest guest = manager.context().observer().guest(vmid);
        if (guest != null && !guest.running() && !guest.template()) {
          call.printReason("Guest " + vmid + " is stopped. To start it: pivm guest start " + vmid);
        }
      }
      ends.add(exit);
    }
    return ExitCode.of(ends);
  }

  private ExitCode finish(CommandCall call, ClusterManager manager)
      throws IOException, InterruptedException {
    var runs = new UnfinishedRuns(manager.context().store());
    var settling = new ApplyFlow(call, manager, Request.Reconcile.of(ResourceKinds.GUESTS));
    UnfinishedRuns.Begun recorded = latest(call, manager);
    manager.settle(settling);
    if (recorded != null) {
      return finish(call, manager, recorded);
    }
    EarlierRun earlier =
        EarlierRun.latest(runs.store(), manager.context().time().now(), manager.declared());
    if (earlier == null) {
      return tried.isEmpty() ? settling.nothingLeft() : ExitCode.DONE;
    }
    earlier
        .lost()
        .forEach(change ->
            call.printReason(
                "warning: an earlier release recorded too little to finish this, so repeat its command: "
                    + PrintableText.line(change.sentence())));
    UnfinishedRuns.Begun begun = earlier.begun();
    if (begun != null) {
      return finish(call, manager, begun);
    }
    EarlierRun.end(runs.store(), earlier.at());
    return finish(call, manager);
  }

  private ExitCode finish(CommandCall call, ClusterManager manager, UnfinishedRuns.Begun begun)
      throws IOException, InterruptedException {
    var runs = new UnfinishedRuns(manager.context().store());
    // Release 1.1 also held the guests whose sets follow an action.
    SortedSet<Integer> followers = begun.guests();
    followers.removeAll(begun.targets());
    new ActionHolds(manager.answers()).release(followers);
    runs.unchecked(begun).stream()
        .filter(warned::add)
        .forEach(vmid ->
            call.printReason(
                "warning: guest "
                    + vmid
                    + " is done, but the run ended before it checked that the guest works: pivm guest show "
                    + vmid));
    runs.unreplicated(begun).stream()
        .filter(warned::add)
        .forEach(vmid ->
            call.printReason(
                "warning: guest "
                    + vmid
                    + " is rolled back, but its replica keeps the discarded data until the next replication."));
    Request rest = runs.rest(begun);
    Request sets = runs.setsLeft(begun);
    if (rest == null
        ? sets == null && !begun.request().outdatesEntries() && runs.leftStopped(begun).isEmpty()
        : isLeftToGit(manager, rest)) {
      runs.end(begun);
      return finish(call, manager);
    }
    Workspace workspace =
        manager.source() == null ? inFolder(call, begun) : inGit(call, begun.request());
    ExitCode ended = null;
    try (ClusterManager own = ClusterManager.open(workspace, call.caller())) {
      Consumer<@Nullable PlanningResult> stillOpen =
          plan -> {
            if (plan != null && !runs.isOvertaken(begun)) {
              runs.spareManualChanges(begun, plan)
                  .forEach(one -> call.printReason(PrintableText.line(one)));
            }
            if (runs.isOvertaken(begun)) {
              throw new Overtaken();
            }
          };
      SortedSet<Integer> stopped = runs.leftStopped(begun);
      ExitCode exit = ExitCode.DONE;
      ApplyOutcome outcome = null;
      if (rest != null) {
        var flow = new ApplyFlow(call, own, rest).checking(stillOpen);
        exit = apply(flow);
        outcome = flow.outcome();
      }
      if (rest instanceof Request.Undo undo && exit == ExitCode.DONE && own.source() != null) {
        call.printReason(UndoCommand.notProposed(undo));
      }
      boolean edited =
          begun.request() instanceof Request.Act act
              && (own.source() == null
                  ? updateEntries(call, own, act, outcome)
                  : exit == ExitCode.DONE && propose(call, own, begun, act));
      if (outcome != null) {
        stopped.removeAll(outcome.started());
      }
      // The guests run again even if the work on them fails.
      if (exit != ExitCode.UNCONFIRMED && !stopped.isEmpty()) {
        var start = new Request.Act(stopped, new GuestActionPlanner.Start());
        exit = ExitCode.of(List.of(exit, apply(new ApplyFlow(call, own, start))));
      }
      if (exit == ExitCode.DONE
          && sets != null
          && (rest instanceof Request.Undo || !begun.request().equals(rest))) {
        exit = apply(new ApplyFlow(call, own, sets));
      }
      if (own.hasOutdatedEntries()) {
        call.printReason(
            "A guest can't be read, so it stays on hold. Try again later: pivm resume");
        return ExitCode.of(List.of(exit, ExitCode.PARTLY_DONE));
      }
      if (exit == ExitCode.DONE) {
        new ActionHolds(own.answers()).release(begun.guests());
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
        ended = exit;
      }
    } catch (Overtaken overtaken) {
      // The run's record has changed, so it is read again.
    }
    return ended == null ? finish(call, manager) : finishOthers(ended, call, manager);
  }

  private static Workspace inFolder(CommandCall call, UnfinishedRuns.Begun begun) {
    boolean same =
        begun.directory().equals(PlanRecord.ANYWHERE)
            || Workspace.MANIFESTS.stream().anyMatch(call.workspace().options()::containsKey);
    return same ? call.workspace() : call.workspace().at(begun.directory(), begun.options());
  }

  /** Under git, work on guests and nodes goes on with the applied commit's manifests. */
  private Workspace inGit(CommandCall call, Request request)
      throws IOException, InterruptedException {
    FollowedCluster.RootCommands asRoot = rootCommands.apply(request);
    if (asRoot != null) {
      return followed.working(call, asRoot);
    }
    return switch (request) {
      case Request.Reconcile _,
          Request.Rebuild _,
          Request.RevertNetwork _,
          Request.ShutDownCluster _,
          Request.StartCluster _ ->
          call.workspace();
      default -> followed.actingWorkspace(call);
    };
  }

  /**
   * Does what the interrupted command would have done after its run.
   *
   * @param outcome null if the run had nothing left to do
   * @return true if a manifest was edited
   */
  private static boolean updateEntries(
      CommandCall call, ClusterManager manager, Request.Act begun, @Nullable ApplyOutcome outcome)
      throws IOException {

    List<String> told =
        new ArrayList<>(ActionFollowUp.ofInterrupted(manager, begun).write(manager));
    if (outcome != null
        && outcome.run() != null
        && outcome.prepared().request() instanceof Request.Act rest) {

      told.addAll(ActionFollowUp.of(manager, rest, outcome).write(manager));
    }
    told.forEach(call::printProgress);
    return !told.isEmpty();
  }

  /** Proposes an action's result in git; returns false if git doesn't declare anything else. */
  private boolean propose(
      CommandCall call, ClusterManager manager, UnfinishedRuns.Begun begun, Request.Act act)
      throws IOException, InterruptedException {
    var followUp =
        ActionFollowUp.ofInterrupted(
            manager,
            begun.objects().isEmpty() ? act : new Request.Act(begun.targets(), act.action()));
    new ManualGuestChange(call, manager).declare(followed, followUp);
    return !followUp.fields().isEmpty();
  }

  /** The git agent finishes its commits itself, and nobody else may apply manifests meanwhile. */
  private static boolean isLeftToGit(ClusterManager manager, Request rest) {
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
