package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.json.Json;

/**
 * The guests' end of a collection's link to guests: the fields of their entries that name its
 * objects ({@link Membership}), or declare them ({@link Ownership}).
 */
public abstract class GuestEnd {
  /** For the collections that guests' entries say nothing about. */
  static final GuestEnd NONE =
      new GuestEnd(List.of()) {
        @Override
        public List<String> named(DesiredGuest guest) {
          return List.of();
        }

        @Override
        public Map<String, FieldSelection> requested(
            @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared) {
          return Map.of();
        }

        @Override
        public List<Finding> contradictions(DesiredState guests, DesiredObjects declared) {
          return List.of();
        }
      };

  private final List<List<String>> fields;

  GuestEnd(List<List<String>> fields) {
    this.fields = fields;
  }

  /** Returns the objects that an entry names, each as its {@link #group}. */
  public abstract List<String> named(DesiredGuest guest);

  /**
   * Returns what an edit of an entry asks of the objects.
   *
   * @param was null if the entry is new
   */
  public abstract Map<String, FieldSelection> requested(
      @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared);

  /** Compares what both ends declare. */
  public abstract List<Finding> contradictions(DesiredState guests, DesiredObjects declared);

  /** Returns the name under which a guest's entry knows an object. */
  public String group(String id) {
    return id;
  }

  /** Adds what decides where new guests are placed, although it is planned after them. */
  public Inventory anticipate(
      DesiredObjects declared,
      DesiredState guests,
      RequestedObjects requested,
      Inventory inventory) {
    return inventory;
  }

  /** Says what the guests' entries ask for, but won't have after the plan. */
  public List<String> unmet(DesiredState guests, RequestedObjects requested, ObjectFacts then) {
    return List.of();
  }

  /** True if a plan for these guests has to compare the collection. */
  public boolean isPlannedWith(DesiredState guests) {
    return !fields.isEmpty() && guests.guests().stream().anyMatch(guest -> !named(guest).isEmpty());
  }

  /** Returns the paths of the fields in a guest's entry. */
  public final List<List<String>> fields() {
    return fields;
  }

  /** Returns the entries that name an object. */
  public final List<DesiredGuest> naming(String id, DesiredState guests) {
    String group = group(id);
    return fields.isEmpty()
        ? List.of()
        : guests.guests().stream().filter(guest -> named(guest).contains(group)).toList();
  }

  /** True if a guest's entry declares the whole object, so that it must not have its own. */
  public final boolean declares(String id, DesiredState guests) {
    return this instanceof Ownership && !naming(id, guests).isEmpty();
  }

  /** True if an edit removes the entry, or the part of it that has these fields. */
  public final boolean isWithdrawnBy(EntryEdit edit) {
    return !(edit.value() instanceof Json.Obj)
        && fields.stream()
            .anyMatch(path ->
                edit.path().isEmpty() || edit.path().equals(path.subList(0, path.size() - 1)));
  }

  /** True if an edit changes what an entry says about an object. */
  public final boolean concerns(EntryEdit edit, DesiredGuest guest, String id) {
    Json value = Objects.requireNonNullElse(edit.value(), Json.Null.NULL);
    List<Json> after = value instanceof Json.Arr(var items) ? items : List.of(value);
    return fields.contains(edit.path())
        && named(guest).contains(group(id)) != after.contains(Json.of(id));
  }
}
