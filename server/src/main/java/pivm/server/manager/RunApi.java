package pivm.server.manager;

import pivm.engine.model.inventory.AccessRights;
import pivm.server.service.AccessRefused;
import pivm.server.service.LoggedInUser;
import pivm.server.service.RequestResult;
import pivm.server.service.RunLine;
import pivm.server.service.RunService;
import pivm.server.service.RunView;

/** Shows the run in progress and past ones. */
record RunApi(
    UserLookup visitors, ClusterCache latest, ClusterIndex index, RunBoard board, PlanApi plans)
    implements RunService {

  @Override
  public RunView run(LoggedInUser visitor, String id) {
    AccessRights rights = visitors.rights(visitor);
    RunLine last = id.isEmpty() && board.untouched() ? index.runs().last(rights) : null;
    if (last != null) {
      return run(visitor, last.id());
    }
    RunView now = board.view(index::name);
    // The plan of the agent's run is not known here; its record contains it.
    boolean told = now.going() || now.id().isEmpty() || board.announced();
    boolean current = (id.isEmpty() || id.equals(now.id())) && told;
    RunView view =
        current
            ? now
            : PastSteps.of(latest.view().store(), id.isEmpty() ? now.id() : id, index::name);
    if (current && !now.going() && !now.id().isEmpty()) {
      view = view.with(PastSteps.notes(latest.view().store(), now.id(), index::name));
    }
    RunView theirs = view.only(vmid -> GuestOverview.sees(rights, vmid));
    int seen = theirs.steps().size();
    // The title of a past run names all its guests, so the user must be allowed to see them.
    if (current ? seen == 0 && !view.steps().isEmpty() : seen < view.steps().size()) {
      throw new AccessRefused(false, "There is no run " + id + ", or you may not see it.");
    }
    return theirs;
  }

  @Override
  public RequestResult stop(LoggedInUser visitor) {
    AccessRights rights = visitors.rightsNow(visitor);
    // Proxmox requires the same privilege to stop another user's task.
    if (!plans.began(visitor) && !rights.has("/nodes", "Sys.Modify")) {
      throw new AccessRefused(
          false, "You may not stop this run: somebody else started it, and it needs Sys.Modify.");
    }
    return board.stop()
        ? new RequestResult(true, "Steps under way finish, nothing new starts.")
        : new RequestResult(false, "Nothing runs.");
  }
}
