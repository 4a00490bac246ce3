package pivm.engine.rails.review;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.rule.BlastRadiusRail;
import pivm.engine.rails.rule.DestructiveActions;
import pivm.engine.rails.rule.DestructiveRail;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/** The questions about a plan, with their answers. */
final class PlanQuestions {
  private final ReviewRequest request;
  private final Plan plan;

  /**
   * The verdicts of the review. Verdicts that need approval are updated when their question is
   * answered.
   */
  private final List<Verdict> verdicts;

  private final Set<String> inserted;
  private final PersonalSteps personal;
  private final ChangeMarks marks;
  private final List<Question> open = new ArrayList<>();
  private final List<Question> answered = new ArrayList<>();

  /** The questions about changes that a user can select individually, keyed by VMID. */
  private final SortedMap<Integer, Question> single = new TreeMap<>();

  private final SortedMap<Integer, QuestionBinding> bindings = new TreeMap<>();

  /**
   * A step that needs an answer.
   *
   * @param actions empty if the step only waits for the answer about another
   */
  record PendingStep(Step step, List<DestructiveAction> actions) {}

  /**
   * @param inserted the ids of steps that protect others
   */
  PlanQuestions(
      ReviewRequest request,
      Plan plan,
      List<Verdict> verdicts,
      Set<String> inserted,
      PersonalSteps personal) {
    this.personal = personal;
    this.request = request;
    this.plan = plan;
    this.verdicts = verdicts;
    this.inserted = inserted;
    this.marks = new ChangeMarks(request);
  }

  List<Question> open() {
    return open;
  }

  List<Question> answered() {
    return answered;
  }

  Collection<Question> single() {
    return single.values();
  }

  SortedMap<Integer, QuestionBinding> bindings() {
    return bindings;
  }

  /** Asks about the destructive steps of each guest. */
  void askGuests(SortedMap<Integer, List<PendingStep>> asked) {
    asked.forEach((vmid, all) -> {
      ObservedGuest guest = request.inventory().guest(vmid);
      QuestionBinding binding =
          guest == null
              ? null
              : bindings.computeIfAbsent(vmid, _ -> QuestionBinding.of(guest, request));
      var steps = new TreeSet<String>();
      all.forEach(one -> steps.add(one.step().id()));
      List<PendingStep> told = folded(all);
      List<String> words =
          told.stream()
              .filter(one -> !one.actions().isEmpty() && !isStage(one.step()))
              .map(one -> DestructiveRail.words(one.actions()))
              .toList();
      Subject subject = request.asSubject(vmid);
      String action = String.join(", then ", words);
      Question question =
          question(
              subject,
              action,
              GuestSentence.of(words, subject.text()),
              steps,
              binding,
              actions(told),
              DestructiveActions.loss(actions(all)));
      single.put(vmid, question);
      ask(question, Rail.DESTRUCTIVE);
    });
  }

  /** True for a rollback on the way to an earlier snapshot, which loses nothing more. */
  private boolean isStage(Step step) {
    return step.operation() instanceof Operation.Rollback
        && !step.equals(
            plan.stepsOf(step.vmid())
                .filter(one -> one.operation() instanceof Operation.Rollback)
                .toList()
                .getLast());
  }

  /** Leaves out the stages of a rollback to scheduled snapshots, and says once that they go. */
  private static List<PendingStep> folded(List<PendingStep> all) {
    var said = new HashSet<List<DestructiveAction>>();
    return all.stream()
        .filter(one ->
            !ScheduledSteps.is(one.step().id())
                || (one.step().operation() instanceof Operation.DeleteSnapshot
                    && said.add(one.actions())))
        .toList();
  }

  /** Asks about the work on each node or object, and once about all that only has a wide reach. */
  void askNodes(SortedMap<String, List<PendingStep>> asked) {
    var wide = new TreeMap<String, List<PendingStep>>();
    asked.forEach((subject, all) -> {
      List<DestructiveAction> actions = actions(all);
      if (!actions.isEmpty()
          && actions.stream().allMatch(one -> one.kind() == DestructiveAction.Kind.WIDE_REACH)) {
        wide.put(subject, all);
      } else {
        askTogether(new TreeMap<>(Map.of(subject, all)));
      }
    });
    if (!wide.isEmpty()) {
      askTogether(wide);
    }
  }

