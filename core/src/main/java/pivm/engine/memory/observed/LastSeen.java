package pivm.engine.memory.observed;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Each object as it was last read. A {@link SightingComparison} updates the maps.
 *
 * @param salt for the hashes of masked values
 * @param lists when each {@linkplain ObjectKey#list list} was last read completely
 * @param changed the end of the last reading that found a difference
 */
public record LastSeen(
    String salt, SortedMap<ObjectKey, Known> objects, Map<String, Instant> lists, Instant changed) {
  /** An object, with the parts that any reading has had. */
  public record Known(String name, Map<ObjectPart, Values> parts) {
    SortedMap<String, String> values() {
      var all = new TreeMap<String, String>();
      parts.values().forEach(part -> all.putAll(part.values()));
      return all;
    }
  }

  /**
   * @param at the start of the last reading that had them
   * @param runs the runs that ended at that very time, and whose work these values include
   */
  public record Values(Map<String, String> values, Instant at, List<String> runs) {}

  public static LastSeen nothing(String salt) {
    return new LastSeen(salt, new TreeMap<>(), new TreeMap<>(), Instant.EPOCH);
  }

  /** Notes that a part still had its values at a time. */
  public void confirm(ObjectKey object, ObjectPart part, Instant at) {
    Known known = objects.get(object);
    if (known != null) {
      known
          .parts()
          .computeIfPresent(
              part,
              (_, old) -> old.at().isBefore(at) ? new Values(old.values(), at, List.of()) : old);
    }
  }

  public void confirm(String list, Instant at) {
    lists.computeIfPresent(list, (_, old) -> old.isBefore(at) ? at : old);
  }
}
