package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupFirst;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.rule.RamRail;

/**
 * A plan that the safety rails have reviewed. Only such a plan can be applied. It includes steps
 * that the rails inserted, such as snapshots, and determines which steps may run.
 */
public final class ReviewedPlan {
  private final ReviewRequest request;
  private final Plan plan;
  private final List<Verdict> verdicts;
  private final SortedSet<String> blockedSteps;
  private final List<Question> open;
  private final List<Question> answered;
  private final List<Question> single;
  private final SortedSet<String> unconfirmed;
  private final SortedMap<Integer, QuestionBinding> bindings;
  private final List<Consequence> consequences;
  private final List<Step> possible;
  private final boolean stopped;
  private final String grant;
  private final PersonalSteps personal;
  private final Set<String> measured;
  private final Map<Integer, Step> firstMeasured = new HashMap<>();

  ReviewedPlan(
      ReviewRequest request,
      Plan plan,
      List<Verdict> verdicts,
      Set<String> blockedSteps,
      List<Question> open,
      List<Question> answered,
      Collection<Question> single,
      Set<String> unconfirmed,
      SortedMap<Integer, QuestionBinding> bindings,
      List<Consequence> consequences,
      List<Step> possible,
      String grant,
      PersonalSteps personal) {
    this.possible = List.copyOf(possible);
    this.personal = personal;
    this.consequences = List.copyOf(consequences);
    this.grant = grant;
    this.request = request;
    this.plan = plan;

    this.blockedSteps = Collections.unmodifiableSortedSet(new TreeSet<>(blockedSteps));
    this.open = List.copyOf(open);
    this.answered = List.copyOf(answered);
    this.single = List.copyOf(single);
    this.unconfirmed = Collections.unmodifiableSortedSet(new TreeSet<>(unconfirmed));
    this.bindings = Collections.unmodifiableSortedMap(new TreeMap<>(bindings));
    this.stopped =
        verdicts.stream()
            .anyMatch(one -> one.step() == null && one.stopsRun() && one.rail() != Rail.PLAN);
    this.measured =
        verdicts.stream()
            .filter(RamRail::measuresFirst)
            .flatMap(one -> Stream.ofNullable(one.step()))
            .collect(Collectors.toSet());
    for (Step step : plan.steps()) {
      if (measured.contains(step.id())) {
        firstMeasured.putIfAbsent(step.vmid(), step);
      }
    }
    this.verdicts = withDeclines(verdicts);
  }

  /** Marks the steps whose questions were declined. They can still be approved. */
  private List<Verdict> withDeclines(List<Verdict> all) {
    List<Verdict> marked = new ArrayList<>(all);
    for (Question question :
        request.overrides().declines().isEmpty() ? List.<Question>of() : choices()) {
      Answer decline = decline(question);
      if (decline != null) {
        marked.replaceAll(one ->
            one.result() == Verdict.Result.CONFIRM
                    && one.step() != null
                    && question.steps().contains(one.step())
                ? one.declined(decline)
                : one);
      }
    }
    return List.copyOf(marked);
  }

  /** Returns the answer with which a user has declined a question; null if nobody has. */
  public @Nullable Answer decline(Question question) {
    return decline(request, question);
  }

  /** Several declines may cover a question together. One with a further change is open again. */
  static @Nullable Answer decline(ReviewRequest request, Question question) {
    var marks = new HashSet<String>();
    for (Answer one : request.overrides().declines()) {
      if (one.isDecline() && one.refuses(question)) {
        marks.addAll(one.question().changes());
        if (one.answers(question) || question.isWithin(marks)) {
          return one;
        }
      }
    }
    return null;
  }

  /** True if there are questions, but only because users have refused their changes before. */
  public boolean asksOnlyRefused() {
    return !openConfirmations().isEmpty()
        && openConfirmations().stream().allMatch(Question::isOnlyRefused);
  }

