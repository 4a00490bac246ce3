package pivm.engine.orders;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Owed;
import pivm.engine.memory.RestoreProgress;
import pivm.engine.memory.Run;
import pivm.engine.migration.FormerJournals;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.apply.ActionHolds;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.RollbackHolds;
import pivm.engine.plan.pipeline.RunIdentities;
import pivm.engine.plan.record.OpenRequests;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.run.history.CommandProcess;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;

/**
 * Determines the results of interrupted runs, then finishes what they had set out to do. One
 * instance serves one {@code pivm resume}.
 */
public final class Resumption {
  private final Set<String> warned = new HashSet<>();

  /** The plans of the runs that this command has worked on, or made. */
  private final Set<String> tried = new HashSet<>();

  /** The plans of the runs that had nothing left for this command. */
  private final Set<String> passed = new HashSet<>();

  /** Sentences about work that no resume finishes. */
  private final Set<String> lost = new LinkedHashSet<>();

  private final ClusterManager manager;
  private final Workspace here;
  private final ManagerCaller caller;
  private final ResumeClient client;

  /**
   * @param here the folder and options of the command
   */
  public Resumption(Manager given, Workspace here, ManagerCaller caller, ResumeClient client) {
    ClusterManager manager = ClusterManager.of(given);
    this.here = here;
    this.manager = manager;
    this.caller = caller;
    this.client = client;
  }

  /** Only finds out what interrupted runs have done, and rolls back the guests that they broke. */
  public static Instruction<Boolean> settling(ApplyClient client) {
    return manager -> {
      manager.settle(client);
      return true;
    };
  }

  public ExitCode run() throws IOException, InterruptedException {
    var plans = new InterruptedPlans(manager);
    if (!plans.unfinished().isEmpty()) {
      try (Store.Held _ = turn()) {
        lost.addAll(plans.endUnfinished());
      }
    }
    try {
      ExitCode exit = resume();
      return ExitCode.of(List.of(exit, lost.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE));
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
      tried.add(outcome.plan().id());
    }
    return applied;
  }

  /** A run that is in progress would look like an interrupted one. */
  private Store.Held turn() throws InterruptedException {
    return manager.awaitTurn("resume by " + caller.actor().displayName(), client.watcher());
  }

