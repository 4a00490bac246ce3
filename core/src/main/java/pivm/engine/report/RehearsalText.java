package pivm.engine.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.json.Json;

/** Formats the results of rehearsals for users and programs. */
public final class RehearsalText {

  private RehearsalText() {}

  /** {@code 41 of 41 came back, the slowest in 6 min 2 s.} */
  public static String summary(Collection<RehearsalResult> results) {
    List<RehearsalResult> back = results.stream().filter(RehearsalResult::passed).toList();
    long failed = results.stream().filter(RehearsalResult::failed).count();
    long started = results.size() - back.size() - failed;
    if (back.isEmpty() && started > 0) {
      return started
          + " of "
          + results.size()
          + " started, but no health check showed that "
          + (started == 1 ? "it works." : "they work.")
          + (failed == 0 ? "" : " " + failed + " failed.");
    }
    return back.size()
        + " of "
        + results.size()
        + " came back"
        + back.stream()
            .map(RehearsalResult::took)
            .max(Comparator.naturalOrder())
            .map(
                most -> (back.size() == 1 ? ", in " : ", the slowest in ") + SpelledTime.took(most))
            .orElse("")
        + "."
        + (failed == 0 ? "" : " " + failed + " failed.")
        + (started == 0 ? "" : " " + started + " started, but couldn't be checked.");
  }

  /** Describes a rehearsal's result, as the end of a sentence that starts with the guest's name. */
  public static String result(RehearsalResult result) {
    return switch (result.outcome()) {
      case CAME_BACK -> "came back in " + SpelledTime.took(result.took());
      case STARTED -> "started, but " + result.reason();
      case FAILED -> "didn't come back: " + result.reason();
    };
  }

  /**
   * Describes the result of testing a change on a copy, as the end of a sentence that starts with
   * the guest's name.
   */
  public static String trial(RehearsalResult result) {
    return switch (result.outcome()) {
      case CAME_BACK -> "works with the change: " + result.reason();
      case STARTED -> "may or may not work with the change: " + result.reason();
      case FAILED -> "breaks with the change: " + result.reason();
    };
  }

  /** {@code Tested on 2 copies in 3 min 10 s: 1 works, 1 breaks.} */
  public static String trials(Collection<RehearsalResult> results, Duration took) {
    if (results.isEmpty()) {
      return "Nothing was tested on a copy.";
    }
    List<String> counts = new ArrayList<>();
    for (RehearsalResult.Outcome outcome : RehearsalResult.Outcome.values()) {
      long count = results.stream().filter(one -> one.outcome() == outcome).count();
      if (count > 0) {
        counts.add(
            switch (outcome) {
              case CAME_BACK -> CountedNouns.of(count, "works", "work");
              case STARTED -> CountedNouns.of(count, "is unclear", "are unclear");
              case FAILED -> CountedNouns.of(count, "breaks", "break");
            });
      }
    }
    return "Tested on "
        + CountedNouns.of(results.size(), "copy", "copies")
        + " in "
        + SpelledTime.took(took)
        + ": "
        + String.join(", ", counts)
        + ".";
  }

  /**
   * Returns the last lines of output from failed tasks and guests. Each excerpt is preceded by an
   * empty line and a heading.
   */
  public static List<String> output(
      Collection<RehearsalResult> results, Map<Integer, String> names) {
    List<String> lines = new ArrayList<>();
    for (RehearsalResult one : results) {
      if (!one.output().isEmpty()) {
        lines.addAll(List.of("", "Last output of " + names.get(one.vmid()) + ":"));
        one.output().forEach(line -> lines.add("  " + line));
      }
    }
    return lines;
  }

  /** Lists failures first. */
  public static TextTable table(
      Collection<RehearsalResult> results, Map<Integer, String> names, DateText dates) {
    var table =
        TextTable.of("VMID", "Name", "Rehearsed", "Restore", "Start", "Result")
            .right("VMID")
            .spare("Rehearsed", "Restore", "Start");
    results.stream()
        .sorted(Comparator.comparing(RehearsalResult::outcome).reversed())
        .forEach(one ->
            table.row(
                Integer.toString(one.vmid()),
                names.getOrDefault(one.vmid(), ""),
                dates.since(one.at()),
                took(one.restoring()),
                took(one.starting()),
                result(one)));
    return table.build();
  }

  private static String took(Duration time) {
    return time.isZero() ? "" : SpelledTime.took(time);
  }

  public static Json.Obj json(RehearsalResult result) {
    Instant proven = result.proven();
    return Json.object()
        .put("vmid", result.vmid())
        .put("at", result.at().toString())
        .put("backup", result.backup())
        .put("outcome", result.outcome().name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .put("restoreSeconds", result.restoring().toSeconds())
        .put("startSeconds", result.starting().toSeconds())
        .put("reason", result.reason())
        .put("output", Json.texts(result.output()))
        .put("proven", proven == null ? Json.Null.NULL : Json.of(proven.toString()))
        .build();
  }
}
