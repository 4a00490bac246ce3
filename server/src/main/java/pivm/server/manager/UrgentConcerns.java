package pivm.server.manager;

import java.time.Instant;
import java.util.Map;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.books.GitSource;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.run.history.NodeOutages;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.SyncStatus;
import pivm.server.manager.cache.ClusterCache;

/** The concerns about nodes and the repository. They are cheap enough to find for every page. */
record UrgentConcerns(ClusterCache.View view, AccessRights rights) {
  /**
   * @param outages the time at which each node went offline
   */
  ClusterHeadline headline(Map<String, Instant> outages) {
    var visibility = new Visibility(rights);
    var headline =
        new ClusterHeadline()
            .add(view.planned().inventory(), outages, view.dates(), visibility::seesGuest);
    SyncStatus git = AgentState.of(view.store()).shown(view.store());
    if (git.state() == SyncStatus.State.REFUSED && GitSource.of(view.store()) != null) {
      headline.add(
          ClusterConcern.FAULTY_COMMIT,
          visibility.seesEverything() ? git.plain() : "The newest commit was not applied.");
    }
    return headline;
  }

  /** Returns the worst concern; empty if there is none but planned maintenance. */
  String title() {
    Inventory seen = view.planned().inventory();
    ClusterHeadline headline =
        headline(
            seen.nodes().keySet().stream().allMatch(seen::online)
                ? Map.of()
                : NodeOutages.seen(view.store(), seen, view.dates().now()));
    return headline.worst() == ClusterConcern.OUT_OF_SERVICE ? "" : headline.title();
  }
}