  private void askTogether(SortedMap<String, List<PendingStep>> asked) {
    var steps = new TreeSet<String>();
    List<String> words = new ArrayList<>();
    List<PendingStep> all = asked.values().stream().flatMap(List::stream).toList();
    asked.forEach((subject, own) ->
        own.forEach(one -> {
          steps.add(one.step().id());
          if (!one.actions().isEmpty()) {
            words.add(DestructiveRail.words(one.actions()) + " " + subject);
          }
        }));
    String action = String.join(", then ", words);
    boolean losesData = DestructiveActions.loss(actions(all)) == Question.Loss.DATA;
    Subject about =
        asked.size() == 1 && all.getFirst().step().operation() instanceof Work work
            ? work.asSubject()
            : Subject.plain(SpelledNumbers.first(1, asked.keySet()));
    ask(
        question(
            about,
            action,
            action,
            steps,
            null,
            actions(all),
            losesData ? Question.Loss.DATA : Question.Loss.SERVICE),
        Rail.DESTRUCTIVE);
  }

  /**
   * Asks about the changes that a user has refused, unless a rail asks already.
   *
   * @param possible the steps that aren't blocked
   */
  void askAboutRefused(List<Step> possible) {
    List<Answer> refusals = request.overrides().declines();
    if (refusals.isEmpty()) {
      return;
    }
    var asked = new HashSet<String>();
    Stream.concat(open.stream(), answered.stream()).forEach(one -> asked.addAll(one.steps()));
    var refused = new HashSet<String>();
    for (Answer refusal : refusals) {
      Question question = refusal.question();
      refused.addAll(question.changes().isEmpty() ? question.steps() : question.changes());
    }
    for (List<Step> unit : units(possible)) {
      List<String> ids = unit.stream().map(Step::id).toList();
      if (!Collections.disjoint(asked, ids)
          || (Collections.disjoint(refused, ids)
              && Collections.disjoint(refused, marks.of(unit)))) {
        continue;
      }
      Question question = change(unit);
      refusals.stream()
          .filter(one -> one.refuses(question) && !isPostponed(question))
          .findFirst()
          .ifPresent(refusal -> askAgain(question, refusal));
    }
  }

  private void askAgain(Question question, Answer refusal) {
    // The verdict on a change that is declined as a whole gets that said later.
    List<String> remarks =
        ReviewedPlan.decline(request, question) != null
            ? List.of()
            : List.of(
                (refusal.question().changes().containsAll(question.changes())
                        ? "it was "
                        : "part of it was ")
                    + refusal.refusedBy());
    verdicts.add(
        new Verdict(
                Rail.DECISION,
                question.steps().first(),
                Verdict.Result.CONFIRM,
                question.question() + remarks.stream().map(": "::concat).findAny().orElse(""))
            .remarking(remarks));
    question.guests().forEach(vmid -> single.put(vmid, question));
    ask(question, Rail.DECISION);
  }

