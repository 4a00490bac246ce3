package pivm.engine.kinds.datacenter.options;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.SingleShape;

/** The datacenter's options. */
public final class OptionRows {
  /** From pve-cluster, {@code src/PVE/DataCenterConfig.pm}. */
  public static final ClusterCollection OPTIONS =
      new ClusterCollection("datacenter options", "/cluster/options", new SingleShape())
          .listedAs("options")
          .example("cluster keyboard=de")
          .field("keyboard", "Keyboard layout of consoles")
          .field(
              "migration", "Encryption and network of migrations: type=secure,network=10.0.1.0/24")
          .field("description", "Notes on the datacenter")
          .prose("description", FieldFormat.COMMENT)
          .computed("allowed-tags");

  public static final Family FAMILY =
      Family.of("datacenter-options", "Datacenter options", "docs/datacenter.md", OPTIONS);

  private OptionRows() {}
}
