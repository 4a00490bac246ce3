package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.plan.PlanGroup.Category;

/** Writes the first line of a plan, which summarizes the plan in numbers. */
final class PlanHeadline {

  /**
   * @param lines the plan's lines, with similar changes combined
   */
  static String of(PlanReport report, List<PlanLine> lines) {
    return of(report, lines, "your approval");
  }

  /** Use this variant if the reader may not be the person who approves the plan. */
  static String impersonal(PlanReport report, List<PlanLine> lines) {
    return of(report, lines, "approval");
  }

  private static String of(PlanReport report, List<PlanLine> lines, String approval) {
    List<PlanLine> changes = lines.stream().filter(line -> line.category().counts()).toList();
    if (changes.isEmpty()) {
      return report.status();
    }
    Optional<String> nothing = nothing(changes);
    if (nothing.isPresent()) {
      return nothing.get();
    }
    String head = countSubjects(changes) + states(report, changes, approval);
    String rest = rest(report, lines);
    return rest.isEmpty() ? head : head + "." + rest;
  }

  /**
   * Returns the reason why no changes are possible at all. In that case, problems with individual
   * guests don't matter.
   */
  private static Optional<String> nothing(List<PlanLine> changes) {
    return changes.stream()
        .filter(line ->
            line.category() == Category.BLOCKED && line.subjects().contains(PlanSubject.ALL))
        .filter(line -> line.cause() == BlockCause.OFFLINE)
        .flatMap(line -> line.notes().stream())
        .map(note -> note.replaceFirst("\\.$", ""))
        .findFirst();
  }

  private static String countSubjects(List<PlanLine> changes) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (PlanSubject subject : distinct(changes.stream())) {
      if (!subject.equals(PlanSubject.ALL)) {
        String noun =
            subject.isGuest() ? "guest" : subject.type().isEmpty() ? "setting" : subject.type();
        counts.merge(noun, 1, Integer::sum);
      }
    }
    List<String> words = new ArrayList<>();
    counts.forEach((noun, count) -> words.add(CountedNouns.of(count, noun)));
    return words.isEmpty() ? "The plan" : PlanWords.listed(words);
  }

  /**
   * Removes duplicates, which occur because a node or guest has one line for its change and another
   * for each obstacle.
   */
  private static Collection<PlanSubject> distinct(Stream<PlanLine> changes) {
    Map<Object, PlanSubject> subjects = new LinkedHashMap<>();
    changes
        .flatMap(line -> line.subjects().stream())
        .forEach(
            subject -> subjects.putIfAbsent(subject.isGuest() ? subject.vmid() : subject, subject));
    return subjects.values();
  }

  private static String states(PlanReport report, List<PlanLine> changes, String approval) {
    // One question may cover several objects, and one object may have several questions.
    int asked = count(changes, Category.APPROVAL, Category.TOGETHER);
    int declined = count(changes, Category.DECLINED);
    int approvals = asked == 0 && declined == 0 ? report.confirmations().size() : asked;
    int blocked = count(changes, Category.BLOCKED);
    List<String> words = new ArrayList<>();
    if (approvals > 0) {
      words.add(approvals + (approvals == 1 ? " needs " : " need ") + approval);
    }
    if (blocked > 0) {
      words.add(blocked + (blocked == 1 ? " is" : " are") + " blocked");
    }
    if (declined > 0) {
      words.add(declined + (declined == 1 ? " is" : " are") + " declined");
    }
    boolean one = distinct(changes.stream()).size() == 1;
    if (one && words.size() == 1) {
      return words.getFirst().substring(1);
    }
    return " to " + verb(changes) + (words.isEmpty() ? "" : ": " + String.join(", ", words));
  }

  private static int count(List<PlanLine> changes, Category... categories) {
    return distinct(changes.stream().filter(one -> List.of(categories).contains(one.category())))
        .size();
  }

  private static String verb(List<PlanLine> changes) {
    ChangeImpact first = changes.getFirst().impact();
    if (first == null || changes.stream().anyMatch(line -> line.impact() != first)) {
      return "change";
    }
    return switch (first) {
      case CREATED -> "create";
      case DESTROYED -> "destroy";
      case FETCHED -> "download";
      case REHEARSED -> "run";
      default -> "change";
    };
  }

  private static String rest(PlanReport report, List<PlanLine> lines) {
    var words = new StringBuilder();
    long waiting = lines.stream().filter(line -> line.category() == Category.WAITING).count();
    if (waiting > 0) {
      words
          .append(' ')
          .append(CountedNouns.of(waiting, "change waits", "changes wait"))
          .append(" for a restart.");
    }
    if (report.held() > 0) {
      words.append(' ').append(PlanWords.held(report));
    }
    int unseen = report.coverage().unseen().size();
    if (unseen > 0) {
      words.append(' ').append(unseen).append(" could not be checked.");
    }
    return words.toString();
  }

  private PlanHeadline() {}
}
