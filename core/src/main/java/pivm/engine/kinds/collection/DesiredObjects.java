package pivm.engine.kinds.collection;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;

/**
 * The manifest of a collection.
 *
 * @param objects the objects, by id
 * @param others what to do with objects that the manifest doesn't declare
 * @param elsewhere the ids that another manifest declares, which don't count as others
 */
public record DesiredObjects(
    SortedMap<String, DesiredObject> objects, DesiredGuest.Others others, Set<String> elsewhere) {
  public static final DesiredObjects NONE =
      new DesiredObjects(new TreeMap<>(), DesiredGuest.Others.IGNORE);

  public DesiredObjects {
    objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
  }

  public DesiredObjects(SortedMap<String, DesiredObject> objects, DesiredGuest.Others others) {
    this(objects, others, Set.of());
  }

  public DesiredObjects besides(DeclaredElsewhere other) {
    return new DesiredObjects(objects, others, other.places().keySet());
  }

  public boolean isElsewhere(ClusterCollection row, String id) {
    return elsewhere.contains(id) || elsewhere.contains(row.forEveryNode(id));
  }

  /** True if there is nothing to compare. */
  public boolean isEmpty() {
    return objects.isEmpty() && others == NONE.others;
  }

  /**
   * Returns what is declared for an object, by its own entry and by that for every node; null if
   * nothing is.
   */
  public @Nullable DesiredObject entry(ClusterCollection row, String id) {
    DesiredObject own = objects.get(id);
    DesiredObject general = objects.get(row.forEveryNode(id));
    if (general == null || general.id().equals(id) || (own != null && own.absent())) {
      return own;
    }
    DesiredObject nearest = own == null ? general : own;
    var settings =
        new TreeMap<>(
            own == null ? general.settings() : row.rules().shared(general, own.settings()));
    Predicate<String> content = name -> DeclaredContent.isOrigin(name) || row.isSecret(name);
    if (row.hasContent() && nearest.settings().keySet().stream().anyMatch(content)) {
      settings.keySet().removeIf(content.or(DeclaredContent.VERSION::equals));
    }
    settings.putAll(nearest.settings());
    return new DesiredObject(
        nearest.place(),
        id,
        nearest.absent(),
        settings,
        nearest.ignored().isEmpty() ? general.ignored() : nearest.ignored());
  }

  /** Returns a copy in which each node has its own entries instead of those for every node. */
  public DesiredObjects onNodes(ClusterCollection row, Collection<String> nodes) {
    var all = new TreeMap<>(objects);
    for (String id : objects.keySet()) {
      if (row.isForEveryNode(id)) {
        all.remove(id);
        nodes.forEach(node -> all.compute(row.id(node, row.key(id)), (own, _) -> entry(row, own)));
      }
    }
    return new DesiredObjects(all, others, elsewhere);
  }

  /** Returns a copy in which the entries of existing objects lack the fields that they ignore. */
  DesiredObjects withoutIgnored(ClusterCollection row, Set<String> existing) {
    var all = new TreeMap<>(objects);
    all.replaceAll(
        (id, entry) -> existing.contains(id) ? entry.without(row, entry.ignored()) : entry);
    return new DesiredObjects(all, others, elsewhere);
  }

  /** Returns the entries that are {@linkplain Membership#isEmpty without members}. */
  List<DesiredObject> withoutGuests(ClusterCollection row, DesiredState guests) {
    return row.guestEnd() instanceof Membership members
        ? objects.values().stream().filter(entry -> members.isEmpty(entry, guests)).toList()
        : List.of();
  }

  /**
   * Returns a warning for each of them.
   *
   * @param guests all declared guests
   */
  public List<Finding> unused(ClusterCollection row, DesiredState guests) {
    return withoutGuests(row, guests).stream()
        .map(entry ->
            Finding.warning(
                entry.place(),
                row.subject(entry.id()),
                "it has no guests, so Proxmox can't have it; add some, or run: pivm "
                    + row.kind().entry().replace('_', '-')
                    + " remove "
                    + entry.id()))
        .toList();
  }
}
