package pivm.engine.kinds.network;

import java.util.SortedSet;
import pivm.engine.model.manifest.DesiredNetwork;

/** Finds the bridges on which a network change would affect guests. */
public final class TouchedBridges {

  /**
   * Returns the bridges that would be removed, or would no longer carry some of their networks, if
   * the declaration were applied.
   */
  public static SortedSet<String> of(
      String node, DesiredNetwork.OfNode desired, NodeNetwork network) {
    var observed = new ObservedNetwork(network, null, null, null, null, NodeFacts.none(), null);
    return NodePlan.of(node, desired, observed).bridges();
  }

  private TouchedBridges() {}
}
