package pivm.engine.orders.keep;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.Side;

/**
 * Finds the fields that were set in Proxmox on a declared object, and that no plan sees because its
 * entry lacks them.
 */
record AddedFields(ClusterCollection row, String id, Map<String, String> values) {
  /** Begins the keys of the {@link OfferLog} that hold an object's {@link #marks}. */
  static final String PREFIX = "fields of ";

  AddedFields {
    values = CollectionImport.plainValues(row, id, values);
  }

  String key() {
    return PREFIX + row.word() + "/" + id;
  }

  /**
   * @param known the marks of an earlier look; null if this is the first
   */
  List<Difference> since(@Nullable List<String> known, @Nullable DesiredObject entry) {
    return known == null || entry == null || entry.absent()
        ? List.of()
        : values.keySet().stream()
            .filter(name ->
                !known.contains(mark(name))
                    && !entry.settings().containsKey(name)
                    && !entry.ignored().contains(name))
            .map(name ->
                new Difference(
                    row.asSubject(id),
                    name,
                    values.get(name),
                    null,
                    Side.PROXMOX,
                    true,
                    List.of(name)))
            .toList();
  }

  /** Returns a hash of each value, except those that are still to be reported. */
  List<String> marks(List<Difference> open) {
    return values.keySet().stream()
        .filter(name -> open.stream().noneMatch(one -> one.field().equals(name)))
        .map(this::mark)
        .toList();
  }

  private String mark(String name) {
    return TextDigest.of(name + "=" + values.get(name), 8);
  }
}
