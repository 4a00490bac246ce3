package pivm.engine.kinds.datacenter.sdn;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.KeyedShape;

/** Software-defined networks (pve-network, {@code src/PVE/API2/Network/SDN}). */
public final class SdnRows {

  public static final ClusterCollection ZONES =
      new ClusterCollection("SDN zone", "/cluster/sdn/zones", new KeyedShape("zone"))
          .listedAs("zones")
          .example("lab type=simple mtu=1400")
          .seenWith("/sdn/zones/{id}", "SDN.Audit", "SDN.Allocate")
          .changedWith("/sdn/zones", "SDN.Allocate")
          .field("type", "Kind of zone");

  public static final ClusterCollection VNETS =
      new ClusterCollection("SDN vnet", "/cluster/sdn/vnets", new KeyedShape("vnet"))
          .listedAs("vnets")
          .example("shop zone=lab alias=Webshop")
          .seenWith("/sdn/zones", "SDN.Audit", "SDN.Allocate")
          .changedWith("/sdn/zones", "SDN.Allocate")
          .field("zone", "Its zone")
          .computed("type")
          .refers("zone", ZONES);

  public static final Family FAMILY = Family.of("sdn", "SDN", "docs/datacenter.md", ZONES, VNETS);

  private SdnRows() {}
}
