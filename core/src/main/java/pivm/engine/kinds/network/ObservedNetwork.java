package pivm.engine.kinds.network;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.rails.review.HostPreflight;
import pivm.proxmox.NodeDns;

/**
 * The observed network of one node.
 *
 * @param network the configuration; if {@code ours} is set, this is the configuration without
 *     PIVM's pending changes
 * @param foreign Proxmox's diff of pending changes made by others; null if nothing is pending
 * @param ours Proxmox's diff of pending changes made earlier by PIVM; null if nothing is pending
 * @param dns null if not read
 * @param hosts null if not read
 * @param preflight facts that the user should know before the node's interfaces are changed; null
 *     if they don't change
 */
public record ObservedNetwork(
    NodeNetwork network,
    @Nullable String foreign,
    @Nullable String ours,
    @Nullable NodeDns dns,
    @Nullable HostsFile hosts,
    NodeFacts facts,
    @Nullable HostPreflight preflight) {

  public ObservedNetwork withPreflight(HostPreflight read) {
    return new ObservedNetwork(network, foreign, ours, dns, hosts, facts, read);
  }

  /** Returns the facts from the preflight check, one per line. */
  List<String> preflightLines() {
    return preflight == null ? List.of() : preflight.lines();
  }

  /** Returns the facts from the preflight check as notes that can be attached to a change. */
  List<MarkedNote> preflightNotes() {
    return preflight == null ? List.of() : preflight.notes();
  }

  List<String> preflightFacts() {
    return preflight == null ? List.of() : preflight.facts();
  }
}
