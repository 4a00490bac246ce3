package pivm.server.manager.plan;

import java.util.List;
import java.util.stream.Stream;
import pivm.engine.answers.VisibleNetwork;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionMap;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.report.ConnectionPicture;
import pivm.server.manager.cache.ClusterCache;

/** Marks the connections that a plan opens and closes, and those that its blocked steps would. */
public final class PlanPicture {
  /**
   * @param key identifies the plan and its observation
   */
  static ConnectionPicture cached(
      PlanningResult planned, AccessRights rights, Object key, ClusterCache cache) {
    return isShown(planned, rights)
        ? cache.keep(List.of(key, rights), ClusterCache.SLOWLY, () -> of(planned, rights))
        : ConnectionPicture.NONE;
  }

  public static ConnectionPicture of(PlanningResult planned, AccessRights rights) {
    if (!isShown(planned, rights)) {
      return ConnectionPicture.NONE;
    }
    List<Step> possible = planned.reviewed().possibleSteps();
    List<Step> all = planned.reviewed().plan().steps();
    ClusterNetwork after = after(possible, planned, rights);
    boolean refused = connections(planned).anyMatch(one -> one.refusal() != null);
    return ConnectionPicture.of(
        ConnectionMap.ofPlan(
            after(List.of(), planned, rights), after, refused ? after(all, planned, rights) : null),
        after,
        1);
  }

  /** For other readers, nearly all of the picture would be unknown. */
  private static boolean isShown(PlanningResult planned, AccessRights rights) {
    return planned.request().inventory().firewall() != null
        && connections(planned).findAny().isPresent()
        && VisibleNetwork.isWhole(new Visibility(rights));
  }

  private static Stream<Consequence> connections(PlanningResult planned) {
    return planned.reviewed().consequences().stream()
        .filter(one -> one.topic() == Consequence.Topic.CONNECTION);
  }

  private static ClusterNetwork after(
      List<Step> steps, PlanningResult planned, AccessRights rights) {
    return VisibleNetwork.of(
        PredictedState.after(planned.request().inventory(), steps, planned.request().now()),
        new Visibility(rights));
  }

  private PlanPicture() {}
}
