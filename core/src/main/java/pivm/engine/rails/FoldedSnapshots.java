package pivm.engine.rails;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.CountedNouns;

/**
 * A guest's snapshots as people are told of them: the scheduled ones as a count and a span, and all
 * others by name.
 *
 * @param named in the order in which they were given
 * @param scheduled oldest first
 */
public record FoldedSnapshots(List<Snapshot> named, List<ScheduledSnapshot> scheduled) {

  public static FoldedSnapshots of(int vmid, List<Snapshot> all) {
    return new FoldedSnapshots(
        all.stream().filter(one -> !ScheduledSnapshot.is(vmid, one)).toList(),
        ScheduledSnapshot.among(vmid, all));
  }

  /** Returns the words for each named snapshot, and then those for all scheduled ones. */
  public List<String> words(Function<Snapshot, String> each, Function<Instant, String> time) {
    return Stream.concat(named.stream().map(each), summary(time).stream()).toList();
  }

  /** {@code 24 scheduled snapshots (8 Jan 18:00 to 9 Jan 17:00)}; no element if there is none. */
  public List<String> summary(Function<Instant, String> time) {
    return scheduled.isEmpty()
        ? List.of()
        : List.of(
            CountedNouns.of(scheduled.size(), "scheduled snapshot") + " (" + span(time) + ")");
  }

  private String span(Function<Instant, String> time) {
    String first = time.apply(scheduled.getFirst().taken());
    String last = time.apply(scheduled.getLast().taken());
    return first.equals(last) ? first : first + " to " + last;
  }
}
