package pivm.engine.plan.stored;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.action.Action;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.plan.request.RequestWords;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;

/**
 * One thing that somebody wants done, now or later. It is a task, some edits or a command's
 * request. An order is planned again whenever it is shown, approved or run.
 *
 * @param start null to start when it is applied
 */
public record Order(
    @Nullable Task task,
    List<Edit> edits,
    @Nullable Request request,
    RunOptions options,
    @Nullable LaterStart start) {

  public Order {
    edits = List.copyOf(edits);
  }

  public static Order of(Request request) {
    return new Order(null, List.of(), request, RunOptions.USUAL, null);
  }

  public Order with(Task other) {
    return new Order(other, List.of(), null, options, start);
  }

  public Order with(List<Edit> others) {
    return new Order(null, others, null, options, start);
  }

  public Order with(RunOptions others) {
    return new Order(task, edits, request, others, start);
  }

  public Order startingAt(Instant time) {
    return new Order(task, edits, request, options, new LaterStart(time));
  }

  /**
   * Returns this order as the successor of another, whose start time it shares unless it has its
   * own.
   *
   * @throws PivmException if it can't run that late
   */
  public Order after(Order earlier) {
    if (earlier.start == null) {
      return this;
    }
    if (!is(Action.Trait.SCHEDULABLE)) {
      throw refused("after: this can't be scheduled, so it can't follow a scheduled task.");
    }
    if (start != null && start.at().isBefore(earlier.start.at())) {
      throw refused("at: that is before the earlier task of the plan.");
    }
    return start == null ? startingAt(earlier.start.at()) : this;
  }

  public boolean is(Action action) {
    return task != null && task.action() == action;
  }

  /** True if all that it does is to run scripts on nodes, which no undo takes back. */
  public boolean isOnlyScripts() {
    return !edits().isEmpty() && edits().stream().allMatch(Edit::declaresScript);
  }

  /** True if it is a task with this trait. */
  public boolean is(Action.Trait trait) {
    return task != null && task.action().is(trait);
  }

  /** Returns its start time, or the given time if it has none. */
  public Instant startOr(Instant otherwise) {
    return start == null ? otherwise : start.at();
  }

  /** True if an approval is enough for it to start at its time. */
  public boolean isScheduled() {
    return start != null;
  }

  /** True if it destroys guests, whose entries are removed afterwards. */
  public boolean removesGuests() {
    return edits.stream().anyMatch(Edit::removesGuests);
  }

  /** Returns the files that its edits write. */
  public List<ManifestChange.WriteFile> files() {
    return edits.stream().flatMap(edit -> edit.files().stream()).toList();
  }

  /** Returns the kinds of object that it edits. */
  public List<String> kinds() {
    return edits.stream().map(Edit::kind).toList();
  }

  /** Describes the order using only its structured fields, and leaves out any free text. */
  public String words() {
    String what =
        task != null
            ? task.words()
            : request != null
                ? RequestWords.of(request)
                : edits.stream().map(Edit::words).collect(Collectors.joining("; "));
    return PrintableText.line(
        what
            + (start == null ? "" : " on " + start.calendar())
            + (options.oneByOne() ? ", one by one" : ""));
  }

  /** Returns the error for an order that can't be planned. */
  public static PivmException refused(String why) {
    return new PivmException(ExitCode.WRONG_USAGE, why, "Nothing was planned.");
  }
}
