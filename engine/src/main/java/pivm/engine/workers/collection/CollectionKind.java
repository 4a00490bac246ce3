package pivm.engine.workers.collection;

import java.util.function.Function;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionPlanner;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.DueSecrets;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.UnreadableKind;
import pivm.proxmox.ProxmoxException;

/**
 * Compares the declared objects of a collection with those in the cluster.
 *
 * @param reading returns the reader that all collections of a plan share
 * @param guests the guests whose entries may name objects
 */
public record CollectionKind(
    ClusterCollection row,
    Function<Inventory, ObjectReader> reading,
    DesiredObjects declared,
    DesiredState guests,
    SecretComparison secrets,
    boolean fromGit,
    RequestedFields fields)
    implements KindObserver {
  @Override
  public ObjectKind kind() {
    return row.kind();
  }

  @Override
  public void readAhead(Inventory outline) {
    ObjectReader reader = reading.apply(outline);
    try {
      reader.values(row);
      if (row.family().commit().covers(row)) {
        row.family().commit().ineffective(row, reader);
      }
    } catch (ProxmoxException refused) {
      // The reader remembers the error, and throws it again later.
    }
  }

  @Override
  public KindPlanner observe(Inventory inventory) {
    ObjectReader reader = reading.apply(inventory);
    try {
      return new CollectionPlanner(
          row,
          declared,
          guests,
          reader,
          fields,
          new DueSecrets(secrets.due(declared, reader), fromGit));
    } catch (ProxmoxException refused) {
      return new UnreadableKind(kind(), ObjectReader.reason(refused));
    }
  }
}
