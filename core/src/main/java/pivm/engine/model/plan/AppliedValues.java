package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.TextDigest;

/**
 * What the latest run did to each field, from whichever folder. It tells such a change from one
 * that was made by hand.
 *
 * @param marks {@code FIELD:FROM:TO}, as short hashes, oldest first
 */
public record AppliedValues(List<String> marks) {
  public static final AppliedValues NONE = new AppliedValues(List.of());

  private static final int MOST = 2000;

  public AppliedValues {
    marks = List.copyOf(marks);
  }

  /** Takes whatever looks like a mark. */
  public static AppliedValues parse(String text) {
    return new AppliedValues(
        Stream.of(text.split("\\s+")).filter(one -> one.matches("\\w{8}:\\w{4}:\\w{4}")).toList());
  }

  public String text() {
    return String.join(" ", marks);
  }

  /**
   * True if reverting a difference would take a run back: the run has set the present value, or has
   * replaced the declared one.
   */
  public boolean explain(Difference difference) {
    String field = field(difference.about().address(), difference.field());
    String from = field + value(field, difference.declared()) + ":";
    String to = ":" + value(field, difference.actual());
    return marks.stream()
        .anyMatch(one -> one.startsWith(from) || (one.startsWith(field) && one.endsWith(to)));
  }

  /** Adds what some steps of a plan change. */
  public AppliedValues after(Plan plan, Collection<Step> steps) {
    List<String> added = new ArrayList<>();
    for (Change change : plan.changes()) {
      if (steps.stream().anyMatch(change::includes)) {
        Address object = change.about().address();
        // A firewall's change lists single rules, and an action compares nothing with an entry.
        plan.comparison().differences(object).stream()
            .filter(one -> !one.spared())
            .forEach(one -> added.add(mark(object, one.field(), one.actual(), one.declared())));
        change.fields().stream()
            .filter(one ->
                change.action() != ChangeAction.CREATE && one.effect() != ChangeEffect.REPORTED)
            .filter(one -> one.changesHidden() || !Objects.equals(one.from(), one.to()))
            .forEach(one -> added.add(mark(object, one.path(), one.from(), one.to())));
      }
    }
    return with(added);
  }

  /** Adds differences that runs are known to have caused. */
  public AppliedValues explaining(Collection<Difference> differences) {
    return with(
        differences.stream()
            .map(one -> mark(one.about().address(), one.field(), one.declared(), one.actual()))
            .toList());
  }

  private AppliedValues with(List<String> added) {
    Set<String> fields = added.stream().map(AppliedValues::fieldOf).collect(Collectors.toSet());
    List<String> all =
        Stream.concat(marks.stream().filter(one -> !fields.contains(fieldOf(one))), added.stream())
            .distinct()
            .toList();
    return new AppliedValues(all.subList(Math.max(0, all.size() - MOST), all.size()));
  }

  private static String fieldOf(String mark) {
    return mark.substring(0, mark.indexOf(':'));
  }

  private static String mark(
      Address object, String path, @Nullable String from, @Nullable String to) {
    String field = field(object, path);
    return field + value(field, from) + ":" + value(field, to);
  }

  /** Under HA, starting or stopping a guest changes its requested state. */
  private static String field(Address object, String path) {
    String name = path.equals("ha.state") ? "power" : path;
    return TextDigest.of(String.join("/", object.kind(), object.scope(), object.id(), name), 4)
        + ":";
  }

  /** Too short to give a value away. */
  private static String value(String field, @Nullable String value) {
    return TextDigest.of(field + value, 2);
  }
}
