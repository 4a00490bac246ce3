package pivm.engine.kinds.collection;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;

/**
 * A declared object of a collection.
 *
 * @param absent true if it must not exist
 * @param settings the declared fields, in their normal form
 * @param ignored the fields that only count when it is created
 */
public record DesiredObject(
    Place place,
    String id,
    boolean absent,
    SortedMap<String, Setting> settings,
    Set<String> ignored) {
  public DesiredObject {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  public DesiredObject(
      Place place, String id, boolean absent, SortedMap<String, Setting> settings) {
    this(place, id, absent, settings, Set.of());
  }

  /** Returns a copy that doesn't declare some fields, nor those that depend on them. */
  DesiredObject without(ClusterCollection row, Set<String> fields) {
    if (fields.isEmpty()) {
      return this;
    }
    Set<String> together = row.alternatives();
    var rest = new TreeMap<>(settings);
    rest.keySet()
        .removeIf(name ->
            fields.contains(SecretField.of(name))
                || (together.contains(name) && !Collections.disjoint(together, fields)));
    return new DesiredObject(place, id, absent, rest, ignored);
  }

  /** Returns a declared value; null if there is none. */
  public @Nullable String value(String field) {
    return settings.get(field) instanceof Setting.Value(String text) ? text : null;
  }

  public DesiredObject with(String field, Setting setting) {
    if (setting.equals(settings.get(field))) {
      return this;
    }
    var more = new TreeMap<>(settings);
    more.put(field, setting);
    return new DesiredObject(place, id, absent, more, ignored);
  }
}
