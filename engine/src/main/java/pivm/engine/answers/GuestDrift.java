package pivm.engine.answers;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.run.history.DriftLog;

/**
 * When and by whom the guests that differ from their entries were changed, by VMID.
 *
 * @param since when the newest difference was first seen, because people usually look for recent
 *     changes
 * @param by the users, if known. Each is only named for the fields that they set
 */
public record GuestDrift(Map<Integer, Instant> since, Map<Integer, String> by) {
  public static final RecordQuery<GuestDrift> QUERY =
      (store, viewer) -> {
        var log = new DriftLog(store);
        var since = new HashMap<Integer, Instant>();
        log.since()
            .forEach((field, first) ->
                since.merge(field.vmid(), first, BinaryOperator.maxBy(Instant::compareTo)));
        Map<Integer, String> by = by(log);
        Stream.of(since, by).forEach(all -> all.keySet().removeIf(vmid -> !viewer.seesGuest(vmid)));
        return new GuestDrift(since, by);
      };

  private static Map<Integer, String> by(DriftLog log) {
    Map<Integer, Map<String, List<String>>> fields = new HashMap<>();
    log.authors()
        .forEach((field, author) ->
            fields
                .computeIfAbsent(field.vmid(), _ -> new TreeMap<>())
                .computeIfAbsent(author, _ -> new ArrayList<>())
                .add(field.path()));
    Map<Integer, Long> all =
        log.differing().stream()
            .collect(Collectors.groupingBy(DriftLog.Field::vmid, Collectors.counting()));
    var by = new HashMap<Integer, String>();
    fields.forEach((vmid, authors) ->
        by.put(
            vmid,
            authors.entrySet().stream()
                .map(one ->
                    one.getKey()
                        + (one.getValue().size() == all.getOrDefault(vmid, 0L)
                            ? ""
                            : " (" + String.join(", ", one.getValue()) + ")"))
                .collect(Collectors.joining(", "))));
    return by;
  }
}
