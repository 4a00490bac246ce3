package pivm.gitops.agent;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Side;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.WindowState;
import pivm.engine.report.DateText;
import pivm.engine.report.NameList;
import pivm.engine.report.PastChanges;
import pivm.engine.report.PendingRestart;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.gitops.git.Commit;

/**
 * The result of applying a commit, or of applying the changes that were left over from an earlier
 * attempt.
 *
 * @param again true if the commit had already been fully applied and this run reverted manual
 *     changes
 * @param settings the agent's settings
 * @param earlier the changes of a run just before, which the status names too
 */
record CommitResult(
    Commit commit, boolean again, ApplyOutcome outcome, Workspace settings, List<Change> earlier) {
  private static final int MOST_DETAILS = 20;

  /** Returns the plan that verified the run; without a run, the plan for it. */
  private PlanningResult now() {
    return Objects.requireNonNullElse(outcome.left(), outcome.prepared().planned());
  }

  /**
   * Returns the fields that are still unapplied and will be retried. All others have their declared
   * values, so a later change to them counts as a manual one.
   *
   * @param more further fields to retry
   */
  AgentState.Remaining left(RequestedFields wanted, RequestedFields more) {
    Plan plan = unapplied();
    RequestedFields open = guests(wanted, plan).and(more);
    for (ResourceKind<?> kind : ResourceKinds.planned()) {
      open = kind.equals(ResourceKinds.GUESTS) ? open : open.and(objects(wanted, kind, plan));
    }
    List<Answer> declined = now().reviewed().declined();
    return AgentState.Remaining.of(
        open.withCommitsOf(wanted),
        questions().isEmpty() && declined.isEmpty()
            ? null
            : new AgentState.Questions(
                questions().stream().map(Question::question).toList(),
                declined.stream().map(one -> one.question().id()).toList()));
  }

  /**
   * True if a field was changed in Proxmox after the run had set it, or had found it as declared.
   */
  private boolean isOvertaken(Difference difference) {
    return difference.side() == Side.PROXMOX
        && !Set.of(GuestValues.POWER, Difference.EXISTENCE).contains(difference.field())
        && outcome.plan().comparison().differences(difference.about().address()).stream()
            .noneMatch(earlier ->
                earlier.side() == Side.PROXMOX && earlier.field().equals(difference.field()));
  }

  /**
   * Returns the plan that verified the run, without the objects in which only manual changes are
   * left.
   */
  private Plan unapplied() {
    Plan plan = now().plan();
    if (outcome.run() == null) {
      return plan;
    }
    List<Step> unfinished = outcome.steps(step -> !step.done()).toList();
    List<String> reverts = new ArrayList<>();
    for (Change change : plan.changes()) {
      List<Difference> open =
          plan.comparison().differences(change.about().address()).stream()
              .filter(one -> !one.spared())
              .toList();
      if (!open.isEmpty()
          && open.stream().allMatch(this::isOvertaken)
          && unfinished.stream().noneMatch(change::includes)) {
        plan.steps().stream().filter(change::includes).forEach(step -> reverts.add(step.id()));
      }
    }
    return reverts.isEmpty() ? plan : plan.without(reverts, List.of());
  }

  private RequestedFields guests(RequestedFields wanted, Plan plan) {
    var stuck = new TreeSet<Integer>();
    plan.obstacles().stream().map(Obstacle::vmid).filter(Objects::nonNull).forEach(stuck::add);
    for (UnreadPart unseen : plan.coverage().unseen()) {
      if (unseen.about().address().isGuest()) {
        stuck.add(unseen.about().address().vmid());
      }
    }
    SortedSet<Integer> busy = plan.ofSteps(Step::onGuest, Step::vmid);
    var open = new TreeMap<String, FieldSelection>();
    for (Change change : plan.changes()) {
      Integer vmid = change.vmid();
      if (vmid != null
          && !stuck.contains(vmid)
          && (busy.contains(vmid)
              || change.action() == ChangeAction.GONE
              || waitsForWindow(change, vmid))) {
        open.put(vmid.toString(), GuestValues.open(wanted.ofGuest(vmid), change));
      }
    }
    return wanted.ofGuests(stuck).and(RequestedFields.of(ObjectKind.GUESTS, open));
  }

  /** True unless the guest was seen running after the run. */
  boolean isStopped(int vmid) {
    ObservedGuest guest = now().inventory().guest(vmid);
    return guest != null && !guest.running();
  }

  /** True if the agent restarts the guest once the maintenance window opens. */
  private boolean waitsForWindow(Change change, int vmid) {
    DesiredGuest entry = now().desired().guest(vmid);
    WindowState window = now().request().window();
    return change.waits()
        && entry != null
        && entry.restart() == DesiredGuest.Restart.WINDOW
        && !window.open()
        && window.opens() != null;
  }

  private RequestedFields objects(RequestedFields wanted, ResourceKind<?> kind, Plan plan) {
    if (plan.coverage().unseen().stream()
        .map(one -> one.about().address())
        .anyMatch(one -> !one.isGuest() && ClusterCollections.find(one.kind()) == null)) {
      return wanted.ofKind(kind.object());
    }
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row != null) {
      return new RequestedObjects(row, wanted).open(plan);
    }
    boolean differs =
        plan.changes().stream()
            .anyMatch(one ->
                one.kind().equals(kind.object())
                    && !one.waits()
                    && one.action() != ChangeAction.REPORT);
    return differs ? wanted.ofKind(kind.object()) : RequestedFields.NONE;
  }

  /** Returns the questions that a person has to answer, excluding those that were declined. */
  List<Question> questions() {
    return now().reviewed().undecided();
  }

  /** Returns a sentence for each declined change. */
  List<String> declined() {
    return now().reviewed().declined().stream().map(one -> declined(one, settings)).toList();
  }

  static String declined(Answer decline, Workspace settings) {
    return "declined by %s, %s: %s. To take that back: %s"
        .formatted(
            decline.by(),
            new DateText(ZoneId.systemDefault(), decline.at(), false).moment(decline.at()),
            decline.question().question(),
            settings.command("approve --withdraw " + decline.question().id()));
  }

  /** Returns a sentence for each guest whose new values wait for a person to restart it. */
  static List<String> restarts(PlanningResult planned, Workspace settings) {
    List<String> lines = new ArrayList<>();
    for (Change change : planned.plan().changes()) {
      Integer vmid = change.vmid();
      if (vmid != null && change.action() == ChangeAction.PENDING && change.waits()) {
        lines.add(
            change.subject()
                + " waits for a restart: "
                + settings.command(PendingRestart.command(vmid, planned.inventory())));
      }
    }
    return lines;
  }

  /**
   * @param approve the command that answers the questions; null if there are none
   */
  SyncStatus status(AgentState.Remaining remaining, @Nullable String approve, Instant at) {
    List<String> failed = outcome.failures();
    List<String> held = held();
    List<String> declined = declined();
    List<String> kept = Stream.concat(held.stream(), declined.stream()).toList();
    if (!failed.isEmpty()) {
      return status(
          SyncStatus.State.FAILED,
          "is partly applied: "
              + CountedNouns.of(failed.size(), "step")
              + " failed. The rest will be retried.",
          Stream.of(failed, kept, outcome.leftOut()).flatMap(List::stream).toList(),
          at);
    }
    if (approve != null) {
      List<String> asked = questions().stream().map(Question::question).toList();
      return status(
          SyncStatus.State.NEEDS_APPROVAL,
          StatusSentence.of("needs approval for " + CountedNouns.of(asked.size(), "change"))
              .typed(": " + approve)
              .and("." + (blocked().isEmpty() ? rest(held) : " Other changes are blocked.")),
          Stream.of(asked, waitingToo(), kept, blocked(), outcome.leftOut(), manualChanges())
              .flatMap(List::stream)
              .toList(),
          at);
    }
    int open = remaining.guests().size() + remaining.resources().size();
    if (!kept.isEmpty() && kept.size() >= open) {
      return status(
          held.isEmpty() ? SyncStatus.State.DECLINED : SyncStatus.State.WAITS,
          "is applied" + exceptFor(held) + ".",
          kept,
          at);
    }
    long late = windowRestarts();
    if (late > 0 && late == open) {
      return status(
          SyncStatus.State.SCHEDULED,
          "is applied; "
              + CountedNouns.of(late, "guest restarts", "guests restart")
              + " in the maintenance window.",
          List.of(),
          at);
    }
    if (!remaining.isEmpty()) {
      return status(
          SyncStatus.State.WAITS,
          "is applied except for "
              + CountedNouns.of(open - kept.size(), "object")
              + ", which will be retried automatically"
              + (held.isEmpty()
                  ? "."
                  : ", and " + CountedNouns.of(held.size(), "held guest") + "."),
          Stream.concat(obstacles().stream(), declined.stream()).toList(),
          at);
    }
    return status(
        SyncStatus.State.APPLIED,
        (again ? "is applied again after a manual change: " : "is applied: ")
            + done()
            + "."
            + unmoved(),
        Stream.of(
                restarts(now(), settings),
                outcome.unverified(),
                outcome.inside().sentences(),
                manualChanges())
            .flatMap(List::stream)
            .toList(),
        at);
  }

  /** Names the manual changes that stay on the objects which the commit touches. */
  private List<String> manualChanges() {
    return now().plan().changes().stream()
        .flatMap(change ->
            change.notesWith(MarkedNote.Mark.MANUAL_CHANGE).stream()
                .map(note -> change.subject() + ": " + note.text()))
        .toList();
  }

  /**
   * Names the commit's guests that stay where they are, although their entries name another node.
   */
  private String unmoved() {
    RequestedFields asked =
        outcome.prepared().request() instanceof Request.Reconcile apply
            ? apply.requested()
            : RequestedFields.NONE;
    List<String> guests = new ArrayList<>();
    for (int vmid : asked.guests()) {
      DesiredGuest entry = now().desired().guest(vmid);
      ObservedGuest seen = now().inventory().guest(vmid);
      if (entry != null
          && seen != null
          && !entry.pinned()
          && entry.node() != null
          && !entry.node().equals(seen.node())) {
        guests.add(seen.subject());
      }
    }
    return guests.isEmpty()
        ? ""
        : " Not moved, because node only places new guests unless node_policy is pin: "
            + NameList.some(guests, MOST_DETAILS)
            + ".";
  }

  /** A guest's changes are made together, so its live changes wait for the approval too. */
  private List<String> waitingToo() {
    List<String> lines = new ArrayList<>();
    Set<Integer> asked =
        questions().stream()
            .filter(one -> !one.isAboutWholePlan())
            .flatMap(one -> one.guests().stream())
            .collect(Collectors.toSet());
    for (Change change : now().plan().changes()) {
      List<String> live =
          change.fields().stream()
              .filter(field -> field.effect() == ChangeEffect.LIVE)
              .map(FieldChange::path)
              .toList();
      if (asked.contains(change.vmid())
          && !live.isEmpty()
          && live.size() < change.compared().size()) {
        lines.add(change.subject() + " also waits with: " + String.join(", ", live));
      }
    }
    return lines;
  }

  /** Describes the changes that needed no approval; empty if there was no run. */
  private String rest(List<String> held) {
    RunResult run = outcome.run();
    if (run == null) {
      return "";
    }
    if (!outcome.leftOut().isEmpty()) {
      return " Other changes were left out, and will be retried.";
    }
    return run.interrupted() && !run.succeeded()
        ? " The run was stopped; the rest will be retried."
        : " The rest is applied" + exceptFor(held) + ".";
  }

  private SyncStatus status(SyncStatus.State state, String rest, List<String> details, Instant at) {
    return status(state, StatusSentence.of(rest), details, at);
  }

  private SyncStatus status(
      SyncStatus.State state, StatusSentence rest, List<String> details, Instant at) {
    List<String> shown = details.stream().limit(MOST_DETAILS).toList();
    String commit = "Commit " + this.commit.title() + " ";
    return SyncStatus.of(
        state, new StatusSentence(commit + rest.sentence(), commit + rest.plain()), shown, at);
  }

  private String done() {
    RunResult run = outcome.run();
    List<ChangeSummary> changes =
        Stream.concat(
                earlier.stream(), run == null ? Stream.empty() : outcome.plan().changes().stream())
            .filter(change ->
                change.action() != ChangeAction.REPORT && change.action() != ChangeAction.PENDING)
            .map(Change::summary)
            .toList();
    return run == null && earlier.isEmpty()
        ? "no changes were needed"
        : changes.isEmpty() ? "its pending changes are in effect" : PastChanges.of(changes);
  }

  /**
   * Returns a sentence for each held guest, such as a guest that stopped working after it was
   * changed.
   */
  private List<String> held() {
    return blockedBy(rail -> rail == Rail.HOLD || rail == Rail.DECISION);
  }

  /** Returns what blocks changes, other than a person's decision or the maintenance window. */
  private List<String> blocked() {
    return blockedBy(rail -> !Set.of(Rail.HOLD, Rail.DECISION, Rail.WINDOW).contains(rail));
  }

  private List<String> blockedBy(Predicate<Rail> wanted) {
    return now().reviewed().verdicts().stream()
        .filter(one -> one.isBlocked() && wanted.test(one.rail()))
        .map(Verdict::message)
        .distinct()
        .toList();
  }

  private String exceptFor(List<String> held) {
    List<String> parts = new ArrayList<>();
    if (!held.isEmpty()) {
      parts.add(CountedNouns.of(held.size(), "held guest"));
    }
    if (windowRestarts() > 0) {
      parts.add(CountedNouns.of(windowRestarts(), "restart") + " in the maintenance window");
    }
    if (!declined().isEmpty()) {
      parts.add(CountedNouns.of(declined().size(), "declined change"));
    }
    return parts.isEmpty() ? "" : " except for " + String.join(" and ", parts);
  }

  private List<String> obstacles() {
    var all = new ArrayList<>(outcome.leftOut());
    for (Verdict verdict : now().reviewed().verdicts()) {
      if (verdict.isBlocked()) {
        all.add((verdict.step() == null ? "" : verdict.step() + ": ") + verdict.message());
      }
    }
    now().plan().changes().stream()
        .filter(one -> one.action() == ChangeAction.GONE)
        .forEach(one -> all.add(one.subject() + " is gone: " + String.join("; ", one.notes())));
    now().plan().coverage().unseen().forEach(one -> all.add(one.subject() + ": " + one.reason()));
    return all;
  }

  private long windowRestarts() {
    return now().plan().changes().stream()
        .filter(one ->
            one.vmid() != null
                && one.action() == ChangeAction.PENDING
                && waitsForWindow(one, one.vmid()))
        .count();
  }
}
