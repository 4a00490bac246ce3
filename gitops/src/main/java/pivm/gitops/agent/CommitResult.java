package pivm.gitops.agent;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.report.PastChanges;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.gitops.git.Commit;

/**
 * The result of applying a commit, or of applying the changes that were left over from an earlier
 * attempt.
 *
 * @param declines the changes that people have declined
 */
record CommitResult(
    Commit commit, boolean again, ApplyOutcome outcome, PlanningResult now, List<Answer> declines) {
  private static final int MOST_DETAILS = 20;

  /**
   * @param again true if the commit had already been fully applied and this run reverted manual
   *     changes
   */
  static CommitResult of(
      Commit commit, boolean again, ApplyOutcome outcome, List<Answer> declines) {
    PlanningResult left = outcome.left();
    return new CommitResult(
        commit, again, outcome, left == null ? outcome.proposal().planned() : left, declines);
  }

  /** Returns the changes that are still unapplied and will be retried. */
  AgentState.Remaining left(CommitDifference wanted) {
    SortedSet<Integer> guests = new TreeSet<>();
    SortedSet<String> resources = new TreeSet<>();
    now.plan().steps().stream().filter(Step::onGuest).forEach(step -> guests.add(step.vmid()));
    for (Obstacle obstacle : now.plan().obstacles()) {
      if (obstacle.vmid() != null) {
        guests.add(obstacle.vmid());
      } else {
        ClusterCollections.ALL.stream()
            .filter(row -> row.contains(obstacle.about().address()))
            .forEach(row -> resources.add(row.word()));
      }
    }
    for (Change change : now.plan().changes()) {
      if (change.action() == ChangeAction.GONE && change.vmid() != null) {
        guests.add(change.vmid());
      } else if (change.vmid() == null
          && !change.waits()
          && change.action() != ChangeAction.REPORT) {
        resources.add(change.kind().word());
      }
    }
    // All other guests matched their entries, so any later change to them counts as drift, not as
    // part of the commit.
    for (UnreadPart unseen : now.plan().coverage().unseen()) {
      if (unseen.about().address().isGuest()) {
        guests.add(unseen.about().address().vmid());
      } else {
        wanted.resources().stream()
            .filter(resource -> !resource.equals(ResourceKinds.GUESTS))
            .forEach(resource -> resources.add(resource.word()));
      }
    }
    return new AgentState.Remaining(guests, resources);
  }

  /** Returns the questions that a person has to answer, excluding those that were declined. */
  List<Question> questions() {
    return now.reviewed().choices().stream().filter(one -> declined(one).isEmpty()).toList();
  }

  private Optional<Answer> declined(Question question) {
    return declines.stream().filter(one -> one.answers(question)).findFirst();
  }

  /** Returns a sentence for each declined change. */
  private List<String> declined() {
    return now.reviewed().choices().stream()
        .flatMap(one -> declined(one).stream())
        .map(one -> "declined by " + one.by() + ": " + one.question().question())
        .toList();
  }

  /**
   * @param approve the command that answers the questions; null if there are none
   */
  SyncStatus status(AgentState.Remaining remaining, @Nullable String approve, Instant at) {
    List<String> failed = failed();
    List<String> held = held();
    if (!failed.isEmpty()) {
      return status(
          SyncStatus.State.FAILED,
          "is partly applied: "
              + CountedNouns.of(failed.size(), "step")
              + " failed. The rest will be retried.",
          Stream.concat(failed.stream(), held.stream()).toList(),
          at);
    }
    if (approve != null) {
      List<String> asked = questions().stream().map(Question::question).toList();
      return status(
          SyncStatus.State.NEEDS_APPROVAL,
          StatusSentence.of("needs approval for " + CountedNouns.of(asked.size(), "change"))
              .typed(": " + approve)
              .and("." + rest(held)),
          Stream.concat(asked.stream(), held.stream()).toList(),
          at);
    }
    if (!held.isEmpty()
        && held.size() == remaining.guests().size()
        && remaining.resources().isEmpty()) {
      return status(SyncStatus.State.WAITS, "is applied" + exceptFor(held) + ".", held, at);
    }
    List<String> declined = declined();
    if (!declined.isEmpty() && declined.size() == remaining.guests().size()) {
      return status(
          SyncStatus.State.WAITS,
          "is applied except for "
              + CountedNouns.of(declined.size(), "declined change")
              + ". Declined changes aren't retried until a new commit arrives or someone approves them.",
          declined,
          at);
    }
    if (!remaining.isEmpty()) {
      return status(
          SyncStatus.State.WAITS,
          "is applied except for "
              + CountedNouns.of(remaining.guests().size() + remaining.resources().size(), "object")
              + ", which will be retried automatically.",
          obstacles(),
          at);
    }
    return status(
        SyncStatus.State.APPLIED,
        (again ? "is applied again after a manual change: " : "is applied: ") + done() + ".",
        List.of(),
        at);
  }

  /** Describes the changes that needed no approval; empty if there was no run. */
  private String rest(List<String> held) {
    RunResult run = outcome.run();
    if (run == null) {
      return "";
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
        outcome.proposal().planned().plan().changes().stream()
            .filter(change ->
                change.action() != ChangeAction.REPORT && change.action() != ChangeAction.PENDING)
            .map(Change::summary)
            .toList();
    return run == null || changes.isEmpty() ? "no changes were needed" : PastChanges.of(changes);
  }

  private List<String> failed() {
    RunResult run = outcome.run();
    return run == null
        ? List.of()
        : run.steps().stream()
            .filter(StepResult::counts)
            .map(step -> step.step() + ": " + step.message())
            .toList();
  }

  /**
   * Returns a sentence for each held guest, such as a guest that stopped working after it was
   * changed.
   */
  private List<String> held() {
    return now.reviewed().verdicts().stream()
        .filter(Verdict::isBlocked)
        .filter(verdict -> verdict.rail() == Rail.HOLD || verdict.rail() == Rail.DECISION)
        .map(Verdict::message)
        .distinct()
        .toList();
  }

  private static String exceptFor(List<String> held) {
    return held.isEmpty() ? "" : " except for " + CountedNouns.of(held.size(), "held guest");
  }

  private List<String> obstacles() {
    var all = new ArrayList<String>();
    for (Verdict verdict : now.reviewed().verdicts()) {
      if (verdict.stopsRun() || verdict.isBlocked()) {
        all.add((verdict.step() == null ? "" : verdict.step() + ": ") + verdict.message());
      }
    }
    now.plan().coverage().unseen().forEach(one -> all.add(one.subject() + ": " + one.reason()));
    return all;
  }
}