  /** Returns a question for each object that the steps change, whether or not a rail asks one. */
  public List<Question> questionsAbout(Collection<String> steps) {
    var questions = new PlanQuestions(request, plan, new ArrayList<>(), Set.of(), personal);
    List<Question> known =
        Stream.concat(open.stream(), answered.stream())
            .filter(one -> !one.isAboutWholePlan())
            .toList();
    return questions.units(plan.steps()).stream()
        .filter(unit -> unit.stream().map(Step::id).anyMatch(steps::contains))
        .map(unit ->
            known.stream()
                .filter(one -> unit.stream().anyMatch(step -> one.steps().contains(step.id())))
                .findFirst()
                .orElseGet(() -> questions.change(unit)))
        .distinct()
        .toList();
  }

  /** Returns the backups that come with the approval of open questions, by VMID. */
  public Map<Integer, BackupFirst.Offer> backupsOnApproval() {
    var offers = new TreeMap<Integer, BackupFirst.Offer>();
    for (Question question : open) {
      QuestionBinding binding = question.binding();
      BackupFirst.Offer offer = BackupFirst.offer(question, request);
      if (binding != null && offer != null) {
        offers.put(binding.vmid(), offer);
      }
    }
    return offers;
  }

  /** Returns the {@link Question#changes} of the steps that can run now. */
  public Set<String> runnableChanges() {
    return new ChangeMarks(request).of(runnable());
  }

  /** Returns the {@link Question#changes} of the whole plan. */
  public Set<String> changes() {
    return new ChangeMarks(request).all();
  }

  /** Returns the {@link #choices} that nobody has declined. */
  public List<Question> undecided() {
    return choices().stream().filter(one -> decline(one) == null).toList();
  }

  /** Returns the answers with which users have declined {@link #choices}. */
  public List<Answer> declined() {
    return choices().stream().map(this::decline).filter(Objects::nonNull).toList();
  }

  /** Returns the guests whose loss of data is asked about, whether or not there is an answer. */
  public List<Integer> losingData() {
    return Stream.concat(open.stream(), answered.stream())
        .filter(Question::takesName)
        .map(Question::binding)
        .filter(Objects::nonNull)
        .map(QuestionBinding::vmid)
        .toList();
  }

  ReviewRequest request() {
    return request;
  }

  /**
   * For each guest that a destructive step affects, returns its state at the time of the review.
   */
  SortedMap<Integer, QuestionBinding> bindings() {
    return bindings;
  }

  /** Returns the plan, including the inserted steps. */
  public Plan plan() {
    return plan;
  }

  /** Returns the verdicts, sorted by {@link Rail} and then by step. */
  public List<Verdict> verdicts() {
    return verdicts;
  }

  /** Returns what is different once all steps that aren't blocked have run. */
  public List<Consequence> consequences() {
    return consequences;
  }

  /** True if a step that isn't blocked writes below {@code /access}. */
  public boolean writesAccess() {
    return plan.hasStep(step -> AccessSteps.isWrite(step) && !blockedSteps.contains(step.id()));
  }

  /**
   * True if the approver's own login has to send a step, so that an approval can't be kept for
   * later.
   */
  public boolean needsOwnLogin() {
    return writesAccess() || !personal().root().isEmpty();
  }

  public PersonalSteps personal() {
    return personal;
  }

  /** Returns the steps that can run now, after an approval, or in the maintenance window. */
  public List<Step> possibleSteps() {
    return possible;
  }

  public Actor actor() {
    return request.actor();
  }

  /** Returns the steps that a rail blocks or postpones, and all steps that depend on them. */
  public SortedSet<String> blockedSteps() {
    return blockedSteps;
  }

  /**
   * Returns the unanswered questions. Steps that these questions don't cover can run without an
   * answer.
   */
  public List<Question> openConfirmations() {
    return open.stream().filter(one -> !blockedSteps.containsAll(one.steps())).toList();
  }

  /**
   * Returns the answered questions whose steps can run now. Once those steps have run, the answers
   * can't be used again.
   */
  public List<Question> usedAnswers() {
    return answered.stream().filter(one -> !blockedSteps.containsAll(one.steps())).toList();
  }

