package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.books.TakenApprovals;
import pivm.engine.plan.edit.UnplannedEdits;
import pivm.engine.plan.record.OpenRequests;
import pivm.engine.report.DateText;
import pivm.engine.run.history.History;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.store.Store;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;
import pivm.proxmox.TimeSource;

/**
 * Applies a repository to a cluster: checks the newest commit, applies what changed since the
 * previous commit, and retries any changes that had to wait.
 */
public final class GitAgent {
  private static final Duration RETENTION = Duration.ofDays(8);
  private static final int MOST_COMMITS = 100;
  private static final Duration BETWEEN_ROUNDS = Duration.ofMinutes(5);

  private final Workspace settings;
  private final RepositorySettings repository;
  private final Store store;
  private final TimeSource time;
  private final CommitRun runs;
  private final ClusterRings rings;
  private final DriftWatch drift;
  private final CommitSchedules schedules;
  private boolean unread;
  private Instant lastRound = Instant.EPOCH;

  /** A commit that is known to have no scheduled snapshots. */
  private @Nullable String unscheduled;

  /** The newest commit when the current check began; null if it couldn't be fetched. */
  private @Nullable String fetched;

  /** Ends a run that has waited for its turn, and whose reason no longer holds. */
  private static final class Outdated extends RuntimeException {}

  /**
   * @param settings the settings with the repository, cluster and rails, stored outside the
   *     repository
   * @param store the cluster's store
   * @param version PIVM's version, for the record
   * @param events receives the events of runs
   * @param atOnce true if a person asked not to wait for the maintenance window
   */
  public GitAgent(
      Workspace settings,
      Store store,
      String version,
      TimeSource time,
      RunEventListener events,
      boolean atOnce) {
    TokenOnly.check(settings);
    this.settings = settings;
    this.repository = RepositorySettings.of(settings);
    this.store = store;
    this.time = time;
    this.rings = ClusterRings.of(settings, version);
    this.runs =
        new CommitRun(
            settings,
            store,
            version,
            time,
            events,
            atOnce,
            commit -> waited -> beforeRun(commit, waited));
    this.drift = new DriftWatch(runs, store);
    this.schedules = new CommitSchedules(settings);
  }

  /**
   * Checks the repository once, and applies whatever is due.
   *
   * @param asked true if a person requested the check, in which case waiting times are skipped
   */
  public SyncStatus check(ShutdownSignal shutdown, boolean asked) throws InterruptedException {
    AgentState before = AgentState.of(store);
    AgentState after;
    try {
      after = after(asked ? before.dueNow() : before, shutdown);
    } catch (Outdated startOver) {
      return check(shutdown, asked);
    }
    if (!shutdown.isResponsible()) {
      // The cluster's next manager may be further already, and treats this check like one that was
      // killed.
      return after.status();
    }
    after = withNotes(after, before.status());
    if (!after.equals(before)) {
      after.keep(store, before);
    }
    var scheduled = new ScheduledPlans(store);
    if (!scheduled.due(time.now()).isEmpty() || !scheduled.running().isEmpty()) {
      runs.startDue(shutdown);
    }
    keepSnapshots(after.applied(), shutdown, asked);
    return after.status();
  }

  private void keepSnapshots(@Nullable String applied, ShutdownSignal shutdown, boolean asked)
      throws InterruptedException {
    Instant now = time.now();
    if (applied != null
        && !applied.equals(unscheduled)
        && !shutdown.asked()
        && (asked || Duration.between(lastRound, now).abs().compareTo(BETWEEN_ROUNDS) >= 0)) {
      lastRound = now;
      unscheduled = runs.keepSnapshots(shutdown) ? null : applied;
    }
  }

  /**
   * Returns true if the repository could not be read at the last check; in that case, the git
   * server is contacted less often.
   */
  boolean isUnread() {
    return unread;
  }

