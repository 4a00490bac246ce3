package pivm.engine.model.reach;

import java.util.List;
import java.util.Set;
import pivm.engine.model.firewall.NumberSet;

/**
 * The answer to a {@link ReachQuestion}.
 *
 * @param found the verdicts of the pairs of hosts and the services, each by its best way; without a
 *     port in the question, only the best of those
 * @param notes sentences about what else matters
 */
public record ReachAnswer(
    ReachQuestion question, Set<Reach> found, List<Line> lines, List<String> notes) {
  /**
   * What happens to some services.
   *
   * @param family {@code IPv4} or {@code IPv6} if the two differ, or else empty
   */
  public record Outcome(NumberSet services, String family, Decision leaving, Decision entering) {
    public Reach reach() {
      return leaving.reach().and(entering.reach());
    }
  }

  /**
   * @param reasons the rules that may decide at one end; none outside the cluster
   */
  public record Decision(Reach reach, List<String> reasons) {}

  /**
   * @param words a short name for all of it
   */
  public record End(String words, ConnectionChange.End members) {}

  /**
   * Connections that the same rules decide.
   *
   * @param inbound true if they lead to the question's only party
   */
  public record Line(End from, End to, Outcome outcome, boolean inbound) {}

  /** {@code open}, {@code closed}, {@code partly open} or {@code unknown}. */
  public String word() {
    return found.containsAll(List.of(Reach.OPEN, Reach.CLOSED))
        ? "partly open"
        : (found.size() == 1 ? found.iterator().next() : Reach.UNKNOWN).word();
  }

  public boolean hasUnknown() {
    return lines.stream().anyMatch(line -> line.outcome().reach() == Reach.UNKNOWN);
  }
}