  /**
   * Returns a question for each guest that a user can select individually, whether or not the
   * question has been answered. If the plan needs approval because of its size, changes that
   * wouldn't need approval on their own also get a question.
   */
  public List<Question> singleConfirmations() {
    return single;
  }

  /**
   * Returns the questions that a user can approve or decline individually. If the plan needs
   * approval because it has so many changes, there is a question for each change.
   */
  public List<Question> choices() {
    List<Question> all = openConfirmations();
    List<Question> own = all.stream().filter(one -> !one.isAboutWholePlan()).toList();
    Stream<Question> others =
        all.stream()
            .filter(Question::isAboutWholePlan)
            .flatMap(combined ->
                single.stream().filter(one -> combined.steps().containsAll(one.steps())))
            .filter(one -> !own.contains(one) && !blockedSteps.containsAll(one.steps()));
    return Stream.concat(own.stream(), others).toList();
  }

  /**
   * Returns the questions about changes that are waiting for the maintenance window. These
   * questions can be answered in advance.
   */
  public List<Question> laterConfirmations() {
    return open.stream().filter(one -> blockedSteps.containsAll(one.steps())).toList();
  }

  /**
   * Returns the steps that need approval, all steps that depend on them, and any snapshot or backup
   * steps that exist only for their sake.
   */
  public SortedSet<String> unconfirmedSteps() {
    return unconfirmed;
  }

  /**
   * True if every step that may run needs an answer, or is a prerequisite of such a step. Answering
   * the questions then approves the whole plan.
   */
  public boolean questionsCoverAllSteps() {
    var covered = new TreeSet<>(unconfirmed);
    openConfirmations()
        .forEach(question ->
            question
                .steps()
                .forEach(step -> covered.addAll(StepOrder.withAncestors(plan.steps(), step))));
    return runnable().stream().allMatch(step -> covered.contains(step.id()));
  }

  /**
   * True if something is blocked. Steps that are only postponed by a lock, a hold or a closed
   * maintenance window don't count.
   */
  public boolean blocked() {
    return verdicts.stream().anyMatch(one -> one.stopsRun() && one.rail() != Rail.TOKEN);
  }

  /**
   * True if the connected token is read-only. In that case nothing can run, and the rest of the
   * review assumes the read-write token.
   */
  public boolean isReadOnly() {
    return verdicts.stream().anyMatch(one -> one.rail() == Rail.TOKEN);
  }

  /** True if a privilege is missing. This case has its own exit code. */
  public boolean notPermitted() {
    return verdicts.stream()
        .anyMatch(verdict -> verdict.isBlocked() && verdict.rail() == Rail.RIGHTS);
  }

  /**
   * Returns a command that grants all missing privileges; empty if a single verdict already
   * contains that command.
   */
  public String grant() {
    return grant;
  }

  /**
   * True if no step can run, for example because there is no quorum or too many guests would be
   * changed.
   */
  public boolean stopped() {
    return stopped;
  }

  /** Returns the steps that can run now: neither blocked nor waiting for approval. */
  public List<Step> runnable() {
    return plan.steps(step -> mayRun(step.id()));
  }

  /** True if only the run can tell whether a step's memory fits. */
  public boolean measuresFirst(Step step) {
    return measured.contains(step.id());
  }

  /** True if the plan has a step whose memory may not fit. */
  public boolean measuresAny() {
    return !measured.isEmpty();
  }

  /**
   * Returns the step whose memory is measured before this one runs: itself, or the start of the new
   * guest that it creates. Null if there is none.
   */
  public @Nullable Step measuredFor(Step step) {
    if (measuresFirst(step)) {
      return step;
    }
    return step.operation().makesGuest() && request.inventory().guest(step.vmid()) == null
        ? firstMeasured.get(step.vmid())
        : null;
  }

  /** True if a step can run now. */
  boolean mayRun(String step) {
    return !stopped && !blockedSteps.contains(step) && !unconfirmed.contains(step);
  }
}
