package pivm.gitops.agent;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.RecordQuery;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.books.TakenApprovals;
import pivm.engine.rails.Answer;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.gitops.git.Commit;
import pivm.proxmox.json.Json;

/**
 * The agent's state between its checks.
 *
 * @param applied the commit whose manifests are in force; null before the first
 * @param accepted a commit that a person has accepted, although it isn't a descendant of the
 *     applied one
 * @param seen the newest commit at the last check
 * @param left the part of the applied commit that is still to be done
 * @param tries the number of attempts to apply that part
 * @param tried the time of the last attempt
 * @param compared the time at which the cluster was last compared with the applied commit
 * @param outcome the outcome of the applied commit
 * @param status the outcome, unless something prevents the newest commit from being applied
 * @param reached the commits that were applied completely, the newest last
 */
public record AgentState(
    @Nullable String applied,
    @Nullable String accepted,
    @Nullable String seen,
    Remaining left,
    int tries,
    Instant tried,
    Instant compared,
    SyncStatus outcome,
    SyncStatus status,
    List<AppliedCommit> reached) {
  private static final String DOCUMENT = "gitops";

  private static final int MOST_MINUTES = 15;
  private static final int MOST_REACHED = 50;
  private static final SyncStatus NONE =
      SyncStatus.of(SyncStatus.State.WAITS, "No commit has been applied yet.", Instant.EPOCH);
  private static final AgentState NEW =
      new AgentState(
          null,
          null,
          null,
          Remaining.NOTHING,
          0,
          Instant.EPOCH,
          Instant.EPOCH,
          NONE,
          NONE,
          List.of());

  /** Each web page asks several times for a state that rarely changes. */
  private static volatile Decoded lastDecoded = new Decoded(Json.Null.NULL, NEW);

  private record Decoded(Json stored, AgentState state) {}

  /**
   * The differences that remain between the cluster and a commit.
   *
   * @param resources the names of the resource kinds that still differ, excluding guests
   * @param fields the fields of these that commits ask for; null if there are none
   * @param questions null if there are none
   */
  public record Remaining(
      SortedSet<Integer> guests,
      SortedSet<String> resources,
      @Nullable RequestedFields fields,
      @Nullable Questions questions) {
    static final Remaining NOTHING = new Remaining(new TreeSet<>(), new TreeSet<>(), null, null);

    public Remaining {
      guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
      resources = Collections.unmodifiableSortedSet(new TreeSet<>(resources));
    }

    static Remaining of(RequestedFields fields, @Nullable Questions questions) {
      var kinds = new TreeSet<>(fields.kinds().keySet());
      kinds.remove(ObjectKind.GUESTS.word());
      return fields.isEmpty() ? NOTHING : new Remaining(fields.guests(), kinds, fields, questions);
    }

    private RequestedFields requested() {
      return Objects.requireNonNullElse(fields, RequestedFields.NONE);
    }

    public boolean isEmpty() {
      return guests.isEmpty() && resources.isEmpty();
    }
  }

  /**
   * The questions about the remaining changes, as the agent last saw them.
   *
   * @param open those that nobody has answered
   * @param declined the ids of the declined ones
   */
  public record Questions(List<String> open, List<String> declined) {}

  /**
   * A commit that was applied completely.
   *
   * @param since the time of the last change that the commit made
   */
  public record AppliedCommit(String commit, Instant since) {}

  public AgentState {
    reached = List.copyOf(reached);
  }

  public static RecordQuery<AgentState> stored() {
    return (store, _) -> of(store);
  }

  /** Reads the state of a cluster. */
  public static AgentState of(Store store) {
    return of(store.read(DOCUMENT));
  }

  private static AgentState of(Json stored) {
    Decoded last = lastDecoded;
    if (!last.stored.equals(stored)) {
      last =
          new Decoded(
              stored, stored.isNull() ? NEW : RecordCodec.COMMON.read(NEW, stored.asObject()));
      lastDecoded = last;
    }
    return last.state;
  }

  void keep(Store store) {
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(this));
  }

  /**
   * Stores the result of a check, preserving anything that a person set while the check was
   * running.
   *
   * @param before the state at the start of the check
   */
  void keep(Store store, AgentState before) {
    store.change(
        DOCUMENT,
        stored -> {
          String now = of(stored).accepted;
          return RecordCodec.COMMON.write(
              now == null || now.equals(before.accepted) ? this : accepting(now));
        });
  }

  /** Deletes the state when the cluster switches to another repository. */
  public static void forget(Store store) {
    store.change(DOCUMENT, _ -> Json.Null.NULL);
  }

  /** Starts afresh, from the commit whose plan a person has confirmed. */
  public static void begin(Store store, RequestedFields.CommitPart confirmed) {
    NEW.confirming(confirmed).keep(store);
  }

  private AgentState confirming(RequestedFields.CommitPart first) {
    var open =
        new Remaining(new TreeSet<>(), new TreeSet<>(), first.fields().from(List.of(first)), null);
    return new AgentState(
        applied, accepted, seen, open, tries, tried, compared, outcome, status, reached);
  }

  /** Returns the commit that later ones are compared with until one is applied; otherwise null. */
  @Nullable String confirmed() {
    RequestedFields open = left.fields();
    return applied != null || open == null || open.commits().isEmpty()
        ? null
        : open.commits().getFirst().commit();
  }

  /** Returns the fields that the applied or the {@link #confirmed} commit has yet to set. */
  RequestedFields waiting() {
    return left.requested();
  }

  /** Accepts a commit that the agent would not apply automatically. */
  public static void accept(Store store, String commit) {
    store.change(DOCUMENT, stored -> RecordCodec.COMMON.write(of(stored).accepting(commit)));
  }

  private AgentState accepting(String commit) {
    return new AgentState(
        applied, commit, seen, left, 0, Instant.EPOCH, compared, outcome, status, reached);
  }

  /** Returns the fields that are still to be set, with the commits that ask for them. */
  public RequestedFields requested() {
    return confirmed() == null ? left.requested() : RequestedFields.NONE;
  }

  /** True if a question was declined, or a decline was withdrawn, since the last attempt. */
  boolean isAnswered(List<Answer> declines) {
    Questions known = left.questions();
    return known != null
        && (!newDeclines(known, declines).isEmpty()
            || !declines.stream()
                .map(one -> one.question().id())
                .toList()
                .containsAll(known.declined()));
  }

  private List<Answer> newDeclines(Questions known, List<Answer> declines) {
    return declines.stream()
        .filter(one -> one.at().isAfter(tried) && known.open().contains(one.question().question()))
        .toList();
  }

  /** Returns the status to show. It doesn't ask for the approvals that a run has already taken. */
  public SyncStatus shown(Store store) {
    Questions known = left.questions();
    if (known == null || applied == null || status.state() != SyncStatus.State.NEEDS_APPROVAL) {
      return status;
    }
    List<Answer> taken =
        new TakenApprovals(store)
            .all().stream()
                .filter(one -> status.details().contains(one.question().question()))
                .toList();
    return taken.isEmpty() || taken.size() < known.open().size()
        ? status
        : SyncStatus.of(
            SyncStatus.State.WAITS,
            "Commit " + Commit.shortId(applied) + " is approved, and its run hasn't ended yet.",
            taken.getLast().at());
  }

  /** Returns the status, including what users have declined since the agent's last check. */
  public SyncStatus status(Store store, Workspace settings) {
    List<Answer> declines = new AnswerStore(store).declines();
    Questions known = left.questions();
    List<Answer> fresh = known == null ? List.of() : newDeclines(known, declines);
    if (known == null
        || fresh.isEmpty()
        || applied == null
        || status.state() != SyncStatus.State.NEEDS_APPROVAL) {
      return shown(store);
    }
    List<String> details = new ArrayList<>(status.details());
    for (Answer decline : fresh) {
      details.remove(decline.question().question());
      details.add(CommitResult.declined(decline, settings));
    }
    return fresh.size() < known.open().size()
        ? new SyncStatus(status.state(), status.sentence(), status.plain(), details, status.since())
        : SyncStatus.of(
            SyncStatus.State.DECLINED,
            StatusSentence.of(
                "Commit "
                    + Commit.shortId(applied)
                    + " is applied except for "
                    + CountedNouns.of(fresh.size() + known.declined().size(), "declined change")
                    + "."),
            details,
            fresh.getLast().at());
  }

  /** Returns true if it is time for another attempt. The delay doubles after each attempt. */
  boolean due(Instant now) {
    Duration pause = Duration.ofMinutes(Math.min(MOST_MINUTES, 1L << Math.min(tries, 10)));
    // A clock that was set back must not prolong the wait.
    return tries == 0 || tried.isAfter(now) || !tried.plus(pause).isAfter(now);
  }

  /**
   * Returns a copy whose status explains why the repository can't be checked or the newest commit
   * can't be applied.
   */
  AgentState with(SyncStatus other) {
    return new AgentState(
        applied,
        accepted,
        seen,
        left,
        tries,
        tried,
        compared,
        outcome,
        other.after(status),
        reached);
  }

  /** This variant keeps any manual changes that the status already reports. */
  AgentState besides(SyncStatus other) {
    return with(
        outcome.state() == SyncStatus.State.DIFFERS ? other.and(outcome.sentence()) : other);
  }

  /** Returns a copy of this state in which all pending work is due immediately. */
  AgentState dueNow() {
    return new AgentState(
        applied, accepted, seen, left, 0, tried, Instant.EPOCH, outcome, status, reached);
  }

  /** The obstacle is gone. */
  AgentState plain() {
    return hasOtherDrift(status) ? this : with(outcome);
  }

  AgentState seeing(String head) {
    boolean same = head.equals(seen);
    return new AgentState(
        applied, accepted, head, left, same ? tries : 0, tried, compared, outcome, status, reached);
  }

  /** Returns the state after an attempt to apply a commit failed to start. */
  AgentState again(Instant now) {
    return new AgentState(
        applied, accepted, seen, left, tries + 1, now, compared, outcome, status, reached);
  }

  /**
   * Returns the state after a commit was applied, at least in part. Applying a commit doesn't check
   * the rest of the cluster, so if drift was reported earlier, a full comparison is scheduled to
   * run soon.
   */
  AgentState applied(String commit, Remaining rest, SyncStatus result, Instant now) {
    int more = rest.isEmpty() ? 0 : commit.equals(applied) ? tries + 1 : 1;
    return new AgentState(
        commit,
        null,
        seen,
        rest,
        more,
        now,
        outcome.state() == SyncStatus.State.DIFFERS || hasOtherDrift(status)
            ? Instant.EPOCH
            : compared,
        result,
        result.after(status),
        isFullyApplied(rest, result) ? reaching(commit, now) : reached);
  }

  /**
   * Returns the state after a commit that changes nothing on this cluster. Such a commit doesn't
   * restart the waiting periods between rollout rings.
   */
  AgentState untouched(String commit, SyncStatus result, Instant now) {
    AgentState after = applied(commit, Remaining.NOTHING, result, now);
    Instant since = reached.isEmpty() ? now : reached.getLast().since();
    return new AgentState(
        after.applied,
        after.accepted,
        after.seen,
        after.left,
        after.tries,
        after.tried,
        after.compared,
        after.outcome,
        after.status,
        reaching(commit, since));
  }

  private List<AppliedCommit> reaching(String commit, Instant since) {
    var all = new ArrayList<>(reached);
    all.removeIf(one -> one.commit().equals(commit));
    all.add(new AppliedCommit(commit, since));
    return all.subList(Math.max(0, all.size() - MOST_REACHED), all.size());
  }

  private static boolean isFullyApplied(Remaining rest, SyncStatus result) {
    return rest.isEmpty()
        && (result.state() == SyncStatus.State.APPLIED
            || result.state() == SyncStatus.State.DIFFERS);
  }

  /**
   * Returns the guests whose changes from the applied commit are waiting for the next maintenance
   * window.
   */
  public SortedSet<Integer> scheduled() {
    return outcome.state() == SyncStatus.State.SCHEDULED
        ? left.guests()
        : Remaining.NOTHING.guests();
  }

  /** Returns the newest commit that was carried out, possibly in part; null if there is none. */
  public @Nullable String carriedOut() {
    boolean only = outcome.state() == SyncStatus.State.SCHEDULED;
    return !only ? applied : reached.isEmpty() ? null : reached.getLast().commit();
  }

  /** True if the last attempt reached the cluster, and found that the same changes have to wait. */
  boolean stillWaits(AgentState before) {
    return left.equals(before.left)
        && status.sentence().equals(outcome.sentence())
        && outcome.state() != SyncStatus.State.FAILED;
  }

  /** Returns true if no part of the applied commit remains to be done. */
  boolean isFullyApplied() {
    return applied != null && isFullyApplied(left, outcome);
  }

  /** Returns a copy with a new time for the last comparison. */
  AgentState comparedAt(Instant now) {
    return new AgentState(
        applied, accepted, seen, left, tries, tried, now, outcome, status, reached);
  }

  /**
   * The state after the cluster was compared with the applied commit. The status reports any
   * differences first, and also mentions the unapplied part of the commit.
   */
  AgentState compared(SyncStatus result, Instant now) {
    if (hasOtherDrift(result)) {
      SyncStatus both = result.and(outcome.sentence());
      for (String detail :
          outcome.state() == SyncStatus.State.DECLINED ? outcome.details() : List.<String>of()) {
        both = both.and(detail);
      }
      both = both.after(status);
      return new AgentState(
          applied, accepted, seen, left, tries, tried, now, outcome, both, reached);
    }
    SyncStatus same = result.after(outcome);
    return new AgentState(applied, accepted, seen, left, tries, tried, now, same, same, reached);
  }

  /**
   * Returns true if the cluster has differences that the unapplied part of the commit doesn't
   * explain.
   */
  private boolean hasOtherDrift(SyncStatus result) {
    return !left.isEmpty()
        && result.state() == SyncStatus.State.DIFFERS
        && outcome.state() != SyncStatus.State.DIFFERS;
  }

  /** Asks for {@link #shown(Store)}. */
  public RecordQuery<SyncStatus> shown() {
    return (store, _) -> shown(store);
  }

  /** Asks for {@link #status(Store, Workspace)}. */
  public RecordQuery<SyncStatus> status(Workspace settings) {
    return (store, _) -> status(store, settings);
  }
}
