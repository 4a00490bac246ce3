package pivm.engine.kinds.datacenter.node;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.SingleShape;

/** The nodes' own settings. */
public final class NodeRows {
  /** From pve-manager, {@code PVE/API2/Nodes.pm}. */
  public static final ClusterCollection DNS =
      new ClusterCollection("node DNS", "/nodes/{node}/dns", new SingleShape())
          .onEachNode()
          .listedAs("dns")
          .example("pve-1 search=example.org dns1=10.0.0.1")
          .field("search", "Search domain")
          .field("dns1", "First name server")
          .field("dns2", "Second name server")
          .field("dns3", "Third name server")
          .alwaysSent("dns1", "dns2", "dns3");

  public static final Family FAMILY =
      Family.of("nodes", "Node settings", "docs/datacenter.md", DNS);

  private NodeRows() {}
}
