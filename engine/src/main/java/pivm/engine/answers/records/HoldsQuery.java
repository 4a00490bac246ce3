package pivm.engine.answers.records;

import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.Hold;

/** Asks for the holds by VMID, including those that have expired or whose entries have changed. */
public record HoldsQuery() implements Query<SortedMap<Integer, Hold>> {
  @Override
  public SortedMap<Integer, Hold> answer(ClusterSession cluster, Visibility viewer) {
    var holds = new TreeMap<>(cluster.books().holds());
    holds.keySet().removeIf(vmid -> !viewer.seesGuest(vmid));
    return holds;
  }
}
