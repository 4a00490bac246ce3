package pivm.engine.report.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.report.PrintableText;
import pivm.engine.text.SpelledNumbers;

/** Common phrases for all text formats. */
final class PlanWords {
  private static final int SHOWN = 4;

  /** {@code 2 to create, 1 to change, 0 to destroy}, followed by other numbers. */
  static String totals(PlanReport.Summary summary) {
    return String.join(", ", counts(summary).stream().map(Total::text).toList());
  }

  /**
   * One of the counts in a plan's summary.
   *
   * @param grave true if it counts changes that are blocked or that destroy something
   */
  record Total(int count, String words, boolean grave) {
    String text() {
      return count + words;
    }
  }

  static List<Total> counts(PlanReport.Summary summary) {
    var parts = new ArrayList<Total>();
    parts.add(new Total(summary.create(), " to create", false));
    parts.add(new Total(summary.change(), " to change", false));
    parts.add(new Total(summary.destroy(), " to destroy", true));
    more(parts, new Total(summary.start(), " to start", false));
    more(parts, new Total(summary.stop(), " to stop", false));
    more(parts, new Total(summary.blocked(), " blocked", true));
    more(parts, new Total(summary.confirm(), " to confirm", false));
    more(parts, new Total(summary.unknown(), " unknown", false));
    return parts;
  }

  private static void more(List<Total> parts, Total total) {
    if (total.count() > 0) {
      parts.add(total);
    }
  }

  /** {@code 3 nodes, 41 guests observed in 0.2 s}. */
  static String seen(PlanReport.Observed observed) {
    return CountedNouns.of(observed.nodes(), "node")
        + ", "
        + CountedNouns.of(observed.guests(), "guest")
        + " observed"
        + (observed.took() == null ? "" : " in " + seconds(observed.took()));
  }

  static String seconds(Duration duration) {
    double seconds = duration.toMillis() / 1000.0;
    return String.format(Locale.ROOT, seconds < 10 ? "%.1f s" : "%.0f s", seconds);
  }

  /** The effect of a change on the running guest. */
  static String effect(Change change, FieldChange field) {
    String quiet =
        change.action() == ChangeAction.DESTROY
            ? field.to() == null ? "will be destroyed" : "replaces the old guest"
            : field.to() == null ? "will be removed" : "no downtime";
    String words =
        switch (field.effect()) {
          case REPORTED -> "left alone";
          case NONE -> quiet;
          case LIVE -> "live";
          case PENDING -> "waits for a restart";
          case RESTART -> "restart";
          case RECREATE -> "recreate";
          case PAUSE -> "pauses";
        };
    return field.why().isEmpty() ? words : words + " (" + field.why() + ")";
  }

  /** {@code 1 live, 2 waits for a restart}; empty for a change without fields. */
  static String effects(Change change) {
    return Stream.of(
            ChangeEffect.LIVE,
            ChangeEffect.PENDING,
            ChangeEffect.RESTART,
            ChangeEffect.RECREATE,
            ChangeEffect.REPORTED)
        .map(effect -> effects(change, effect))
        .filter(words -> !words.isEmpty())
        .reduce((one, other) -> one + ", " + other)
        .orElse("");
  }

  private static String effects(Change change, ChangeEffect effect) {
    long count = change.fields().stream().filter(field -> field.effect() == effect).count();
    return count == 0
        ? ""
        : count
            + switch (effect) {
              case LIVE -> " live";
              case PENDING -> " waits for a restart";
              case RESTART -> " by a restart";
              case REPORTED -> " only reported";
              default -> " must be re-created";
            };
  }

  /** {@code 4 → 8 GiB}; only the new value for a new guest. */
  static String values(Change change, FieldChange field) {
    String to = field.to() == null ? "(unset)" : field.counted(PrintableText.line(field.to()));
    if (change.action() == ChangeAction.CREATE && field.from() == null) {
      return to;
    }
    String from = field.from() == null ? "(none)" : PrintableText.line(field.from());
    if (field.effect() == ChangeEffect.REPORTED) {
      return field.counted(from)
          + (field.to() == null ? " (not declared)" : " (declared: " + to + ")");
    }
    return field.to() == null && field.from() != null
        ? field.counted(from) + " → (none)"
        : field.shownFrom() == null ? from + " → " + to : PrintableText.line(field.values());
  }

