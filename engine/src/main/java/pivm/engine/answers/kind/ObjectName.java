package pivm.engine.answers.kind;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;

/**
 * An object of any kind, as people type it: {@code storage/nas}, {@code network/pve-1/vmbr0}.
 *
 * @param id empty for all objects of the kind
 */
public record ObjectName(ResourceKind<?> kind, String id) {
  /** Returns null unless a kind, in the singular or plural, stands before the first slash. */
  public static @Nullable ObjectName parse(String word) {
    String[] parts = word.split("/", 2);
    ResourceKind<?> kind = parts.length == 2 ? kind(parts[0]) : null;
    return kind == null ? null : new ObjectName(kind, parts[1]);
  }

  /**
   * @throws pivm.engine.PivmException if there is no such kind
   */
  public static ObjectName of(Edit edit) {
    ResourceKind<?> known = ResourceKinds.ofEntry(edit.kind());
    if (known == null) {
      throw Order.refused("There is no kind " + edit.kind() + ".");
    }
    return new ObjectName(known, edit.id());
  }

  /** Finds a kind other than guests, which have their own names; null if there is none. */
  public static @Nullable ResourceKind<?> kind(String word) {
    String spelled = word.toLowerCase(Locale.ROOT).replace('_', '-');
    return ResourceKinds.ALL.stream()
        .filter(one ->
            !one.equals(ResourceKinds.GUESTS)
                && (one.command().equals(spelled)
                    || (one.planned() && List.of(one.word(), one.plural()).contains(spelled))))
        .findFirst()
        .orElse(null);
  }

  public KindContract contract() {
    return KindContract.of(kind);
  }

  public Edit edit(Edit.Verb verb, List<String> fields) {
    return new Edit(verb, kind.entry(), id, fields);
  }

  /** Returns the request for all its fields. */
  public RequestedFields fields() {
    return id.isEmpty()
        ? RequestedFields.allOf(kind.object())
        : RequestedFields.of(kind.object(), Map.of(id, FieldSelection.ALL));
  }

  /**
   * Returns the name under which it is listed.
   *
   * @throws pivm.engine.PivmException if it neither exists nor has an entry
   */
  public ObjectName in(ObjectListing listing, ClusterSession manager) {
    if (id.isEmpty()) {
      return this;
    }
    String listed = listing.listed(manager, kind, id);
    listing.require(kind, listed);
    return new ObjectName(kind, listed);
  }

  /**
   * Returns this name, or that of the kind's only object.
   *
   * @throws pivm.engine.PivmException if it stands for several
   */
  public ObjectName one(ObjectListing listing) {
    if (!id.isEmpty()) {
      return this;
    }
    if (listing.ids().size() != 1) {
      throw Order.refused(
          "Name one object, such as "
              + this
              + listing.ids().stream().findFirst().orElse("ID")
              + ".");
    }
    return new ObjectName(kind, listing.ids().first());
  }

  /** {@code storage nas}. */
  public String words() {
    return id.isEmpty() ? kind.plural() : kind.noun() + " " + id;
  }

  @Override
  public String toString() {
    return kind.command() + "/" + id;
  }

  /** Asks for the name under which it is listed; see {@link #in}. */
  public Query.Brief<ObjectName> listed(Inventory seen) {
    return (cluster, _) -> in(contract().list(cluster, seen), cluster);
  }
}
