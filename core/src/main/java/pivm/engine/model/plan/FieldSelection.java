package pivm.engine.model.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;

/**
 * The fields of one object that a request may change.
 *
 * <p>A field is a key ({@code memory}, {@code net0}) or a part of one ({@code net0.tag}, {@code
 * tags.web}). Each kind lists the <em>values</em> of a declared or existing object in a map from
 * field to normalized text. A key that has parts maps to {@link #SET}, and an unset key to an empty
 * text. An undeclared key and an unset part are missing from the map.
 *
 * @param fields for each field, the hashes of its earlier declared values, oldest first. Any other
 *     value that the object has was set by hand
 */
public record FieldSelection(SortedMap<String, List<String>> fields) {

  /** The value of a key whose parts are listed separately. */
  public static final String SET = "set";

  private static final String EVERY = "*";
  private static final String UNDECLARED = "?";
  private static final int DIGITS = 6;

  public static final FieldSelection NONE = new FieldSelection(new TreeMap<>());
  public static final FieldSelection ALL = of(List.of(EVERY));

  public FieldSelection {
    fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
  }

  /** Returns a request for fields whose earlier values don't matter. */
  public static FieldSelection of(Collection<String> paths) {
    var fields = new TreeMap<String, List<String>>();
    paths.forEach(path -> fields.put(path, List.of(UNDECLARED)));
    return new FieldSelection(fields);
  }

  /** Returns the fields in which the values of two declarations differ. */
  public static FieldSelection between(Map<String, String> before, Map<String, String> after) {
    var fields = new TreeMap<String, List<String>>();
    var paths = new TreeSet<>(before.keySet());
    paths.addAll(after.keySet());
    for (String path : paths) {
      String was = value(before, path);
      if (!fields.containsKey(key(path)) && !Objects.equals(was, value(after, path))) {
        fields.put(path, List.of(hash(was)));
      }
    }
    return new FieldSelection(fields);
  }

  /** Returns the key that a field belongs to: {@code net0} for {@code net0.tag}. */
  public static String key(String path) {
    int dot = path.indexOf('.');
    return dot < 0 ? path : path.substring(0, dot);
  }

  private static @Nullable String value(Map<String, String> values, String path) {
    return values.getOrDefault(path, values.containsKey(key(path)) ? "" : null);
  }

  private static String hash(@Nullable String value) {
    return value == null ? UNDECLARED : TextDigest.of(value, DIGITS);
  }

  /** True if every declared field is requested, as it is for a new entry. */
  public boolean isAll() {
    return fields.containsKey(EVERY);
  }

  public boolean isEmpty() {
    return fields.isEmpty();
  }

  /** True if a field is requested as a whole, by itself or with its key. */
  public boolean has(String path) {
    return isAll() || fields.containsKey(path) || fields.containsKey(key(path));
  }

  /** Returns the names of the parts of a key that are requested one by one. */
  public SortedSet<String> parts(String key) {
    var parts = new TreeSet<String>();
    // '/' is the character after '.'.
    fields.subMap(key + ".", key + "/").keySet().stream()
        .map(path -> path.substring(key.length() + 1))
        .forEach(parts::add);
    return parts;
  }

  /** True if a field had this value before the first of the requests. */
  public boolean was(String path, String value) {
    List<String> earlier = fields.get(path);
    return earlier != null && earlier.getFirst().equals(hash(value));
  }

  /** True if the requests are the first to declare a value for a field. */
  public boolean introduces(String path) {
    return isAll()
        || Stream.of(path, key(path))
            .anyMatch(one ->
                was(one, "") || fields.getOrDefault(one, List.of()).indexOf(UNDECLARED) == 0);
  }

  /** Adds the fields of a later request. */
  public FieldSelection and(FieldSelection later) {
    if (isAll() || later.isAll()) {
      return ALL;
    }
    var all = new TreeMap<>(fields);
    later.fields.forEach((path, earlier) ->
        all.merge(
            path,
            earlier,
            (old, more) -> Stream.concat(old.stream(), more.stream()).distinct().toList()));
    return new FieldSelection(all);
  }

  /** Returns the fields whose earlier values were all declared. */
  public FieldSelection alwaysDeclared() {
    var rest = new TreeMap<>(fields);
    rest.values().removeIf(earlier -> earlier.contains(UNDECLARED));
    return new FieldSelection(rest);
  }

  /** Returns the fields that belong to these keys. */
  public FieldSelection within(Set<String> keys) {
    if (isAll()) {
      return of(keys);
    }
    var rest = new TreeMap<>(fields);
    rest.keySet().removeIf(path -> !keys.contains(key(path)));
    return new FieldSelection(rest);
  }

  /**
   * Leaves out the fields that were changed by hand and that a later request has set back to their
   * first value. Taken together, the requests don't ask for a change to such a field.
   */
  public FieldSelection withoutWithdrawn(Map<String, String> declared, Map<String, String> actual) {
    var rest = new TreeMap<>(fields);
    for (String path : manual(declared, actual)) {
      if (was(path, String.valueOf(value(declared, path)))) {
        rest.remove(path);
      }
    }
    return new FieldSelection(rest);
  }

  /** Returns the requested fields that have a value which was never declared for them. */
  public List<String> manual(Map<String, String> declared, Map<String, String> actual) {
    return fields.entrySet().stream()
        .filter(field -> {
          String now = value(actual, field.getKey());
          String wanted = value(declared, field.getKey());
          return now != null
              && wanted != null
              && !now.equals(wanted)
              && !field.getValue().contains(UNDECLARED)
              && !field.getValue().contains(hash(now));
        })
        .map(Map.Entry::getKey)
        .toList();
  }
}
