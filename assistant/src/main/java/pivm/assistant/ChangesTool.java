package pivm.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import pivm.engine.answers.ChangesQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineRow;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.observed.ClusterChanges;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.report.NameList;
import pivm.engine.report.OthersText;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.reason.GuestReasons;
import pivm.gitops.reason.ManifestCommits;
import pivm.gitops.reason.ObjectReasons;
import pivm.gitops.reason.ReasonFinder;
import pivm.gitops.reason.ReasonText;
import pivm.proxmox.json.Json;

/** {@code list_changes}: lists all changes, whether or not they were made with PIVM. */
record ChangesTool(ToolContext context, Visibility reader) {
  private static final int MOST_RUNS = 10;

  /** Older commits are listed without their content. */
  private static final int MOST_DIFFS = 20;

  ToolAnswer answer(String since, String find, String cursor) throws InterruptedException {
    Instant from = context.dates().parse(since.isEmpty() ? "24h" : since);
    if (from == null) {
      return ToolAnswer.error("since must be 24h, 7d or a date such as 2026-12-17.");
    }
    var manager = context.manager();
    SortedSet<Integer> named = named(find);
    ChangesQuery.Changes changes = manager.ask(new ChangesQuery(from, named, null), reader);
    Timeline all = changes.timeline();
    var history = new ChangeHistory(context, find, changes.undos());
    for (TimelineRow row : all.rows()) {
      if (!row.isSafetySnapshot()) {
        history.add(row);
      }
    }
    manager.ask(PlanQueries.ofAssistants()).stream()
        .filter(plan -> plan.state() == PlanRecord.State.DONE && plan.run().isEmpty())
        .filter(plan -> !plan.order().edits().isEmpty() && !plan.at().isBefore(from))
        .forEach(history::add);
    List<String> gaps = new ArrayList<>(all.gaps());
    if (!named.isEmpty()) {
      gaps.add(
          "the latest changes of other guests than the named one; to read them, leave out find");
    }
    try {
      int read = 0;
      var commits = ManifestCommits.of(context.workspace());
      for (Commit commit : commits.since(from)) {
        history.add(commit, read++ < MOST_DIFFS ? commits.fields(commit) : new TreeMap<>());
      }
    } catch (GitException unreadable) {
      gaps.add("commits: " + unreadable.reason());
    }

    List<String> listed = history.lines();
    List<String> lines = new ArrayList<>();
    lines.add(CountedNouns.of(listed.size(), "change") + " since " + context.dates().moment(from));
    // This note goes on the first page, so that the assistant doesn't assume that the list is
    // complete.
    gaps.forEach(gap -> lines.add("Not known: " + UntrustedText.sentence(gap, context.seen())));
    List<String> undoable = history.undoable();
    if (!undoable.isEmpty()) {
      lines.add("Can be undone (plan_task undo): " + NameList.some(undoable, MOST_RUNS));
    }
    lines.addAll(listed);
    return ToolAnswer.of(AnswerPages.of(lines, cursor))
        .with("changes", Json.array(history.changes()));
  }

  /** Returns the guests with exactly this name or VMID; none if it is quick to read them all. */
  private SortedSet<Integer> named(String find) throws InterruptedException {
    Collection<ObservedGuest> listed =
        find.isEmpty() ? List.of() : context.manager().ask(new InventoryQuery.Listed());
    return listed.stream()
        .filter(_ -> listed.size() > ClusterChanges.FEW_GUESTS)
        .filter(one -> one.name().equalsIgnoreCase(find) || find.equals("" + one.vmid()))
        .map(ObservedGuest::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns who set a guest's value, and which commit declares that value.
   *
   * @param guest the guest's VMID or name
   */
  ToolAnswer reason(String guest, String field) throws InterruptedException {
    if (guest.isEmpty()) {
      return ToolAnswer.error("field needs find: the guest's VMID or name.");
    }
    ObjectName object = ObjectName.parse(guest);
    if (object != null) {
      // A firewall's lines have comments anywhere; the tool for firewalls knows how to show them.
      ObjectReasons found =
          ObjectReasons.of(context.manager(), object, field)
              .with(
                  (key, value) ->
                      key.matches("(rules|ipsets|aliases|groups\\.|promises).*")
                              || value.contains("#")
                          ? "(read_untrusted)"
                          : UntrustedText.setting(key, value),
                  change ->
                      UntrustedText.change(change.replaceFirst("(?s) #.*", ""), context.seen()));
      return reasons(new ReasonText(context.dates(), UntrustedText::value).lines(found));
    }
    int vmid = context.manager().guest(guest);
    GuestReasons found =
        ReasonFinder.of(context.manager(), vmid, field.equalsIgnoreCase("ram") ? "memory" : field);
    UnaryOperator<String> shown =
        value ->
            found.fields().stream().anyMatch(one -> OthersText.isText(one.field(), value))
                ? "(read_untrusted)"
                : UntrustedText.value(value);
    return reasons(new ReasonText(context.dates(), shown).lines(found));
  }

  private static ToolAnswer reasons(List<String> lines) {
    return ToolAnswer.of(AnswerPages.of(lines, "")).with("reasons", Json.texts(lines));
  }
}