  /** A status about a newer commit, or about the repository, gets none. */
  private AgentState withNotes(AgentState state, SyncStatus earlier) throws InterruptedException {
    String applied = state.applied();
    CommitSchedules.Left timers = schedules.moveTimers(applied);
    List<String> notes = new ArrayList<>(timers.notes());
    notes.addAll(new CommitNotes(store).of(applied));
    if (applied == null
        || notes.isEmpty()
        || !state.status().sentence().equals(state.outcome().sentence())) {
      return state;
    }
    SyncStatus status =
        !timers.failed() || state.status().state() != SyncStatus.State.APPLIED
            ? state.status()
            : status(
                    SyncStatus.State.WAITS,
                    "Commit "
                        + Commit.shortId(applied)
                        + " is applied except for a schedule, which waits for root. As root: pivm setup")
                .and(state.status().details());
    return state.with(status.and(notes.stream().distinct().toList()).after(earlier));
  }

  private AgentState after(AgentState before, ShutdownSignal shutdown) throws InterruptedException {
    unread = false;
    fetched = null;
    try {
      RepositoryMirror mirror = repository.mirror();
      var checks = new CommitChecks(repository, mirror, settings);
      Commit head;
      try {
        head = mirror.fetch(repository.branch());
        fetched = head.id();
      } catch (GitException away) {
        unread = true;
        boolean gone = away.kind() == GitException.Kind.UNREACHABLE;
        SyncStatus failure =
            status(
                gone ? SyncStatus.State.UNREACHABLE : SyncStatus.State.FAILED,
                "The repository " + reason(away));
        return suspended() == null
            ? rest(before, checks, shutdown).with(failure)
            : before.with(failure);
      }
      AgentState state = before.seeing(head.id());
      GitSource.Pause pause = suspended();
      return pause == null
          ? through(head, state, checks, shutdown)
          : state.with(suspended(pause, head, state, mirror));
    } catch (GitException broken) {
      return before.with(status(SyncStatus.State.FAILED, "The repository " + reason(broken)));
    }
  }

  private void beforeRun(Commit commit, boolean waited) throws InterruptedException {
    if (waited && (suspended() != null || !runs.mayRun() || hasNewCommits())) {
      throw new Outdated();
    }
    String applied = AgentState.of(store).applied();
    if (applied != null && !applied.equals(commit.id())) {
      new BegunCommits(store).add(applied, commit.id());
    }
  }

  private boolean hasNewCommits() throws InterruptedException {
    try {
      return !repository.mirror().fetch(repository.branch()).id().equals(fetched);
    } catch (GitException away) {
      // The last known commit counts while the repository can't be read.
      return false;
    }
  }

  private String reason(GitException refused) {
    String name = repository.address().name();
    return switch (refused.kind()) {
      case UNREACHABLE -> name + " can't be reached: " + refused.reason() + ". Trying again.";
      case REFUSED -> name + " can't be read: " + refused.reason() + ". Trying again.";
      case MISSING, UNUSABLE, FAILED -> name + " can't be used: " + refused.reason() + ".";
    };
  }

  private GitSource.@Nullable Pause suspended() {
    GitSource source = GitSource.of(store);
    return source == null ? null : source.pauseAt(time.now());
  }

  private SyncStatus suspended(
      GitSource.Pause pause, Commit head, AgentState state, RepositoryMirror mirror)
      throws GitException, InterruptedException {
    int waiting =
        state.applied() == null ? 0 : mirror.between(state.applied(), head, MOST_COMMITS).size();
    return status(
        SyncStatus.State.SUSPENDED,
        StatusSentence.of(
                "Suspended by "
                    + pause.by()
                    + (pause.isIndefinite()
                        ? ""
                        : " until "
                            + new DateText(ZoneId.systemDefault(), time.now(), false)
                                .moment(pause.until()))
                    + (waiting == 0
                        ? "."
                        : "; " + CountedNouns.of(waiting, "commit waits", "commits wait") + "."))
            .typed(" To resume: " + settings.command("gitops resume")));
  }

