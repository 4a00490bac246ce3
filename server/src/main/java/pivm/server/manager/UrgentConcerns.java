package pivm.server.manager;

import java.time.Instant;
import java.util.Map;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.gitops.agent.GitStanding;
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
    GitStanding git = view.records().ask(GitStanding.QUERY).orElse(null);
    if (git != null && git.isRefused()) {
      headline.add(
          ClusterConcern.FAULTY_COMMIT,
          visibility.seesEverything()
              ? git.status().plain()
              : "The newest commit was not applied.");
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
                : view.records().ask(NodeQuery.offlineSince(seen, view.dates().now())));
    return headline.worst() == ClusterConcern.OUT_OF_SERVICE ? "" : headline.title();
  }
}
