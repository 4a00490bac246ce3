package pivm.server.page;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.server.service.ManagersView;

/** Shows the managers that share the clusters. */
public final class ManagerList {

  /**
   * Adds the managers to the list of clusters.
   *
   * @param views by the name of the cluster
   */
  public static Html around(Html clusters, SortedMap<String, ManagersView> views) {
    var byManager = new TreeMap<String, List<String>>();
    views.forEach((cluster, view) -> {
      view.names().forEach(name -> byManager.putIfAbsent(name, new ArrayList<>()));
      if (view.owner() != null) {
        byManager.computeIfAbsent(view.owner(), _ -> new ArrayList<>()).add(cluster);
      }
    });
    Html rows =
        Html.each(
            byManager,
            (name, own) ->
                Html.of(
                    "<tr><td><strong>{}</strong></td><td>{}</td></tr>",
                    name.isEmpty() ? "No manager" : name,
                    String.join(", ", own)));
    Instant away = views.isEmpty() ? null : views.firstEntry().getValue().databaseAway();
    return Html.all(
        away == null ? Html.NONE : outage(away, "This list shows what was known before."),
        clusters,
        Html.ifAny(
            "<section class=\"panel padded calm-clusters\"><h2>Managers</h2><table><thead><tr><th scope=\"col\">Manager</th><th scope=\"col\">Clusters that you are logged in to</th></tr></thead><tbody>{}</tbody></table></section>",
            rows));
  }

  static Html outage(Instant since, String age) {
    return Html.of(
        "<p class=\"as-of\" role=\"status\"><strong>PIVM’s database has been unavailable since {}.</strong> {} This manager starts no run until it is back.</p>",
        MomentText.since(since),
        age);
  }

  private ManagerList() {}
}