  /**
   * Handles the newest commit. If this cluster waits for other clusters, handles the newest commit
   * that has succeeded on those clusters instead.
   */
  private AgentState through(
      Commit head, AgentState state, CommitChecks checks, ShutdownSignal shutdown)
      throws GitException, InterruptedException {
    String accepted = state.accepted();
    if (rings.before().isEmpty() || head.id().equals(state.applied())) {
      return follow(head, state, checks, shutdown);
    }
    RepositoryMirror mirror = checks.mirror();
    if (accepted != null && !accepted.equals(state.applied()) && mirror.descends(head, accepted)) {
      return follow(mirror.known(accepted), state, checks, shutdown);
    }
    ClusterRings.Promotion promotion = rings.promotion(head, state.applied(), mirror, time.now());
    AgentState after =
        promotion.commit() == null
            ? rest(state, checks, shutdown)
            : follow(promotion.commit(), state, checks, shutdown);
    // A status that needs a person's attention takes priority over the message about waiting.
    boolean quiet = after.applied() == null || after.outcome().state() == SyncStatus.State.APPLIED;
    return promotion.waits().isEmpty() || !quiet
        ? after
        : after.with(
            status(
                SyncStatus.State.SCHEDULED,
                StatusSentence.of(
                        "Commit "
                            + head.title()
                            + " waits for "
                            + promotion.waits().replaceFirst("\\.$", "")
                            + ".")
                    .typed(
                        " To apply it now: "
                            + settings.command("gitops resume " + head.shortId()))));
  }

  private AgentState follow(
      Commit head, AgentState state, CommitChecks checks, ShutdownSignal shutdown)
      throws GitException, InterruptedException {
    if (head.id().equals(state.applied())) {
      return rest(state.plain(), checks, shutdown);
    }
    if (!state.due(time.now())) {
      return state;
    }
    try {
      String first = state.confirmed();
      String base = first == null ? state.applied() : first;
      // A cluster that waits for others may start with an older commit than the confirmed one.
      CommitTree next = checks.next(head, rings.before().isEmpty() ? base : state.applied(), state);
      DesiredState now = next.declared();
      CommitTree before = checks.find(base);
      DesiredState was = before == null ? null : before.declaredIfValid();
      refuseEmpty(next, now, was, state);
      if (before != null && (first == null || rings.before().isEmpty())) {
        checks.keepsPromises(before, next, state);
      }
      RequestedFields own =
          checks.touched(before, next, now, CommitWork.between(before, was, next, now));
      RequestedFields delta =
          state
              .waiting()
              .and(own)
              .and(checks.differences(new BegunCommits(store).since(state.applied()), next));
      AgentState held = runs.check(next, first == null ? was : null, now, state);
      if (held != null) {
        return held;
      }
      AgentState applied = runs.apply(next, delta, state, shutdown);
      if (head.id().equals(applied.applied())) {
        checks.keep(head);
        schedules.read(applied, checks);
        if (before != null && was != null) {
          List<String> notes =
              new ArrayList<>(
                  new UnplannedEdits(before.workspace(), was, next.workspace(), now)
                      .notes(state.requested()));
          notes.addAll(schedules.unused(before, next));
          notes.addAll(ignoredSettings(checks.mirror().touched(before.commit(), head)));
          new CommitNotes(store).keep(head.id(), notes);
          if (delta.isEmpty() && !notes.isEmpty()) {
            String sentence =
                "Commit " + head.title() + " is applied; it changes nothing in Proxmox.";
            applied =
                state.untouched(head.id(), status(SyncStatus.State.APPLIED, sentence), time.now());
          }
        }
        forgetReverted(own, state, applied);
      }
      checks.manifests().forget(List.of(head.id()), time.now().minus(RETENTION));
      // The differences still exist.
      return delta.isEmpty() ? rest(applied, checks, shutdown) : applied;
    } catch (CommitRefusal refusal) {
      return rest(state, checks, shutdown).besides(refusal.status(time.now()));
    } catch (IOException unwritable) {
      throw new UncheckedIOException(
          "the folder for checked-out manifests can't be used", unwritable);
    }
  }

