package pivm.assistant;

import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.edit.OpenSecret;
import pivm.engine.plan.stored.PlanRecord;

/**
 * The user on whose behalf a tool is called.
 *
 * @param user the user's rights in Proxmox
 * @param page the address of the cluster's pages; empty if none are served
 * @param progress receives the progress of a run
 */
record CallerRights(UserRights user, String page, ToolCalls.Progress progress) {

  /** Forwards progress reports to a client until the client's call has been answered. */
  static final class ForwardingProgress implements ToolCalls.Progress {
    private final ToolCalls.Progress client;
    private boolean ended;

    ForwardingProgress(ToolCalls.Progress client) {
      this.client = client;
    }

    @Override
    public synchronized void done(int steps) {
      if (!ended) {
        client.done(steps);
      }
    }

    @Override
    public boolean hasListener() {
      return client.hasListener();
    }

    synchronized void end() {
      ended = true;
    }
  }

  /**
   * Returns the page for approving a plan; empty if no web server is running, or if the plan needs
   * a secret, which the page can't ask for.
   */
  String link(PlanRecord plan) {
    return page.isEmpty() || !OpenSecret.in(plan.order()).isEmpty()
        ? ""
        : page + "/plans/" + plan.id();
  }
}
