package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.EntryAliases;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.observed.Readings;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.ObjectState;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.json.Json;

/**
 * A collection's entries and its objects in Proxmox, for the commands and the web page.
 *
 * @param declared the entries, with a separate one for each node
 * @param found the objects, without PIVM's own
 */
public record CollectionListing(DesiredObjects declared, FoundObjects found) {
  public static CollectionListing empty() {
    return new CollectionListing(
        DesiredObjects.NONE, new FoundObjects(new TreeMap<>(), new TreeMap<>()));
  }

  /** The answer is the same for all viewers; {@link #seenBy} gives each their part of it. */
  public static Query<CollectionListing> of(Inventory inventory, ClusterCollection row) {
    return (cluster, viewer) -> {
      viewer.requireEverything();
      return read(cluster, inventory, row);
    };
  }

  public static CollectionListing read(
      ClusterSession manager, Inventory inventory, ClusterCollection row) {
    EntryAliases aliases = aliases(manager, inventory, row);
    DesiredObjects declared = aliases.resolved().onNodes(row, inventory.nodes().keySet());
    FoundObjects found =
        new CollectionReading(manager.connection().proxmox(), inventory)
            .with(manager.declared().systems(manager.connection().shell()).surveying(List.of(row)))
            .telling(Readings.of(manager.connection()).objects())
            .objects(row);
    var objects = aliases.written(found.objects());
    objects.keySet().removeIf(row.rules()::isOwn);
    return new CollectionListing(
        new DesiredObjects(aliases.written(declared.objects()), declared.others()),
        new FoundObjects(objects, found.unread()));
  }

  /**
   * An object that exists or is declared.
   *
   * @param name its id as the viewer may see it
   * @param declared the fields of its entry; empty if it has none
   * @param observed its fields in Proxmox; null if it doesn't exist
   */
  public record Compared(
      String id,
      String name,
      ObjectState state,
      Map<String, String> declared,
      @Nullable Map<String, String> observed) {}

  /** Returns the ids that a viewer may see, including those that are declared as absent. */
  public SortedSet<String> ids(ClusterCollection row, Inventory seen, Visibility viewer) {
    var ids = new TreeSet<>(found.objects().keySet());
    ids.addAll(declared.objects().keySet());
    ids.removeIf(
        id -> !viewer.sees(row.asSubject(id).address()) || !row.toSee(id).holds(seen.rights()));
    return ids;
  }

  /**
   * Returns the objects that a viewer may see.
   *
   * @param planned has compared the collection
   */
  public List<Compared> seenBy(ClusterCollection row, PlanningResult planned, Visibility viewer) {
    List<Compared> objects = new ArrayList<>();
    for (String id : ids(row, planned.inventory(), viewer)) {
      DesiredObject entry = declared.objects().get(id);
      Json.Obj object = found.objects().get(id);
      if (object == null && (entry == null || entry.absent())) {
        continue;
      }
      Map<String, String> all = entry == null ? Map.of() : Setting.values(entry.settings());
      var values = new TreeMap<>(all);
      values.replaceAll((field, value) ->
          !viewer.rights().everything() && DeclaredContent.isPrivate(row, field, all)
              ? RedactedValue.HIDDEN
              : value);
      // An entry may name a guest where Proxmox only shows its VMID.
      String name =
          !row.isAlias(id) || viewer.seesAllGuests()
              ? id
              : new EntryAliases(
                      row,
                      DesiredObjects.NONE,
                      planned::desired,
                      planned.inventory().guests().values())
                  .written(id);
      objects.add(
          new Compared(
              id,
              name,
              state(row, id, planned),
              values,
              object == null ? null : row.values(object)));
    }
    return objects;
  }

  private ObjectState state(ClusterCollection row, String id, PlanningResult planned) {
    DesiredObject entry = declared.objects().get(id);
    Json.Obj object = found.objects().get(id);
    if (found.unread().containsKey(row.owner(id))) {
      return ObjectState.UNCHECKED;
    }
    if (entry == null) {
      return declared.others() == DesiredGuest.Others.REMOVE
              && row.guestEnd().naming(id, planned.desired()).isEmpty()
              && !row.rules().isBuiltIn(id, Objects.requireNonNull(object))
          ? ObjectState.TO_REMOVE
          : ObjectState.UNDECLARED;
    }
    if (entry.absent() || object == null) {
      return entry.absent() ? ObjectState.TO_REMOVE : ObjectState.TO_CREATE;
    }
    String subject = row.subject(entry.id());
    Plan plan = planned.plan();
    if (plan.changes().stream().anyMatch(one -> one.subject().equals(subject))
        || plan.obstacles().stream().anyMatch(one -> one.subject().equals(subject))) {
      return ObjectState.DIFFERS;
    }
    return plan.unknown().stream()
            .map(UnreadPart::subject)
            .anyMatch(one -> one.equals(subject) || one.equals(row.kind().word()))
        ? ObjectState.UNCHECKED
        : ObjectState.IN_SYNC;
  }

  public static EntryAliases aliases(
      ClusterSession manager, Inventory inventory, ClusterCollection row) {
    return new EntryAliases(
        row,
        manager.declared().of(ResourceKinds.of(row)),
        () -> manager.declared().ifValid(ResourceKinds.GUESTS),
        inventory.guests().values());
  }
}
