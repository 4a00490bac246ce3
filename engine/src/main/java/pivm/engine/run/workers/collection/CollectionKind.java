package pivm.engine.run.workers.collection;

import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionPlanner;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.DueSecrets;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.observe.ClusterOutline;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.UnreadableKind;
import pivm.proxmox.ProxmoxException;

/** Compares the declared objects of a collection with those in the cluster. */
public final class CollectionKind implements KindObserver {
  private final ClusterCollection row;
  private final Function<Inventory, CollectionReading> reading;
  private final DesiredObjects declared;
  private final DesiredState guests;
  private final SecretComparison secrets;
  private final boolean fromGit;
  private final RequestedFields fields;
  private final Sides sides;
  private volatile @Nullable CollectionPlanner prepared;

  /**
   * @param reading returns the reader that all collections of a plan share
   * @param guests the guests whose entries may name objects
   */
  public CollectionKind(
      ClusterCollection row,
      Function<Inventory, CollectionReading> reading,
      DesiredObjects declared,
      DesiredState guests,
      SecretComparison secrets,
      boolean fromGit,
      RequestedFields fields,
      Sides sides) {
    this.sides = sides;
    this.row = row;
    this.reading = reading;
    this.declared = declared;
    this.guests = guests;
    this.secrets = secrets;
    this.fromGit = fromGit;
    this.fields = fields;
  }

  @Override
  public ObjectKind kind() {
    return row.kind();
  }

  @Override
  public void readAhead(ClusterOutline outline) {
    try {
      prepared = planner(reading.apply(outline.inventory()).reusing(outline));
    } catch (ProxmoxException refused) {
      // The reader remembers the error, and throws it again later.
    }
  }

  @Override
  public KindPlanner observe(Inventory inventory) {
    ObjectReader reader = reading.apply(inventory);
    try {
      CollectionPlanner planner = Objects.requireNonNullElseGet(prepared, () -> planner(reader));
      planner.sendingSecrets().forEach(one -> secrets.warnOfUnusable(one.id(), one.written()));
      return planner;
    } catch (ProxmoxException refused) {
      return new UnreadableKind(
          kind(),
          ObjectReader.reason(refused),
          refused instanceof ProxmoxException.Forbidden forbidden
              && forbidden.rootOnly()
              && isListedAsDeclared(reader));
    }
  }

  private CollectionPlanner planner(ObjectReader reader) {
    var planner =
        new CollectionPlanner(
            row,
            declared,
            guests,
            reader,
            fields,
            new DueSecrets(secrets.due(declared, reader), fromGit),
            sides);
    // A request that only covers some guests has no declared objects.
    return declared.isEmpty() ? planner : planner.withAllGuests();
  }

  private boolean isListedAsDeclared(ObjectReader reader) {
    try {
      Set<String> ids = row.shape().list(row.path(""), reader).keySet();
      return declared.objects().values().stream()
              .allMatch(one -> ids.contains(one.id()) != one.absent())
          && (declared.others() != DesiredGuest.Others.REMOVE
              || declared.objects().keySet().containsAll(ids));
    } catch (ProxmoxException unlisted) {
      return false;
    }
  }
}