  private ExitCode resume() throws IOException, InterruptedException {
    List<Integer> restores = List.copyOf(requests().restores().keySet());
    if (restores.isEmpty()) {
      return finish();
    }
    ExitCode exit;
    if (manager.source() == null) {
      exit = finishRestores(manager, restores);
    } else {
      try (ClusterManager withEntries = manager.with(inGit(false))) {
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

  /** Returns the newest request to take up; null if there is none. */
  private @Nullable OpenRequest latest() throws InterruptedException {
    try (Store.Held _ = turn()) {
      Run newest = new History(manager.context().store()).latestChange();
      String last = newest == null ? "" : newest.id();
      return requests().owed(Duty.class).reversed().stream()
          .filter(one ->
              !tried.contains(one.open().plan())
                  && !passed.contains(one.open().plan())
                  && one.isResumable(last))
          .map(Owed::open)
          .findFirst()
          .orElse(null);
    }
  }

  private OpenRequests requests() {
    return manager.context().requests();
  }

  private ExitCode finishRestores(ClusterManager own, List<Integer> restores)
      throws InterruptedException {
    List<ExitCode> ends = new ArrayList<>();
    for (int vmid : restores) {
      if (requests()
          .endRestore(
              vmid,
              one ->
                  new RunIdentities(own.context())
                      .isAnother(one.owed(), own.context().observer().guest(vmid)))) {
        requests().keepStopped(Set.of(vmid));
        client.warn(
            "The interrupted work on guest "
                + vmid
                + " is given up: another guest has its VMID now.");
        ends.add(ExitCode.PARTLY_DONE);
        continue;
      }
      ExitCode exit = apply(own, new Request.Resume(vmid));
      if (exit == ExitCode.DONE) {
        client.inform("The interrupted work on guest " + vmid + " is finished. Next: pivm plan.");
      } else if (exit == ExitCode.UNCONFIRMED && client.asksPerson()) {
        requests().endRestore(vmid, RestoreProgress::isHarmless);
      } else if (exit == ExitCode.BLOCKED
          && requests().endRestore(vmid, one -> one.isTakenOver() && one.isHarmless())) {
        client.warn(
            "The interrupted work on guest "
                + vmid
                + " is given up: it hadn't replaced the guest, which later runs have changed. To try again, repeat its command.");
      }
      if (exit != ExitCode.DONE && !requests().restores().containsKey(vmid)) {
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
    manager.settle(client.settling());
    requests().check(manager.context().observer(), new RunIdentities(manager.context())::isAnother);
    OpenRequest recorded = latest();
    if (recorded != null) {
      return finish(requests().owed(recorded));
    }
    Run last = new History(manager.context().store()).before(null).findFirst().orElse(null);
    if (last != null && FormerJournals.cannotResume(last)) {
      client.warn(
          "Run "
              + last.id()
              + " recorded too little to be finished. Repeat its command, such as pivm apply.");
      return ExitCode.PARTLY_DONE;
    }
    List<String> commands =
        last == null || CommandProcess.isRunning(last) ? List.of() : last.cutOffCommands();
    if (!commands.isEmpty()) {
      lost.addAll(commands);
      return ExitCode.PARTLY_DONE;
    }
    return tried.isEmpty() ? client.nothingLeft() : ExitCode.DONE;
  }

  private ExitCode finish(Owed owed) throws IOException, InterruptedException {
    owed.run().requireIntact();
    OpenRequest begun = owed.open();
    owed.omissions().stream().filter(warned::add).forEach(one -> client.warn("warning: " + one));
    lost.addAll(owed.failedUpdates());
    Request rest = owed.rest();
    Request sets = owed.sets();
    SortedSet<Integer> stopped = owed.starts();
    if (rest == null
        ? sets == null && !begun.request().outdatesEntries() && stopped.isEmpty()
        : isLeftToGit(rest)) {
      requests().endWork(begun.plan());
      passed.add(begun.plan());
      return finish();
    }
    Workspace workspace = manager.source() == null ? inFolder(begun) : inGit(begun.request());
    String commit = workspace.option(Workspace.APPLIED_COMMIT);
    if (commit != null) {
      client.inform("Manifests of commit " + commit + ".");
    }
    ExitCode ended = null;
    try (ClusterManager own = ClusterManager.resuming(workspace, caller, owed)) {
      ExitCode exit = ExitCode.DONE;
      ApplyOutcome outcome = null;
      boolean waits = false;
      if (rest != null) {
        ResumeClient.Applied applied = apply(own, rest, plan -> requireOpen(begun, plan));
        waits = applied.onlyWaits();
        exit = waits ? ExitCode.DONE : applied.exit();
        outcome = applied.outcome();
      }
      if (outcome != null
          && (rest instanceof Request.UpdateContainers || rest instanceof Request.UpdateVms)) {
        outcome
            .prepared()
            .leftOut()
            .forEach((vmid, why) -> lost.add("Guest " + vmid + " is left out: " + why + "."));
      }
      List<Finished> finished = List.of();
      if (outcome != null && outcome.accepted()) {
        finished = outcome.finished();
      } else if (begun.request() instanceof Request.Act act) {
        finished = new Finishing(own, caller).afterKill(begun, act);
        client.show(finished);
      }
      // The rest may have started them, or have failed to.
      stopped.retainAll(requests().owedStarts());
      if (outcome != null) {
        stopped.removeAll(outcome.failedStarts());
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
      if (Finished.owesEntries(finished)) {
        client.warn("A guest can't be read, so it stays on hold. Try again later: pivm resume");
        return ExitCode.of(List.of(exit, ExitCode.PARTLY_DONE));
      }
      if (exit == ExitCode.DONE) {
        new ActionHolds(own.books()).release(begun.guests());
        if (rest == null && begun.request() instanceof Request.Act act) {
          RollbackHolds.afterResume(own, act);
        }
        requests().endWork(begun.plan());
        if (outcome != null) {
          requests().endWork(outcome.plan().id());
        }
      }
      if (rest != null || sets != null || !finished.isEmpty() || !owed.starts().isEmpty()) {
        tried.add(begun.plan());
        ended = waits ? ExitCode.of(List.of(exit, ExitCode.PARTLY_DONE)) : exit;
      }
    } catch (Overtaken overtaken) {
      // The run's record has changed, so it is read again.
    }
    return ended == null ? finish() : finishOthers(ended);
  }

  /**
   * @throws Overtaken if another run or a person has taken over some of the work
   */
  private void requireOpen(OpenRequest begun, @Nullable PlanningResult rest) {
    if (!requests().all().contains(begun)) {
      throw new Overtaken();
    }
    OpenRequest less =
        rest == null
            ? begun
            : begun.sparingOthersWork(
                rest.plan(),
                rest.inventory(),
                new RunIdentities(manager.context()).replacedSince(begun),
                one -> client.warn(PrintableText.line(one)));
    if (!less.equals(begun)) {
      requests().change(one -> one.equals(begun) ? less : one);
      throw new Overtaken();
    }
  }

  /** Under git, work on guests and nodes goes on with the applied commit's manifests. */
  private Workspace inGit(Request request) throws InterruptedException {
    return switch (request) {
      case Request.UpdateAll _,
          Request.UpdateHosts _,
          Request.UpdateContainers _,
          Request.UpdateVms _ ->
          inGit(true);
      case Request.Reconcile _,
          Request.Rebuild _,
          Request.RevertNetwork _,
          Request.ShutDownCluster _,
          Request.StartCluster _ ->
          here;
      default -> inGit(false);
    };
  }

  private Workspace inGit(boolean updates) throws InterruptedException {
    ManifestRepository.InForce git =
        ManifestRepository.provided().map(one -> one.inForce(here)).orElse(null);
    return git == null ? here : git.inPlaceOf(here, updates);
  }

  private Workspace inFolder(OpenRequest begun) {
    OpenRequest.Folder folder = begun.folder();
    return folder.equals(OpenRequest.Folder.ANY)
            || Workspace.MANIFESTS.stream().anyMatch(here.options()::containsKey)
        ? here
        : here.at(Path.of(folder.directory()), folder.options());
  }

  /** The git agent finishes its commits itself, and nobody else may apply manifests meanwhile. */
  private boolean isLeftToGit(Request rest) {
    return rest instanceof Request.Reconcile && manager.activeSource() != null;
  }

  /** Another run or a person has taken over some of the work, so it must not be done again. */
  private static final class Overtaken extends RuntimeException {
    Overtaken() {
      super("overtaken", null, false, false);
    }
  }
}