  /** Groups steps by what is changed as a whole, without those that only protect others. */
  Collection<List<Step>> units(List<Step> steps) {
    return steps.stream()
        .filter(step -> !inserted.contains(step.id()))
        .collect(Collectors.groupingBy(Step::unit, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /**
   * Asks about the number of changes made at once. Changes that a user has selected individually
   * don't count, because they are clearly intentional.
   */
  void askAboutBlastRadius() {
    var start = new ProjectedCluster(request);
    if (BlastRadiusRail.question(start, Set.of()).isEmpty()) {
      return;
    }
    Set<Integer> chosen = chosen(start);
    BlastRadiusRail.Excess excess = BlastRadiusRail.excess(start, chosen);
    if (excess == null) {
      verdicts.replaceAll(verdict ->
          verdict.rail() == Rail.BLAST_RADIUS && verdict.result() == Verdict.Result.CONFIRM
              ? verdict.rail().allows(null, verdict.message() + "; approved one by one")
              : verdict);
      return;
    }
    SortedSet<String> reach = BlastRadiusRail.reach(start, chosen);
    ask(
        question(
            Subject.of("plan", plan.id()),
            excess.action(),
            excess.question(),
            reach,
            null,
            List.of(),
            Question.Loss.SERVICE),
        Rail.BLAST_RADIUS);
  }

  private Set<Integer> chosen(ProjectedCluster start) {
    var chosen = new HashSet<Integer>();
    for (int vmid : BlastRadiusRail.disturbed(start)) {
      boolean own = single.containsKey(vmid);
      Question question =
          single.computeIfAbsent(
              vmid,
              _ ->
                  plain(
                      "change",
                      request.asSubject(vmid),
                      BlastRadiusRail.steps(start, Set.of(vmid)),
                      Question.Loss.SERVICE));
      if (isChosen(question)) {
        chosen.add(vmid);
        if (!own) {
          answered.add(question);
        }
      }
    }
    return chosen;
  }

  /** Creates the question about one of the {@link #units} that no rail asks about. */
  Question change(List<Step> unit) {
    Step first = unit.getFirst();
    Subject subject =
        !first.onGuest() && first.operation() instanceof Work work
            ? work.asSubject()
            : request.asSubject(first.vmid());
    SortedSet<String> disturbing =
        BlastRadiusRail.steps(new ProjectedCluster(request), Set.of(first.vmid()));
    if (!disturbing.isEmpty()) {
      return plain("change", subject, disturbing, Question.Loss.NONE);
    }
    String verb =
        plan.changes().stream()
            .filter(one -> one.includes(first) && one.action() != ChangeAction.REPORT)
            .map(one -> one.action().word())
            .findFirst()
            .orElse("change");
    return plain(
        verb, subject, new TreeSet<>(unit.stream().map(Step::id).toList()), Question.Loss.NONE);
  }

  private Question plain(
      String verb, Subject subject, SortedSet<String> steps, Question.Loss loss) {
    String words = verb + " " + subject;
    return question(subject, words, words, steps, null, List.of(), loss);
  }

  private static List<DestructiveAction> actions(List<PendingStep> steps) {
    return steps.stream().flatMap(one -> one.actions().stream()).toList();
  }

  private Question question(
      Subject subject,
      String action,
      String words,
      SortedSet<String> steps,
      @Nullable QuestionBinding binding,
      List<DestructiveAction> losses,
      Question.Loss loss) {
    ShownContent shown = ShownContent.of(plan, steps, inserted).withoutOtherObjects(steps);
    Fingerprint content = Fingerprint.ofQuestion(shown.steps(), shown.changes(), losses);
    if (binding == null) {
      content = content.and(guests(shown.steps()));
    } else if (loss != Question.Loss.DATA) {
      content = withPending(content, binding.vmid(), shown);
    }
    var guests = new TreeSet<Integer>();
    shown.steps().stream()
        .filter(step -> step.onGuest() && steps.contains(step.id()))
        .forEach(step -> guests.add(step.vmid()));
    return new Question(
            "",
            subject.text(),
            words,
            steps,
            binding,
            Question.contentOf(content, secretMarks(shown)),
            request.now(),
            loss,
            new Question.Target(subject, action, guests),
            changes(steps))
        .withIdFor(plan.id());
  }

  private SortedSet<String> changes(Set<String> asked) {
    Set<String> units =
        plan.steps().stream()
            .filter(step -> asked.contains(step.id()))
            .map(Step::unit)
            .collect(Collectors.toSet());
    return marks.of(
        plan.steps(step -> units.contains(step.unit()) && !inserted.contains(step.id())));
  }

  private List<String> secretMarks(ShownContent shown) {
    return shown.steps().stream()
        .filter(step -> personal.root().contains(step.id()))
        .flatMap(step -> RootSteps.secrets(step.operation()))
        .flatMap(secret -> Stream.ofNullable(request.background().secretMarks().get(secret)))
        .sorted()
        .toList();
  }

  /** Without a binding, nothing else would notice that a VMID belongs to another guest now. */
  private List<String> guests(List<Step> steps) {
    return steps.stream()
        .map(step -> request.inventory().guest(step.vmid()))
        .filter(Objects::nonNull)
        .map(guest -> guest.vmid() + " " + guest.name() + " " + GuestIdentity.label(guest))
        .distinct()
        .sorted()
        .toList();
  }

  /** Checks if a question is answered, and updates the verdicts that it covers. */
  private void ask(Question question, Rail rail) {
    List<Answer> answers = answersTo(question).toList();
    Answer valid =
        answers.stream()
            .filter(one -> whyInvalid(one, question).isEmpty())
            .findFirst()
            .orElse(null);
    (valid == null ? open : answered).add(question);
    if (answers.isEmpty()) {
      return;
    }
    verdicts.replaceAll(verdict -> {
      boolean matches =
          (verdict.rail() == rail || (verdict.rail() == Rail.SNAPSHOT && rail == Rail.DESTRUCTIVE))
              && verdict.result() == Verdict.Result.CONFIRM
              && (verdict.step() == null || question.steps().contains(verdict.step()));
      if (!matches) {
        return verdict;
      }
      return valid == null
          ? verdict.stillOpen(whyInvalid(answers.getLast(), question))
          : allowed(verdict, valid);
    });
  }

  private Verdict allowed(Verdict verdict, Answer answer) {
    if (answer.isApproval()) {
      return verdict.answered("approved by " + answer.by(), answer.by());
    }
    return answer.when() == Answer.When.NOW && request.actor() instanceof Actor.Human person
        ? verdict.answered("confirmed by " + person.label(), person.user())
        : verdict.answered("confirmed by id " + answer.question().id(), null);
  }

  /** Returns the approvals given for a question, followed by the answers for this run. */
  private Stream<Answer> answersTo(Question asked) {
    return Stream.concat(
            request.approvals().stream().filter(Answer::isApproval),
            request.given().stream()
                .filter(
                    one -> one.when() == Answer.When.NOW || one.when() == Answer.When.NOW_BY_ID))
        .filter(one -> one.question().sameQuestion(asked));
  }

  /** True if a user has approved this exact change, or has postponed its restart. */
  private boolean isChosen(Question asked) {
    // A confirmation id approves everything that was printed together with the id, so it doesn't
    // count as an
    // individual selection.
    return isPostponed(asked)
        || answersTo(asked)
            .filter(one -> one.when() != Answer.When.NOW_BY_ID)
            .anyMatch(one -> whyInvalid(one, asked).isEmpty());
  }

  private boolean isPostponed(Question asked) {
    return request.actor() instanceof Actor.Human
        && request.given().stream()
            .anyMatch(given ->
                given.when() == Answer.When.LATER
                    && given.question().subject().equals(asked.subject()));
  }

  /** Explains why an answer doesn't count; empty if it does. */
  private String whyInvalid(Answer answer, Question asked) {
    String impersonal =
        asked.isAboutWholePlan() ? "" : personal.against(answer, asked, request.actor());
    if (!impersonal.isEmpty()) {
      return impersonal;
    }
    String invalid = answer.whyInvalid(asked, request.now());
    if (answer.isApproval()) {
      return invalid.isEmpty()
          ? ""
          : "the approval by " + answer.by() + " is no longer valid: " + invalid;
    }
    if (!invalid.isEmpty()) {
      return "confirmation " + answer.question().id() + " is no longer valid: " + invalid;
    }
    return switch (request.actor()) {
      case Actor.Human _ -> "";
      case Actor.Timer timer ->
          timerMayUse(answer)
              ? ""
              : "the timer " + timer.unit() + " can't approve on behalf of a person";
      case Actor.Commit commit -> "commit " + commit.id() + " can't approve on behalf of a person";
      case Actor.Assistant assistant -> assistant.client() + " can't confirm: only a person can";
    };
  }

  /**
   * A timer may use a confirmation id only if PIVM was able to show the user what would be lost.
   */
  private boolean timerMayUse(Answer given) {
    QuestionBinding binding = given.question().binding();
    Preflight preflight = binding == null ? null : request.preflights().get(binding.vmid());
    boolean shown = binding == null || (preflight != null && preflight.complete());
    return given.when() == Answer.When.NOW_BY_ID && shown;
  }

  /**
   * The restart for a change also applies whatever else is pending, so its approval covers that.
   */
  private Fingerprint withPending(Fingerprint content, int vmid, ShownContent shown) {
    GuestConfig config = request.inventory().config(vmid);
    List<String> pending =
        config == null
            ? List.of()
            : PendingChange.of(config).stream()
                .map(one -> one.key() + "=" + one.to())
                .sorted()
                .toList();
    return pending.isEmpty()
            || shown.steps().stream()
                .noneMatch(step -> step.operation() instanceof Operation.Configure)
        ? content
        : content.and(pending);
  }
}
