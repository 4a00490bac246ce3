package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.plan.CountedNouns;

/**
 * Collects the problems of a cluster. The most urgent problem becomes the title, regardless of the
 * order in which the problems are added.
 */
public final class ClusterHeadline {
  private static final int MOST_NAMES = 3;

  private final Map<ClusterConcern, List<String>> sentences = new EnumMap<>(ClusterConcern.class);

  /** What follows a concern's last sentence, for a reader who isn't shown a table of names. */
  private final Map<ClusterConcern, String> names = new EnumMap<>(ClusterConcern.class);

  /**
   * @param answerable how many of the changes the reader may approve
   */
  public static String asks(int answerable, int seen) {
    return answerable > 0
        ? CountedNouns.of(answerable, "change needs", "changes need") + " your approval"
        : CountedNouns.of(seen, "change needs", "changes need") + " somebody else’s approval";
  }

  public ClusterHeadline add(ClusterConcern concern, String sentence) {
    sentences.computeIfAbsent(concern, _ -> new ArrayList<>()).add(sentence);
    return this;
  }

  /** Adds the number of affected changes or guests; does nothing if that number is zero. */
  public ClusterHeadline add(ClusterConcern concern, long number) {
    return number == 0 ? this : add(concern, concern.sentence(number));
  }

  /** Adds the number of affected guests, and also names the guests if there are only a few. */
  public ClusterHeadline addNamed(ClusterConcern concern, List<String> guests) {
    return guests.isEmpty() ? this : addNamed(concern, concern.sentence(guests.size()), guests);
  }

  private ClusterHeadline addNamed(ClusterConcern concern, String counted, List<String> guests) {
    return add(concern, counted)
        .naming(concern, () -> guests.size() > MOST_NAMES ? "" : ": " + String.join(", ", guests));
  }

  /**
   * @param words what to add to the concern's sentence; only asked for if it has one
   */
  public ClusterHeadline naming(ClusterConcern concern, Supplier<String> words) {
    if (sentences.containsKey(concern)) {
      names.put(concern, words.get());
    }
    return this;
  }

  public ClusterHeadline withoutNames() {
    names.clear();
    return this;
  }

  private Stream<String> texts() {
    return sentences.entrySet().stream()
        .map(one -> {
          String text = String.join(" ", one.getValue());
          String more = names.getOrDefault(one.getKey(), "");
          return more.isEmpty() ? text : text.substring(0, text.length() - 1) + more + ".";
        });
  }

  /**
   * Adds problems of the cluster itself: offline nodes and lost quorum.
   *
   * @param since the time since which nodes have been offline, if known
   * @param known tests whether the reader is allowed to see the guest with a given VMID
   */
  public ClusterHeadline add(
      Inventory seen, Map<String, Instant> since, DateText dates, IntPredicate known) {
    if (Boolean.FALSE.equals(seen.cluster().quorate())) {
      add(ClusterConcern.NO_QUORUM, "The cluster has no quorum: nothing can be changed.");
    }
    for (Node node : seen.nodes().values()) {
      if (seen.cluster().isOutOfService(node.name())) {
        add(
            ClusterConcern.OUT_OF_SERVICE,
            node.name() + " is out of service" + (node.online() ? "." : ", and offline."));
      } else if (!node.online()) {
        Instant first = since.get(node.name());
        long guests =
            seen.guests().values().stream()
                .filter(guest -> guest.node().equals(node.name()) && !guest.template())
                .filter(guest -> known.test(guest.vmid()))
                .count();
        add(
            ClusterConcern.NODE_OFFLINE,
            node.name()
                + (first == null ? " is offline" : " has been offline since " + dates.since(first))
                + (guests == 0 ? "." : ", with " + CountedNouns.of(guests, "guest") + "."));
      }
    }
    return this;
  }

  /** Adds the guests that differ, and only mentions git if that is what was compared. */
  public ClusterHeadline addDiffering(DeclaredIn source, List<String> guests) {
    return guests.isEmpty()
        ? this
        : addNamed(ClusterConcern.DIFFERS, source.differing(guests.size()), guests);
  }

  public boolean isEmpty() {
    return sentences.isEmpty();
  }

  /** The most urgent problem; null if there is nothing to report. */
  public @Nullable ClusterConcern worst() {
    return sentences.keySet().stream().findFirst().orElse(null);
  }

  /** All messages about the most urgent problem. */
  public String title() {
    return texts().findFirst().orElse("");
  }

  /** The text below the title; may be empty. */
  public String rest() {
    return texts().skip(1).collect(Collectors.joining(" "));
  }

  /** Returns the title and text on one line. */
  public String text() {
    return rest().isEmpty() ? title() : title() + " " + rest();
  }
}
