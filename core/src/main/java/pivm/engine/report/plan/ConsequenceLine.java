package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.IntPredicate;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;

/**
 * A line of a plan's section "Consequences". Guests with the same consequence share a line.
 *
 * @param names the names of the guests
 * @param text what is true afterwards
 */
public record ConsequenceLine(Consequence.Direction direction, List<String> names, String text) {
  public static final String TITLE = "Consequences";
  private static final int MOST_NAMES = 8;

  /** Returns the lines, worst first. */
  public static List<ConsequenceLine> of(PlanReport report) {
    return of(report.consequences(), _ -> true);
  }

  /**
   * @param known tests whether the reader is allowed to see the guest with a given VMID
   */
  public static List<ConsequenceLine> of(List<Consequence> all, IntPredicate known) {
    var alike = new LinkedHashMap<String, List<Consequence>>();
    all.stream()
        .filter(one -> known.test(one.vmid()))
        .sorted(Comparator.comparing(Consequence::direction).thenComparing(Consequence::topic))
        .forEach(one -> alike.computeIfAbsent(one.finding(), _ -> new ArrayList<>()).add(one));
    return alike.values().stream().map(ConsequenceLine::of).toList();
  }

  private static ConsequenceLine of(List<Consequence> alike) {
    int pruned = alike.stream().mapToInt(Consequence::pruned).sum();
    return new ConsequenceLine(
        alike.getFirst().direction(),
        alike.stream().map(one -> one.about().name()).toList(),
        alike.getFirst().finding()
            + (pruned == 0 ? "" : ", which deletes " + CountedNouns.of(pruned, "existing backup")));
  }

  public boolean worse() {
    return direction == Consequence.Direction.WORSE;
  }

  /** {@code db-1, web-01 to web-34}. */
  public String guests() {
    return NameList.some(names, MOST_NAMES).replace(LineWrapper.TIE, ' ');
  }

  /** {@code - wiki: no longer backed up: nightly covers the pool infra}. */
  public String sentence() {
    return direction.sign() + " " + guests() + ": " + text;
  }
}
