package pivm.server.manager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PlanRecords;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.rails.Actor;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.store.Store;
import pivm.server.service.AccessRefused;
import pivm.server.service.LoggedInUser;
import pivm.server.service.RequestResult;
import pivm.server.service.RunLine;
import pivm.server.service.RunService;
import pivm.server.service.RunView;

/** Shows the current run and past runs. */
record RunApi(
    UserLookup visitors,
    ClusterCache latest,
    ClusterIndex index,
    RunBoard board,
    RunStarter starter)
    implements RunService {

  @Override
  public RunView run(LoggedInUser visitor, String id) {
    AccessRights rights = visitors.rights(visitor);
    RunLine last = id.isEmpty() && board.untouched() ? index.runs().last(rights) : null;
    if (last != null) {
      return run(visitor, last.id());
    }
    RunView now = board.view(index::name);
    // If the git agent started the run, the plan is only available from the run's record.
    boolean told = now.going() || now.id().isEmpty() || board.announced();
    boolean current = (id.isEmpty() || id.equals(now.id())) && told;
    String shown = id.isEmpty() ? now.id() : id;
    RunView view = now;
    if (!shown.isEmpty()) {
      Store store = latest.view().store();
      Run run = PastRuns.find(store, shown);
      view =
          (current ? now : PastRuns.view(run, index::name))
              .with(
                  start(run, rights),
                  current && now.going() ? List.of() : PastRuns.notes(run, index::name));
    }
    RunView theirs = view.only(vmid -> GuestOverview.sees(rights, vmid));
    int seen = theirs.steps().size();
    // The title of a past run names all its guests, so the user needs permission to see all of
    // them.
    if (current ? seen == 0 && !view.steps().isEmpty() : seen < view.steps().size()) {
      throw new AccessRefused(
          false, "There is no run " + id + ", or you don't have permission to see it.");
    }
    return theirs;
  }

  /**
   * Returns the run in progress; null if no run is in progress, or if the user may not see any of
   * its steps.
   */
  @Nullable RunView going(AccessRights rights) {
    RunView now = board.view(index::name);
    RunView theirs = now.only(vmid -> GuestOverview.sees(rights, vmid));
    return now.going() && !theirs.steps().isEmpty() ? theirs : null;
  }

  private RunView.Start start(Run run, AccessRights rights) {
    ClusterCache.View view = latest.view();
    JournalRecord.RunStarted start = PastRuns.start(run);
    Actor actor = Actor.parse(start.actor());
    // Earlier releases only recorded the commit if the git agent had started the run.
    String commit =
        start.commit() == null && actor instanceof Actor.Commit own ? own.id() : start.commit();
    return new RunView.Start(
        start.at(),
        actor instanceof Actor.Commit ? "" : actor.displayName(),
        commit == null
            ? null
            : index.commits().line(commit, new PlanFilter(view.planned(), rights)),
        new PlanRecords(view.store()).approvers(run, 0),
        PastRuns.mayUndo(run, rights));
  }

  @Override
  public RequestResult stop(LoggedInUser visitor) {
    AccessRights rights = visitors.rightsNow(visitor);
    // Proxmox requires the same privilege to stop another user's task.
    if (!starter.began(visitor) && !rights.has("/nodes", "Sys.Modify")) {
      throw new AccessRefused(
          false,
          "You don't have permission to stop this run: stopping another user's run requires Sys.Modify.");
    }
    return board.stop()
        ? new RequestResult(true, "Running steps will finish, but no new ones will start.")
        : new RequestResult(false, "Nothing runs.");
  }
}
