package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PlanRecords;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.Actor;
import pivm.engine.report.NameList;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.ClusterActivity;
import pivm.engine.run.activity.TaskRuns;
import pivm.engine.run.history.History;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.run.history.RunChanges;
import pivm.gitops.reason.GuestReasons;
import pivm.gitops.reason.ReasonFinder;
import pivm.gitops.reason.ReasonText;
import pivm.proxmox.json.Json;

/** {@code list_changes}: all changes, made with PIVM or without. */
record ChangesTool(ToolContext scene) {
  private static final int DIGITS = 4;
  private static final int MOST_RUNS = 10;

  /** If a run made the same change to more objects than this, they share one line. */
  private static final int MOST_ALIKE = 2;

  private static final int MOST_NAMED = 4;

  /** The same change by one run, such as the snapshots before an update. */
  private record Alike(String run, String what) {}

  ToolAnswer answer(String since, String find, String cursor) throws InterruptedException {
    Instant from = moment(since.isEmpty() ? "24h" : since);
    if (from == null) {
      return ToolAnswer.error("since must be 24h, 7d or a date such as 2026-12-17.");
    }
    var manager = scene.manager();
    ClusterActivity all =
        ClusterActivity.since(
                from, manager.connection().proxmox(), manager.around().shell(), scene.seen())
            .withOwnEdits(new History(scene.store()), from, scene.seen());
    var runs = new TaskRuns(new History(scene.store()), from);
    Map<String, String> approvers = new PlanRecords(scene.store()).approvers();
    SequencedMap<String, Run> listed = new LinkedHashMap<>();
    Map<Alike, List<String>> alike = new HashMap<>();
    for (ActivityEntry deed : find.isEmpty() ? all.deeds() : List.<ActivityEntry>of()) {
      Run run = runs.of(deed);
      if (run != null && !deed.failed() && !deed.about().isEmpty()) {
        alike
            .computeIfAbsent(new Alike(run.id(), deed.what()), _ -> new ArrayList<>())
            .add(deed.about());
      }
    }
    Set<Alike> joined = new HashSet<>();
    List<String> lines = new ArrayList<>();
    List<Json> changes = new ArrayList<>();
    for (ActivityEntry deed : all.deeds()) {
      Run run = runs.of(deed);
      String by = run == null ? UntrustedText.value(deed.by()) : by(run, approvers);
      String line = line(deed, by);
      if (find.isEmpty() || line.toLowerCase(Locale.ROOT).contains(find.toLowerCase(Locale.ROOT))) {
        var key = new Alike(run == null || deed.failed() ? "" : run.id(), deed.what());
        List<String> objects = alike.getOrDefault(key, List.of());
        if (objects.size() <= MOST_ALIKE) {
          lines.add(line);
        } else if (joined.add(key)) {
          String some = NameList.some(objects, MOST_NAMED);
          lines.add(
              line(
                  new ActivityEntry(deed.at(), deed.by(), some + ":", deed.what(), false, ""), by));
        }
        if (run != null) {
          listed.putIfAbsent(run.id(), run);
        }
        changes.add(
            Json.object()
                .put("at", deed.at().toString())
                .put("by", by)
                .put("what", what(deed))
                .put("failed", deed.failed())
                .build());
      }
    }
    lines.addFirst(
        CountedNouns.of(changes.size(), "change") + " since " + scene.dates().moment(from));
    List<String> undoable =
        listed.values().stream()
            .filter(run -> RunChanges.of(run).canBeUndone())
            .map(ChangesTool::shortId)
            .toList();
    if (!undoable.isEmpty()) {
      lines.add("Can be undone (plan_task undo): run " + NameList.some(undoable, MOST_RUNS));
    }
    // On the first page, so that the list doesn't look complete.
    lines.addAll(
        1,
        all.gaps().stream()
            .map(gap -> "Not known: " + UntrustedText.sentence(gap, scene.seen()))
            .toList());
    return ToolAnswer.of(AnswerPages.of(lines, cursor))
        .with(Json.object().put("changes", Json.array(changes)).build());
  }

  /**
   * Returns who set a guest's value, and the commit that declares it.
   *
   * @param guest its VMID or name
   */
  ToolAnswer reason(String guest, String field) throws InterruptedException {
    if (guest.isEmpty()) {
      return ToolAnswer.error("field needs find: the guest's VMID or name.");
    }
    int vmid = scene.manager().guest(guest);
    GuestReasons found = ReasonFinder.of(scene.manager(), vmid, field);
    boolean text = found.fields().stream().anyMatch(one -> ToolPlanText.isText(one.field()));
    List<String> lines =
        new ReasonText(scene.dates(), text ? _ -> "(read_untrusted)" : UntrustedText::value)
            .lines(found);
    return ToolAnswer.of(AnswerPages.of(lines, ""))
        .with(
            Json.object()
                .put("reasons", Json.array(lines.stream().map(Json::of).toList()))
                .build());
  }

  /** Returns who requested a run, and who approved it. */
  private static String by(Run run, Map<String, String> approvers) {
    JournalRecord.RunStarted start = run.started();
    String approver = approvers.getOrDefault(run.id(), "");
    return (start == null ? "PIVM" : UntrustedText.value(Actor.parse(start.actor()).displayName()))
        + (approver.isEmpty() ? "" : ", approved by " + UntrustedText.value(approver) + ",")
        + " by run "
        + shortId(run);
  }

  private static String shortId(Run run) {
    return run.id().substring(run.id().length() - DIGITS);
  }

  private String what(ActivityEntry deed) {
    return UntrustedText.sentence(deed.about() + " " + deed.what(), scene.seen()).strip();
  }

  private String line(ActivityEntry deed, String by) {
    return scene.dates().moment(deed.at())
        + " "
        + by
        + ": "
        + what(deed)
        + (deed.failed() ? " (failed)" : "");
  }

  private @Nullable Instant moment(String words) {
    Instant now = scene.manager().around().time().now();
    if (words.matches("\\d{1,4}[hd]")) {
      long number = Long.parseLong(words.substring(0, words.length() - 1));
      return now.minus(words.endsWith("h") ? Duration.ofHours(number) : Duration.ofDays(number));
    }
    if (words.matches("\\d{1,4}m")) {
      return now.minus(Duration.ofMinutes(Long.parseLong(words.substring(0, words.length() - 1))));
    }
    LocalDate today = now.atZone(ZoneId.systemDefault()).toLocalDate();
    try {
      LocalDate day =
          switch (words.toLowerCase(Locale.ROOT)) {
            case "today" -> today;
            case "yesterday" -> today.minusDays(1);
            default -> LocalDate.parse(words);
          };
      return day.atStartOfDay(ZoneId.systemDefault()).toInstant();
    } catch (DateTimeParseException wrong) {
      return null;
    }
  }
}