  private List<String> ignoredSettings(List<String> touched) {
    String file = (repository.below().isEmpty() ? "" : repository.below() + "/") + "variables.json";
    return touched.contains(file)
        ? List.of(
            file
                + " has no effect here: the agent's settings are in PIVM's state folder, and the timers' in the installed manifest folder")
        : List.of();
  }

  /** An answer ends when a later commit takes back the change that was waiting for it. */
  private void forgetReverted(RequestedFields touched, AgentState before, AgentState after) {
    var settled = new TreeSet<>(before.left().guests());
    settled.retainAll(touched.guests());
    settled.removeAll(after.left().guests());
    new AnswerStore(store)
        .remove(one ->
            !one.question().guests().isEmpty() && settled.containsAll(one.question().guests()));
  }

  private void refuseEmpty(
      CommitTree next, DesiredState now, @Nullable DesiredState was, AgentState state)
      throws CommitRefusal {
    if (was != null
        && now.guests().isEmpty()
        && !was.guests().isEmpty()
        && !next.commit().id().equals(state.accepted())) {
      throw new CommitRefusal(
          StatusSentence.of(
                  "Commit "
                      + next.commit().title()
                      + " declares no guests at all, but "
                      + CountedNouns.of(was.guests().size(), "guest")
                      + " were declared before. Nothing was changed.")
              .typed(
                  " If that is intended: "
                      + settings.command("gitops resume " + next.commit().shortId())),
          List.of());
    }
  }

  /**
   * Continues work on the applied commit: applies the remaining changes if a retry is due or they
   * have been approved, and checks for manual changes.
   */
  private AgentState rest(AgentState state, CommitChecks checks, ShutdownSignal shutdown)
      throws GitException, InterruptedException {
    schedules.read(state, checks);
    var answers = new AnswerStore(store);
    boolean approved =
        answers.approvals().stream().anyMatch(one -> one.at().isAfter(state.tried()))
            || new TakenApprovals(store)
                .all().stream().anyMatch(one -> one.at().isAfter(state.tried()))
            || state.isAnswered(answers.declines());
    boolean again =
        !state.left().isEmpty()
            && (approved || worked(state) || runs.opened(state.tried()) || state.due(time.now()));
    if (!again && !drift.due(state, time.now()) && !new OpenRequests(store, time).owesChecks()) {
      return state;
    }
    CommitTree applied = checks.applied(state);
    if (applied == null) {
      return state;
    }
    if (new OpenRequests(store, time).owesChecks()) {
      runs.settle(applied, shutdown);
    }
    AgentState retried = again ? runs.apply(applied, state.requested(), state, shutdown) : state;
    if (again
        && (shutdown.asked() || !retried.stillWaits(state) || !drift.due(retried, time.now()))) {
      return retried;
    }
    try {
      return drift.check(applied, retried, shutdown);
    } catch (CommitRefusal unreadable) {
      // The commit was valid when it was applied, but a newer version of PIVM may find errors in
      // it.
      return retried.with(unreadable.status(time.now()));
    }
  }

  /**
   * Returns true if a person has applied something in the meantime, possibly the remaining part of
   * the commit.
   */
  private boolean worked(AgentState state) {
    for (Run last : new History(store).latestFirst()) {
      JournalRecord.RunStarted start = last.started();
      return last.ended() != null && start != null && start.at().isAfter(state.tried());
    }
    return false;
  }

  private SyncStatus status(SyncStatus.State state, String sentence) {
    return status(state, StatusSentence.of(sentence));
  }

  private SyncStatus status(SyncStatus.State state, StatusSentence sentence) {
    return SyncStatus.of(state, sentence, List.of(), time.now());
  }
}
