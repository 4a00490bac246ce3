package pivm.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.timeline.TimelineRow;
import pivm.engine.answers.timeline.TimelineUndos;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.rails.Actor;
import pivm.engine.report.NameList;
import pivm.engine.report.ObservedText;
import pivm.gitops.git.Commit;
import pivm.proxmox.json.Json;

/**
 * Builds the output of {@code list_changes}, with one line for each run, commit and manual change,
 * newest first.
 */
final class ChangeHistory {
  private static final int MOST_NAMED = 4;
  private static final int MOST_KINDS = 8;

  private final ToolContext context;
  private final String find;
  private final Map<String, String> approvers;
  private final Map<String, String> undone;
  private final TimelineUndos undos;
  private final List<String> open = new ArrayList<>();
  private final List<Line> lines = new ArrayList<>();
  private final SequencedMap<String, RunLine> runs = new LinkedHashMap<>();
  private final List<Json> changes = new ArrayList<>();

  private record Line(Instant at, String text) {}

  /**
   * @param objects the objects, grouped by what was done to them
   */
  private record RunLine(Run run, Instant at, SequencedMap<String, SortedSet<String>> objects) {}

  /**
   * @param find the search text; only changes that contain it are listed
   */
  ChangeHistory(ToolContext context, String find, TimelineUndos undos) {
    this.undos = undos;
    this.undone = undos.undone();
    this.context = context;
    this.find = find.toLowerCase(Locale.ROOT);
    this.approvers = context.manager().ask(PlanQueries.approvers());
  }

  /** Adds a change that was made to the cluster. Changes are added newest first. */
  void add(TimelineRow row) {
    Run run = row.run();
    ObservedChange observed = row.observed();
    String by = run == null ? UntrustedText.value(row.who()) : by(run);
    String failed = row.failed() ? " (failed)" : "";
    String description =
        observed == null
            ? shown(row.subject() + " " + row.what(false))
            : UntrustedText.withNames(row.subject() + " " + row.what(false), context.seen())
                + " ("
                + row.id()
                + span(observed)
                + ")"
                + undos.note(row);
    if (!keep(row.at(), by, description, row.failed())) {
      return;
    }
    if (undos.isOpen(row)) {
      open.add(row.id());
    }
    if (run == null) {
      lines.add(new Line(row.at(), by + ": " + description + failed));
    } else {
      runs.computeIfAbsent(run.id(), _ -> new RunLine(run, row.at(), new LinkedHashMap<>()))
          .objects()
          .computeIfAbsent(shown(row.what(false)) + failed, _ -> new TreeSet<>())
          .add(UntrustedText.sentence(row.subject(), context.seen()).strip());
    }
  }

  private String span(ObservedChange change) {
    String when = ObservedText.when(change, context.dates());
    return when.equals(context.dates().moment(change.at())) ? "" : ", made " + when;
  }

  /**
   * Adds a commit. The commit message is left out because it is untrusted text.
   *
   * @param fields the names of the fields that the commit changes, by VMID; 0 stands for objects
   *     other than guests
   */
  void add(Commit commit, SortedMap<Integer, SortedSet<String>> fields) {
    var names = new TreeSet<String>();
    fields.values().forEach(names::addAll);
    List<String> guests =
        fields.keySet().stream().filter(vmid -> vmid > 0).map(String::valueOf).toList();
    add(
        commit.at(),
        UntrustedText.value(commit.author()),
        "commit "
            + commit.shortId()
            + (names.isEmpty() ? "" : " edits " + NameList.some(List.copyOf(names), MOST_NAMED))
            + (guests.isEmpty() ? "" : " (guests " + NameList.some(guests, MOST_NAMED) + ")"));
  }

  /** Adds an applied plan that only changed manifests. */
  void add(PlanRecord plan) {
    String description = UntrustedText.change(plan.words(), context.seen());
    add(plan.at(), describeActors(plan.by(), plan.approver()), "manifests, " + description);
  }

  private void add(Instant at, String by, String description) {
    if (keep(at, by, description, false)) {
      lines.add(new Line(at, by + ": " + description));
    }
  }

  private boolean keep(Instant at, String by, String description, boolean failed) {
    boolean matches = (by + ": " + description).toLowerCase(Locale.ROOT).contains(find);
    if (matches) {
      changes.add(
          Json.object()
              .put("at", at.toString())
              .put("by", by)
              .put("what", description)
              .put("failed", failed)
              .build());
    }
    return matches;
  }

  /** Returns the individual changes as structured data. */
  List<Json> changes() {
    return changes;
  }

  List<String> lines() {
    return Stream.concat(lines.stream(), runs.values().stream().map(this::line))
        .sorted(Comparator.comparing(Line::at).reversed())
        .map(line -> context.dates().moment(line.at()) + " " + line.text())
        .toList();
  }

  /** Returns the ids of the listed changes and runs that can be undone. */
  List<String> undoable() {
    List<String> ids =
        runs.values().stream()
            .map(RunLine::run)
            .filter(run -> RunChanges.of(run).canBeUndone() && !undone.containsKey(run.id()))
            .map(run -> "run " + shortId(run))
            .toList();
    return Stream.concat(ids.stream(), open.stream()).toList();
  }

  private Line line(RunLine one) {
    SequencedMap<SortedSet<String>, List<String>> alike = new LinkedHashMap<>();
    one.objects()
        .reversed()
        .forEach((description, objects) ->
            alike.computeIfAbsent(objects, _ -> new ArrayList<>()).add(description));
    List<String> parts = new ArrayList<>();
    alike.forEach((objects, all) ->
        parts.add(
            (NameList.some(List.copyOf(objects), MOST_NAMED) + " " + String.join(", ", all))
                .strip()));
    if (parts.size() > MOST_KINDS) {
      int more = parts.size() - MOST_KINDS;
      parts.subList(MOST_KINDS, parts.size()).clear();
      parts.add(more + " more: show_plan " + shortId(one.run()));
    }
    String undo = undone.get(one.run().id());
    return new Line(
        one.at(),
        by(one.run())
            + ": "
            + String.join("; ", parts)
            + (undo == null ? "" : " (undone by run " + Run.shortId(undo) + ")"));
  }

  private String shown(String text) {
    return UntrustedText.change(text, context.seen()).strip();
  }

  private String by(Run run) {
    JournalRecord.RunStarted start = run.started();
    String commit = start == null ? null : start.commit();
    return (start == null
            ? "PIVM"
            : describeActors(start.actor(), approvers.getOrDefault(run.id(), "")))
        + ", run "
        + shortId(run)
        + (commit == null ? "" : " for commit " + UntrustedText.name(Commit.shortId(commit)));
  }

  /** Returns who requested a change, and who approved it. */
  private static String describeActors(String actor, String approver) {
    return UntrustedText.value(Actor.parse(actor).displayName())
        + (approver.isEmpty() ? "" : ", approved by " + UntrustedText.value(approver));
  }

  private static String shortId(Run run) {
    return Run.shortId(run.id());
  }
}