  /** {@code lxc 210 proxy-01 on pve-02}. */
  static String title(Change change) {
    return change.subject() + where(change.node());
  }

  private static String where(@Nullable String node) {
    return node == null ? "" : " on " + node;
  }

  /** For a plan without steps, summarizes the state of all declared resources. */
  static String statusSummary(PlanReport report) {
    Coverage coverage = report.coverage();
    var sentences = new ArrayList<String>();
    int waiting = report.waiting().size();
    if (waiting > 0) {
      sentences.add(CountedNouns.of(waiting, "change waits", "changes wait") + " for a restart.");
    }
    if (report.held() > 0) {
      sentences.add(held(report));
    }
    if (!coverage.comparison().kept().isEmpty()) {
      sentences.add(SideText.kept(coverage.comparison()));
    }
    if (!report.gone().isEmpty()) {
      sentences.add("Gone: " + names(report.gone().stream().map(Change::subject)) + ".");
    }
    if (!coverage.complete()) {
      sentences.add(
          "Not checked: " + names(coverage.unseen().stream().map(UnreadPart::subject)) + ".");
    }
    if (!sentences.isEmpty()) {
      return String.join(" ", sentences);
    }
    if (!report.isEmpty()) {
      return totals(report.summary()) + ".";
    }
    if (!coverage.compares()) {
      return "There is nothing to do.";
    }
    if (coverage.declared() == 0) {
      return nothingDeclared(coverage.byKind().keySet());
    }
    List<Change> left =
        report.reported().stream().filter(change -> !change.left().isEmpty()).toList();
    int more = report.reported().size() - left.size();
    if (!left.isEmpty()) {
      List<String> paths = left.stream().flatMap(one -> one.left().stream()).distinct().toList();
      sentences.add(
          CountedNouns.of(left.size(), "guest differs", "guests differ")
              + " from the manifests in "
              + SpelledNumbers.list(paths)
              + ", which PIVM doesn't change.");
    }
    if (more > 0) {
      sentences.add(
          CountedNouns.of(more, "guest has", "guests have")
              + " settings that no manifest declares. They are left alone.");
    }
    return sentences.isEmpty() ? inSync(coverage) : String.join(" ", sentences);
  }

  /** If only one kind was planned, other manifests may well declare something. */
  private static String nothingDeclared(Set<ObjectKind> planned) {
    if (planned.size() != 1) {
      return "Nothing is declared here, so nothing was compared.";
    }
    ObjectKind kind = planned.iterator().next();
    return "No %s are declared here, so none were compared."
        .formatted(kind.equals(ObjectKind.GUESTS) ? kind.word() : kind.plural());
  }

  /** {@code 1 guest is held.} */
  static String held(PlanReport report) {
    return CountedNouns.of(report.held(), "guest is", "guests are") + " held.";
  }

  private static String inSync(Coverage coverage) {
    var present = new TreeMap<>(coverage.byKind());
    coverage.absent().forEach((kind, count) -> present.merge(kind, -count, Integer::sum));
    String existing = counted(present);
    String absent = counted(new TreeMap<>(coverage.absent()));
    return (existing.isEmpty()
            ? absent + " absent,"
            : existing.startsWith("1 ") ? existing : "All " + existing)
        + " in sync with the manifests."
        + (existing.isEmpty() || absent.isEmpty() ? "" : " " + absent + " absent, as declared.");
  }

  /** {@code 195 guests and 3 images are}; empty if there are none. */
  private static String counted(SortedMap<ObjectKind, Integer> counts) {
    List<String> parts = new ArrayList<>();
    counts.forEach((kind, count) -> {
      if (count > 0) {
        parts.add(
            kind.noun().endsWith("options")
                ? CountedNouns.of(count, "set") + " of " + kind.noun()
                : CountedNouns.of(count, kind.noun()));
      }
    });
    int total = counts.values().stream().mapToInt(Integer::intValue).sum();
    return total == 0 ? "" : SpelledNumbers.list(parts) + (total == 1 ? " is" : " are");
  }

  private static String names(Stream<String> subjects) {
    return SpelledNumbers.first(SHOWN, subjects.distinct().toList());
  }

  private PlanWords() {}
}
