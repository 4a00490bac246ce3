package pivm.engine.answers;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.run.workers.network.NetworkPreview;
import pivm.proxmox.ProxmoxException;

/**
 * What a plan changes in a node's interfaces file.
 *
 * @param problem why that can't be shown; null if it can
 */
public record NetworkDiff(String node, List<String> lines, @Nullable String problem) {
  public static Query<List<NetworkDiff>> of(Plan plan) {
    return (cluster, viewer) -> {
      List<NetworkDiff> diffs = new ArrayList<>();
      for (Step step : plan.steps()) {
        if (step.operation() instanceof NetworkOperation.Stage stage
            && !stage.calls().isEmpty()
            && viewer.seesFigures(stage.node())) {
          try {
            diffs.add(
                new NetworkDiff(
                    stage.node(), NetworkPreview.of(cluster.parts().network(), stage), null));
          } catch (ProxmoxException | NetworkPreview.UnavailableException cannot) {
            diffs.add(
                new NetworkDiff(stage.node(), List.of(), String.valueOf(cannot.getMessage())));
          }
        }
      }
      return diffs;
    };
  }
}
