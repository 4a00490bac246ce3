package pivm.engine.kinds.collection;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;

/** Translates between the ids in a manifest and those in Proxmox; see {@link CompositeId}. */
public final class EntryAliases {
  private final DesiredObjects declared;
  private final UnaryOperator<String> resolver;
  private final Map<String, String> aliases = new HashMap<>();

  public EntryAliases(
      ClusterCollection row,
      DesiredObjects declared,
      Supplier<DesiredState> guests,
      Collection<ObservedGuest> existing) {
    this.declared = declared;
    CompositeId composite = row.compositeId();
    this.resolver =
        composite == null ? UnaryOperator.identity() : composite.resolver(guests.get(), existing);
    for (String id : declared.objects().keySet()) {
      // A second entry for the same object stays unresolved, and is then blocked.
      if (row.isAlias(id) && !declared.objects().containsKey(resolver.apply(id))) {
        aliases.putIfAbsent(resolver.apply(id), id);
      }
    }
  }

  /** Returns the entries under Proxmox's ids. */
  public DesiredObjects resolved() {
    if (aliases.isEmpty()) {
      return declared;
    }
    var all = new TreeMap<>(declared.objects());
    aliases.forEach((id, alias) -> {
      DesiredObject entry = Objects.requireNonNull(all.remove(alias));
      all.put(
          id,
          new DesiredObject(entry.place(), id, entry.absent(), entry.settings(), entry.ignored()));
    });
    return new DesiredObjects(all, declared.others(), declared.elsewhere());
  }

  /** Returns a request that also has Proxmox's id for each alias. */
  RequestedFields resolved(ClusterCollection row, RequestedFields fields) {
    if (row.compositeId() == null || fields.hasAll(row.kind())) {
      return fields;
    }
    var objects = new TreeMap<>(fields.objects(row.kind()));
    fields
        .objects(row.kind())
        .forEach((id, asked) -> {
          if (row.isAlias(id)) {
            objects.merge(resolver.apply(id), asked, FieldSelection::and);
          }
        });
    var kinds = new TreeMap<>(fields.kinds());
    kinds.put(row.word(), objects);
    return new RequestedFields(kinds, fields.commits());
  }

  /** Returns the id of an object's entry, or else its id in Proxmox. */
  public String written(String id) {
    String resolved = resolver.apply(id);
    return declared.objects().containsKey(id) ? id : aliases.getOrDefault(resolved, resolved);
  }

  /** Returns objects under the ids of their entries. */
  public <T> SortedMap<String, T> written(SortedMap<String, T> objects) {
    var all = new TreeMap<String, T>();
    objects.forEach((id, object) -> all.put(written(id), object));
    return all;
  }

  /** Returns the id under which a typed one is known; the typed one if it is new. */
  public String among(Set<String> known, String typed) {
    return known.contains(written(typed)) ? written(typed) : typed;
  }
}
