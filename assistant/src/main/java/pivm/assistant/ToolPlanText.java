package pivm.assistant;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.backup.BackupJobMembers;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.orders.OrderDraft;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.UnmetChanges;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.edit.FileTexts;
import pivm.engine.orders.edit.RequestedChanges;
import pivm.engine.orders.edit.SecretEdits;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanTopic;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.report.OthersText;
import pivm.engine.report.plan.ConsequenceLine;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;
import pivm.gitops.proposal.GitPlanRecords;

/** Describes a plan briefly: its effect, and the approval that it needs. */
final class ToolPlanText {
  private static final int MOST_LINES = 25;
  private static final int MOST_FIELDS = 12;
  private static final String EMPTY = "nothing is installed";

  /**
   * @param link the page for approving it; empty if none is served
   * @param notes gives what else the user needs to know about an order
   */
  static List<String> of(
      PlanDraft draft,
      Visibility reader,
      String id,
      ApprovalNeed verdict,
      String link,
      Function<OrderDraft, List<String>> notes) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Plan "
            + id
            + " needs: "
            + verdict.needs().word()
            + (verdict.needs() == Needs.RETRY ? ", once it isn't blocked" : ""));
    for (OrderDraft one : draft.orders()) {
      if (draft.orders().size() > 1) {
        lines.add(
            draft.orders().indexOf(one)
                + 1
                + ". "
                + UntrustedText.line(PlanTopic.title(one.order().words())));
      }
      PreparedPlan prepared = one.prepared();
      if (!one.order().edits().isEmpty()
          && (prepared == null || prepared.planned().plan().isEmpty())) {
        lines.addAll(settings(FileTexts.without(one.lines(), one.order())));
      } else if (prepared != null) {
        lines.addAll(
            changes(
                prepared,
                reader,
                one.order(),
                one.installs() ? EMPTY : EMPTY + ": this requires PIVM on a node or with ssh"));
      }
      if (one.equals(draft.next()) && !verdict.why().isEmpty() && !verdict.inPlan()) {
        lines.add(
            prepared == null
                ? verdict.why()
                : UntrustedText.sentence(verdict.why(), prepared.planned().inventory()));
      }
      if (one.equals(draft.next())
          && prepared != null
          && !prepared.planned().plan().obstacles().isEmpty()
          && (verdict.needs() == Needs.PERSON || verdict.needs() == Needs.NOTHING)) {
        lines.add("Only the rest would be applied.");
      }
      lines.addAll(WrittenFiles.lines(one.order(), id));
      lines.addAll(notes.apply(one));
    }
    lines.add(
        draft.next().order().start() == null
            ? next(id, verdict, draft.orders().size(), link)
            : nextIfLater(id, verdict.needs(), link));
    return lines;
  }

  /** Returns the answer to send when planning takes longer than the client's timeout. */
  static ToolAnswer stillPlanning(String id) {
    return ToolAnswer.of(
            "Plan "
                + UntrustedText.value(id)
                + ": still being checked, because the cluster is slow. This continues without you;"
                + " make the same call again for the result.")
        .with(PlanData.needs(Needs.NOTHING));
  }

  /** Explains why there is nothing to plan. */
  static String nothing(OrderDraft draft) {
    PreparedPlan prepared = draft.prepared();
    List<String> unmet = UnmetChanges.of(draft);
    if (prepared != null && !unmet.isEmpty()) {
      Inventory seen = prepared.planned().inventory();
      List<String> lines =
          new ArrayList<>(List.of("Nothing was planned, since no step would help."));
      Stream.concat(unmet.stream(), prepared.settled().stream())
          .forEach(one -> lines.add(UntrustedText.sentence(one, seen)));
      lines.addAll(remains(prepared, seen));
      return String.join("\n", lines);
    }
    if (draft.order().is(Action.FETCH_IMAGES)) {
      return draft.hasImages()
          ? "Nothing to do: all declared images are present in their newest versions."
          : "No images are declared. Fields: read_docs image. The image for a new guest is"
              + " downloaded automatically.";
    }
    if (draft.order().edits().stream().anyMatch(edit -> edit.set().contains("backup_job="))) {
      return "Nothing to do: " + BackupJobMembers.STILL_LISTED;
    }
    if (draft.order().isOnlyScripts()) {
      return "Nothing was run: a script runs once for each text. To run it again, change its text, such as a comment.";
    }
    if (prepared == null) {
      List<String> lines = new ArrayList<>(draft.schedules().unmet(draft.order()));
      if (lines.isEmpty()) {
        return "Nothing to do: the manifests already contain this.";
      }
      lines.addFirst("Nothing was planned: the manifests already contain this.");
      lines.addAll(draft.schedules().timers(draft.order().kinds()));
      return String.join("\n", lines);
    }
    Inventory seen = prepared.planned().inventory();
    List<String> why = new ArrayList<>();
    prepared.settled().forEach(one -> why.add(UntrustedText.sentence(one, seen)));
    why.addAll(leftOut(prepared, seen));
    why.addAll(remains(prepared, seen));
    if (why.isEmpty() && prepared.request() instanceof Request.UpdateVms) {
      return "Nothing to do: no running VM is selected (see vms and exclude in container_updates).";
    }
    if (why.isEmpty()
        && draft.order().edits().stream().anyMatch(edit -> edit.verb() == Edit.Verb.UPDATE_GIT)) {
      return "Nothing to do: there is no change from Proxmox that can be written to the manifests."
          + " Edits that aren't applied yet stay as they are.";
    }
    return "Nothing to do: "
        + (why.isEmpty() ? "already in the desired state" : String.join("; ", why))
        + ".";
  }

  /** Variant for a plan that a timer starts. */
  private static String nextIfLater(String id, Needs needs, String link) {
    return switch (needs) {
      case PERSON ->
          approval(id, link) + "\nDon't call apply_plan; show_plan confirms that it is scheduled.";
      case NOTHING, WINDOW, RIGHT, RETRY -> next(id, needs, link);
    };
  }

  private static String approval(String id, String link) {
    return "The user approves it "
        + (link.isEmpty() ? "in their own shell: " : "at " + link + " or with: ")
        + "pivm approve "
        + id;
  }

  /**
   * @param parts the number of the plan's orders, of which the verdict may only describe one
   */
  static String next(String id, ApprovalNeed verdict, int parts, String link) {
    return verdict.isAppliedByApproval() && parts == 1
        ? approval(id, link) + "\nThen show_plan shows the result."
        : next(id, verdict.needs(), link);
  }

  private static String next(String id, Needs needs, String link) {
    return switch (needs) {
      case NOTHING -> "Show the user the plan, then call apply_plan.";
      case PERSON -> approval(id, link) + "\nThen apply_plan.";
      case WINDOW -> "It can be applied in the maintenance window.";
      case RIGHT -> "Tell the user: no other call can bypass it.";
      case RETRY -> "An approval won't help. Resolve what blocks it, then plan again.";
    };
  }

  /** Variant for a cluster that follows git. */
  static List<String> of(GitPlanRecords.Proposed proposed, Visibility reader) {
    List<String> lines = new ArrayList<>();
    lines.add("Plan " + proposed.planRecord().id() + " needs: person");
    PlanningResult planned = proposed.planned();
    Order order = proposed.planRecord().order();
    lines.addAll(
        planned == null || planned.plan().isEmpty()
            ? settings(FileTexts.without(proposed.lines(), order))
            : changes(planned, reader, order, EMPTY, List.of()));
    lines.addAll(WrittenFiles.lines(order, proposed.planRecord().id()));
    if (planned != null) {
      new UnmetChanges(order, planned)
          .despitePlan()
          .forEach(one -> lines.add(UntrustedText.sentence(one, planned.inventory())));
    }
    lines.add(merging(proposed.planRecord()));
    return lines;
  }

  static String merging(PlanRecord proposed) {
    return "It is proposed in git. It will be applied when the user merges it: "
        + proposed.resultText()
        + "\nThen show_plan shows the result.";
  }

  /** Lists manifest changes that have no effect on the cluster. */
  private static List<String> settings(List<String> edited) {
    List<String> lines = new ArrayList<>();
    edited.forEach(line -> lines.add(UntrustedText.line(line)));
    if (lines.size() > MOST_LINES) {
      int more = lines.size() - MOST_LINES;
      lines.subList(MOST_LINES, lines.size()).clear();
      lines.add("and " + more + " more lines, which the user can see");
    }
    lines.add(
        edited.isEmpty() ? "The manifests already contain this." : "This only changes manifests.");
    return lines;
  }

  private static List<String> changes(
      PreparedPlan prepared, Visibility reader, Order order, String empty) {
    Inventory seen = prepared.planned().inventory();
    List<String> more = new ArrayList<>();
    prepared.settled().forEach(one -> more.add(UntrustedText.sentence(one, seen) + "."));
    more.addAll(leftOut(prepared, seen));
    more.addAll(remains(prepared, seen));
    return changes(prepared.planned(), reader, order, empty, more);
  }

  /** Lists changes that an undo can't revert, and what a person can do about them. */
  private static List<String> remains(PreparedPlan prepared, Inventory seen) {
    return prepared.remains().stream()
        .map(one ->
            "can't be undone: " + one.subject() + ", " + one.what() + NextSteps.reversalHint(one))
        .map(one -> UntrustedText.sentence(one, seen))
        .toList();
  }

  /** Combines lines that are identical except for numbers and guest names. */
  private static List<String> once(Stream<String> lines) {
    var alike = new LinkedHashMap<String, List<String>>();
    lines.forEach(line ->
        alike
            .computeIfAbsent(
                line.replaceAll("(lxc|vm) \\d+ \\S+|\\d+", "#"), _ -> new ArrayList<>())
            .add(line));
    return alike.values().stream()
        .limit(MOST_LINES)
        .map(same ->
            same.getFirst()
                + (same.size() == 1 ? "" : " (and " + (same.size() - 1) + " more alike)"))
        .toList();
  }

  /** Combines guests that are left out for the same reason. */
  private static List<String> leftOut(PreparedPlan prepared, Inventory seen) {
    var reasons = new TreeMap<String, List<String>>();
    prepared
        .leftOut()
        .forEach((vmid, why) ->
            reasons
                .computeIfAbsent(UntrustedText.sentence(why, seen), _ -> new ArrayList<>())
                .add(String.valueOf(vmid)));
    return reasons.entrySet().stream()
        .map(one ->
            "left out: "
                + String.join(", ", one.getValue())
                + (one.getValue().size() == 1 ? ", " : "; for each, ")
                + one.getKey())
        .toList();
  }

  /**
   * @param empty the text for a new guest without packages
   */
  private static List<String> changes(
      PlanningResult planned, Visibility reader, Order order, String empty, List<String> more) {
    PlanReport report = reader.shown(planned.report());
    Inventory seen = planned.inventory();
    List<String> lines = new ArrayList<>();
    var alike = new AlikeLines();
    var remarks = new ChangeRemarks(planned, report);
    report.changes().stream()
        .sorted(Comparator.comparing(change -> change.action() != ChangeAction.DESTROY))
        .forEach(change -> {
          List<String> own = lines(change, seen);
          own.addAll(remarks.of(change));
          if (change.action() == ChangeAction.CREATE && isEmpty(change, planned)) {
            own.add("  " + empty);
          }
          List<String> common = new ArrayList<>(own);
          common.set(
              0,
              action(change)
                  + (change.action() == ChangeAction.RESTART
                          && change.fields().stream().allMatch(ToolPlanText::onlyRestarts)
                      ? ""
                      : " " + fields(change.fields())));
          alike.add(UntrustedText.sentence(change.subject(), seen), common, own);
        });
    lines.addAll(alike.lines());
    if (report.changes().isEmpty()) {
      report.steps().forEach(step -> lines.add("~ " + UntrustedText.value(step.id())));
    }
    List<String> declared =
        RequestedChanges.silent(order, planned).stream()
            .map(one -> "once applied, in git: " + each(one))
            .toList();
    // What is left out mustn't be crowded out by the details of the changes.
    int room = Math.max(MOST_LINES / 2, MOST_LINES - more.size());
    int rest = Math.max(0, lines.size() - room);
    lines.subList(lines.size() - rest, lines.size()).clear();
    int shown = Math.min(more.size(), MOST_LINES - lines.size());
    lines.addAll(more.subList(0, shown));
    rest += more.size() - shown;
    if (rest > 0) {
      lines.add("and " + rest + " more, which the user can see");
    }
    lines.addAll(declared);
    lines.addAll(remarks.safetySnapshots());
    lines.addAll(remarks.safetyBackups());
    ConsequenceLine.byTitle(ConsequenceLine.of(report))
        .forEach((title, section) -> lines.addAll(section(title, section, seen)));
    Stream<String> obstacles = planned.plan().obstacles().stream().map(Obstacle::sentence);
    lines.addAll(once(obstacles.map(one -> "can't: " + UntrustedText.sentence(one, seen))));
    lines.addAll(missingSecrets(order, planned));
    lines.addAll(
        once(
            report.verdicts().stream()
                .filter(
                    one -> one.isBlocked() && !(one.detail() instanceof VerdictDetail.Unplanned))
                .map(one -> "blocked: " + UntrustedText.sentence(one.message(), seen))
                .distinct()));
    var questions = new AlikeLines();
    for (var one : report.confirmations()) {
      String line = "asks: " + UntrustedText.sentence(one.question(), seen);
      questions.add(
          UntrustedText.sentence(one.subject(), seen),
          List.of("asks: " + UntrustedText.sentence(one.action(), seen)),
          List.of(line));
    }
    questions.lines().stream().limit(MOST_LINES).forEach(lines::add);
    return lines;
  }

  /** Says how a person creates the objects that can't be created without a secret. */
  private static List<String> missingSecrets(Order order, PlanningResult planned) {
    List<String> lines = new ArrayList<>();
    for (Edit edit : order.edits()) {
      ClusterCollection row = ClusterCollections.ofEntry(edit.kind());
      if (row != null
          && planned.plan().obstacles().stream()
              .anyMatch(one -> one.subject().equals(row.subject(edit.id())))) {
        Optional.ofNullable(SecretEdits.forPerson(edit)).ifPresent(lines::add);
      }
    }
    return lines;
  }

  /**
   * Shortens each value separately, so that one long value doesn't cause the following values to be
   * cut off.
   */
  private static String each(String values) {
    return Stream.of(values.split(", "))
        .map(UntrustedText::value)
        .collect(Collectors.joining(", "));
  }

  private static List<String> lines(Change change, Inventory seen) {
    List<FieldChange> asked = new ArrayList<>(change.fields());
    // The node itself isn't restarted when it is emptied; any guests that restart are named in the
    // remarks.
    asked.replaceAll(field ->
        change.vmid() == null && field.path().equals("state")
            ? new FieldChange(
                field.path(), field.from(), field.to(), ChangeEffect.LIVE, field.why())
            : field);
    if (isRestore(change)) {
      // The remarks name the backup, and say what is lost.
      asked.clear();
    }
    return new ArrayList<>(List.of(line(change, asked, seen)));
  }

  private static boolean isEmpty(Change change, PlanningResult planned) {
    Integer vmid = change.vmid();
    DesiredGuest guest = vmid == null ? null : planned.desired().guest(vmid);
    return guest != null
        && guest.setup() == null
        && guest.files().all().stream().allMatch(file -> file.role() == FileRole.HOOK)
        && !(guest.origin() instanceof Origin.Clone);
  }

  private static String fields(List<FieldChange> all) {
    String shown =
        all.stream()
            .limit(MOST_FIELDS)
            .map(field -> field(field, " → "))
            .collect(Collectors.joining(", "));
    return all.size() <= MOST_FIELDS ? shown : shown + ", " + (all.size() - MOST_FIELDS) + " more";
  }

  private static String action(Change change) {
    return isRestore(change) ? "! restore" : change.action().sign() + " " + change.action().word();
  }

  /** In a plan, an in-place restore appears as the destruction of the existing guest. */
  private static boolean isRestore(Change change) {
    return change.action() == ChangeAction.DESTROY && ChangeRemarks.restored(change) != null;
  }

  private static String line(Change change, List<FieldChange> fields, Inventory seen) {
    String node = change.node();
    return action(change)
        + " "
        + UntrustedText.sentence(change.subject(), seen)
        + (node == null || change.about().name().equals(node) ? "" : " on " + node)
        + (fields.isEmpty() ? "" : ": " + fields(fields));
  }

  /**
   * Returns {@code memory 2048 → 4096 MiB}; if the value is untrusted text, says only that it has
   * changed.
   */
  static String field(FieldChange field, String between) {
    if (FirewallDiff.has(field)) {
      return UntrustedText.line(FirewallDiff.brief(field));
    }
    if (isText(field.path())) {
      return field.path() + (field.from() == null ? " (new text)" : " differs");
    }
    if (onlyRestarts(field)) {
      return "restarts";
    }
    String to = value(field, field.to());
    String from = field.shownFrom();
    return field.path()
        + " "
        + (from == null ? to : value(field, from) + between + to)
        + (field.effect() == ChangeEffect.RESTART ? restartWords(field) : "")
        + (field.effect() == ChangeEffect.PENDING && between.equals(" → ")
            ? " (after its next restart)"
            : "");
  }

  private static String restartWords(FieldChange field) {
    return field.mayRestart() ? " (may restart)" : " (restarts)";
  }

  private static boolean onlyRestarts(FieldChange field) {
    return field.effect() == ChangeEffect.RESTART
        && Objects.equals(field.from(), field.to())
        && !field.changesHidden();
  }

  private static String value(FieldChange field, @Nullable String value) {
    return value == null ? "none" : UntrustedText.setting(field.path(), field.counted(value));
  }

  static boolean isText(String key) {
    return OthersText.isField(key);
  }

  private ToolPlanText() {}

  /** Each section has its own limit, so that many connections don't hide a change of access. */
  private static List<String> section(String title, List<ConsequenceLine> all, Inventory seen) {
    List<String> lines = new ArrayList<>();
    for (ConsequenceLine one : all.subList(0, Math.min(MOST_LINES, all.size()))) {
      String word =
          switch (one.section()) {
            case CONSEQUENCES -> "consequence";
            case CONNECTIONS -> "connection";
            case ACCESS -> "access";
          };
      lines.add(
          word
              + " ("
              + one.direction().word()
              + "): "
              + UntrustedText.consequence(one, one.guests() + ": " + one.text(), seen));
    }
    if (all.size() > MOST_LINES) {
      lines.add(title + ": " + (all.size() - MOST_LINES) + " more, which the approver sees");
    }
    return lines;
  }
}
