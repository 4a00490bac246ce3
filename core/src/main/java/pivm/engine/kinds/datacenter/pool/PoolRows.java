package pivm.engine.kinds.datacenter.pool;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;

/** Resource pools. */
public final class PoolRows {
  /**
   * From pve-manager, {@code PVE/API2/Pool.pm}. Pool membership is declared in each guest's own
   * entry.
   */
  public static final ClusterCollection POOLS =
      new ClusterCollection(
              "pool", "/pools", new KeyedShape("poolid", KeyedShape.Addressing.PARAMETER, false))
          .example("shop comment=Webshop")
          .keys(
              "[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}",
              "a name made up of letters, digits, dots and dashes")
          .seenWith("/pool/{id}", "Pool.Audit")
          .changedWith("/pool/{id}", "Pool.Allocate")
          .newIds(
              "([A-Za-z0-9._-]+/){0,2}[A-Za-z][A-Za-z0-9._-]*",
              "a letter followed by letters, digits or dashes")
          .field("comment", "Description")
          .prose("comment", FieldFormat.COMMENT)
          .rules(new PoolRules());

  public static final Family FAMILY = Family.of("pools", "Pools", "docs/datacenter.md", POOLS);

  private PoolRows() {}
}
