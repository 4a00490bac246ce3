package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.engine.text.SpelledNumbers;

/** Writes the first line of a plan, which summarizes the plan in numbers. */
final class PlanHeadline {
  private static final List<String> VERBS =
      List.of(
          "create",
          "download",
          "run",
          "change",
          "start",
          "stop",
          "restore",
          "re-create",
          "destroy");

  /**
   * @param lines a line for each object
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
    String head =
        changes.stream().allMatch(line -> line.category() == Category.BLOCKED)
            ? allBlocked(changes)
            : totals(changes) + states(report, changes, approval);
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

  private static String allBlocked(List<PlanLine> changes) {
    List<PlanSubject> subjects =
        distinct(changes.stream()).stream().filter(one -> !one.equals(PlanSubject.ALL)).toList();
    return (subjects.isEmpty() ? "The plan" : counted(subjects))
        + (subjects.size() > 1 ? " are" : " is")
        + " blocked";
  }

  /** {@code 4 guests to create, 3 to change, 1 to destroy}. */
  private static String totals(List<PlanLine> changes) {
    boolean oneNoun =
        distinct(planned(changes)).stream().map(PlanHeadline::noun).distinct().count() == 1;
    List<String> totals = new ArrayList<>();
    for (String verb : VERBS) {
      Collection<PlanSubject> subjects =
          distinct(
              changes.stream()
                  .filter(line -> line.impact() != null && verb(line.impact()).equals(verb)));
      if (!subjects.isEmpty()) {
        totals.add(
            (oneNoun && !totals.isEmpty() ? "" + subjects.size() : counted(subjects))
                + " to "
                + verb);
      }
    }
    return String.join(", ", totals);
  }

  private static Stream<PlanLine> planned(List<PlanLine> changes) {
    return changes.stream().filter(line -> line.impact() != null);
  }

  private static String counted(Collection<PlanSubject> subjects) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    subjects.forEach(subject -> counts.merge(noun(subject), 1, Integer::sum));
    List<String> words = new ArrayList<>();
    counts.forEach((noun, count) -> words.add(CountedNouns.of(count, noun)));
    return SpelledNumbers.list(words);
  }

  private static String noun(PlanSubject subject) {
    return subject.isGuest() ? "guest" : subject.type().isEmpty() ? "setting" : subject.type();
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
    int unplanned = distinct(changes.stream()).size() - distinct(planned(changes)).size();
    int blocked = count(changes, Category.BLOCKED) - unplanned;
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
    return (words.isEmpty() ? "" : ": " + String.join(", ", words))
        + (unplanned == 0
            ? ""
            : "; " + CountedNouns.of(unplanned, "more is", "more are") + " blocked");
  }

  private static int count(List<PlanLine> changes, Category... categories) {
    return distinct(changes.stream().filter(one -> List.of(categories).contains(one.category())))
        .size();
  }

  private static String verb(ChangeImpact impact) {
    return switch (impact) {
      case CREATED, FETCHED, STARTS, STOPS, RESTORED, RECREATED, DESTROYED -> impact.verb();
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
    if (report.changes().stream().anyMatch(Change::keeps)) {
      words.append(' ').append(SideText.kept(report.coverage().comparison()));
    }
    int unseen = report.coverage().unseen().size();
    if (unseen > 0) {
      words.append(' ').append(unseen).append(" could not be checked.");
    }
    return words + SideText.tooLate(report.coverage().comparison());
  }

  private PlanHeadline() {}
}
