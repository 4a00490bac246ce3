package pivm.cli.terminal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.backup.BackupFirst;
import pivm.engine.report.WrappedText;
import pivm.engine.report.root.RootEffectText;

/**
 * Asks questions at the terminal. Without a terminal it reads nothing, because input from a pipe or
 * file isn't an answer; in that case, only {@code --yes} and {@code --confirm} are accepted as
 * answers.
 */
public final class Prompt {
  /** Scripts may give this option; it asks for what happens anyway. */
  public static final String BACKUP_FIRST = "--backup-first";

  private static final String DELETE = "delete";
  private static final String NO_BACKUP = " without backup";

  private final CommandCall call;
  private final boolean present;

  private boolean declined;
  private boolean brief;

  public Prompt(CommandCall call) {
    this.call = call;
    Terminal terminal = call.shell().terminal();
    this.present = terminal.in() && terminal.err();
  }

  /**
   * Returns true if a person approves the plan that was just shown, either at the prompt or with
   * {@code --yes}. Otherwise, prints why no changes were made.
   */
  public boolean confirmPlan(String question) {
    if (call.parsed().has("--yes")) {
      return true;
    }
    if (!present()) {
      call.printReason("\nNothing was changed: without a terminal, this needs --yes.");
      return false;
    }
    return confirmed(isYes(answer(typeYes(question))));
  }

  /** Like {@link #confirmPlan}, where nothing can be lost, so that a y is enough. */
  public boolean confirmBriefly(String question) {
    if (call.parsed().has("--yes") || !present()) {
      return confirmPlan(question);
    }
    return confirmed(yes(question));
  }

  /** Asks for a confirmation that only a person at the terminal can give. */
  public boolean confirmInPerson(String question) {
    return confirmed(Question.YES.equals(inFull(answer(typeYes(question)), Question.YES)));
  }

  private String typeYes(String question) {
    return (brief ? "" : "\n") + question + " Type yes: ";
  }

  /** Says so if the person has declined. */
  public boolean confirmed(boolean agreed) {
    if (!agreed) {
      call.printReason("Declined. Nothing was changed.");
    }
    return agreed;
  }

  /** True for y and yes, in any case. */
  public static boolean isYes(@Nullable String typed) {
    return "y".equalsIgnoreCase(typed) || Question.YES.equalsIgnoreCase(typed);
  }

  /** Somebody who agrees with another word than the required one hasn't declined. */
  private @Nullable String inFull(@Nullable String typed, String word) {
    return isYes(typed) && !word.equals(typed)
        ? ask("That isn't enough here. Type " + word + " to approve: ")
        : typed;
  }

  /** A y is enough for what loses nothing, such as a restart. */
  private @Nullable String answerTo(List<Question> questions, String text) {
    String typed = ask(call.output().dates().inZone(text));
    return isYes(typed) && questions.stream().allMatch(one -> one.restart() || one.isOnlyRefused())
        ? Question.YES
        : inFull(typed, questions.getFirst().word());
  }

  /** For questions that follow a brief plan, which a single one needn't repeat. */
  public Prompt afterBriefPlan(boolean shown) {
    brief = shown;
    return this;
  }

  /** True if a person can answer. */
  public boolean present() {
    return present && !call.output().json();
  }

  /** Reads a line from the person; null if there is no terminal. */
  @Nullable
  public String answer(String question) {
    return present() ? ask(WrappedText.fit(question, call.shell().terminal().width())) : null;
  }

  /** Reads a password without echo; null if there is no terminal. */
  @Nullable
  public String secret(String question) {
    if (!present()) {
      return null;
    }
    try (var _ = TerminalEcho.off()) {
      String typed = line(question);
      call.shell().err().println();
      return typed;
    }
  }

  /**
   * Asks for any approvals that a plan still needs before it can run. The question about the number
   * of changes comes last, and counts only the changes that the user has selected.
   *
   * @param waits true if a restart can be postponed, because the request is for more than just the
   *     restart
   * @param window the start of the next maintenance window as text; null while it is open, or if
   *     there is none
   */
  public List<Answer> confirm(PlanningResult planned, boolean waits, @Nullable String window) {
    List<Question> open = planned.reviewed().openConfirmations();
    showRootEffects(planned);
    announceConfirmations(planned);
    if (brief && open.size() == 1 && !(waits && open.getFirst().restart())) {
      Question only = open.getFirst();
      // The plan's lines have just described a plain restore.
      boolean repeats = only.takesName() && !only.question().endsWith(" restore it from a backup");
      return List.of(confirm(only, planned.request(), repeats));
    }
    return answers(planned, askTogether(open, window), waits, window);
  }

  /** Asks once about all of a clean-up, whose plan has just listed each loss. */
  public List<Answer> confirmDeletions(PlanningResult planned) {
    List<Question> open = planned.reviewed().openConfirmations();
    if (open.size() < 2) {
      return confirm(planned, false, null);
    }
    String typed =
        ask(
            "\nType "
                + DELETE
                + " to delete all of this, pick to choose, or press Enter to decline: ");
    if (DELETE.equals(typed)) {
      return open.stream().map(one -> approved(one, one.word(), planned.request())).toList();
    }
    declined = !"pick".equalsIgnoreCase(typed);
    return answers(planned, declined ? Together.DECLINED : Together.ONE_BY_ONE, false, null);
  }

  private List<Answer> answers(
      PlanningResult planned, Together together, boolean waits, @Nullable String window) {
    List<Question> open = planned.reviewed().openConfirmations();
    List<Answer> answers = new ArrayList<>();
    if (together == Together.DECLINED) {
      return open.stream().map(one -> Answer.inThisRun(one, Answer.When.NEVER)).toList();
    }
    for (Question question : open) {
      if (together == Together.APPROVED && !question.takesName() && !question.isAboutWholePlan()) {
        answers.add(approved(question, Question.YES, planned.request()));
      } else if (!question.isAboutWholePlan()) {
        call.shell().err().println();
        answers.add(
            question.restart() && waits
                ? restart(question, window)
                : confirm(question, planned.request()));
      }
    }
    if (open.stream().anyMatch(Question::isAboutWholePlan)) {
      var decision = new PlanDecision.Run(answers, leftOut(answers, planned.plan()));
      PlanningResult chosen = planned.without(decision.leftOut()).answering(decision.given());
      for (Question question : chosen.reviewed().openConfirmations()) {
        if (question.isAboutWholePlan() && together == Together.APPROVED) {
          answers.add(approved(question, Question.YES, chosen.request()));
        } else if (question.isAboutWholePlan()) {
          call.shell().err().println();
          answers.add(confirm(question, chosen.request()));
        }
      }
    }
    return List.copyOf(answers);
  }

  /**
   * Shows what a plan does as root, before it is asked about. This goes where the question goes, so
   * that a file's lines don't end up in redirected output.
   */
  public void showRootEffects(PlanningResult planned) {
    call.shell().out().flush();
    String text = RootEffectText.of(planned.rootEffects(present), call.shell().terminal().width());
    call.shell().err().print(brief ? text.stripLeading() : text);
  }

  /** A network is only confirmed once it is active, so the person must know to stay. */
  private void announceConfirmations(PlanningResult planned) {
    List<NetworkOperation.Apply> networks =
        planned.reviewed().possibleSteps().stream()
            .flatMap(step ->
                step.operation() instanceof NetworkOperation.Apply apply && !apply.keep()
                    ? Stream.of(apply)
                    : Stream.empty())
            .toList();
    if (networks.isEmpty()) {
      return;
    }
    NetworkOperation.Apply first = networks.getFirst();
    String text =
        "\nStay at the terminal: once "
            + (networks.size() == 1
                ? "the new network of " + first.node() + " is active, you type that"
                : "a node's new network is active, you type the node's")
            + " name within "
            + first.seconds()
            + " seconds to keep it. Otherwise, it reverts.\n";
    call.shell().err().print(WrappedText.fit(text, call.shell().terminal().width()));
  }

  private enum Together {
    APPROVED,
    DECLINED,
    ONE_BY_ONE
  }

  /** Asks once for everything that loses no data. */
  private Together askTogether(List<Question> open, @Nullable String window) {
    List<Question> plain = open.stream().filter(one -> !one.takesName()).toList();
    if (plain.size() < 2) {
      return Together.ONE_BY_ONE;
    }
    String list =
        plain.stream().map(one -> "  " + one.question() + "\n").collect(Collectors.joining());
    String typed =
        answerTo(
            plain,
            "\n"
                + list
                + (window == null ? "" : "For the next window (" + window + "), pick.\n")
                + "Type yes to approve these "
                + plain.size()
                + ", pick to choose, or press Enter to decline: ");
    return Question.YES.equals(typed)
        ? Together.APPROVED
        : "pick".equalsIgnoreCase(typed) ? Together.ONE_BY_ONE : Together.DECLINED;
  }

  private Answer approved(Question question, @Nullable String typed, ReviewRequest request) {
    // The question has said so if no backup is possible.
    BackupFirst.Offer offer = BackupFirst.offer(question, request);
    return Answer.typed(question, Answer.When.NOW, typed)
        .withBackup(offer == null || offer.possible());
  }

  /** Returns the steps that the user declined to approve. */
  public static SortedSet<String> leftOut(List<Answer> answers, Plan plan) {
    var steps = new TreeSet<String>();
    answers.stream().filter(Answer::isDecline).forEach(one -> steps.addAll(one.question().steps()));
    return plan.withWrites(steps);
  }

  /** Asks the user to confirm by typing the required word. */
  private Answer confirm(Question question, ReviewRequest request) {
    return confirm(question, request, true);
  }

  private Answer confirm(Question question, ReviewRequest request, boolean withSentence) {
    String typed =
        answerTo(
            List.of(question),
            ((withSentence ? question.question() : "") + words(question, request)).stripLeading());
    declined |= "no".equals(typed);
    if ((question.word() + NO_BACKUP).equals(typed) && backsUp(question, request)) {
      return Answer.typed(question, Answer.When.NOW, question.word()).withBackup(false);
    }
    return question.isApprovedBy(typed)
        ? approved(question, typed, request)
        : Answer.inThisRun(question, Answer.When.NEVER);
  }

  /**
   * Asks the user to approve a whole plan, which a later run will apply. The user types the name of
   * each guest that will lose data, then types yes once to cover everything else.
   *
   * @param planned the plans of its orders; empty if only settings change
   * @param more true if the plan also approves something that it doesn't ask about
   * @return the answers to the questions that take a name; null if the plan is not approved
   */
  public @Nullable List<Answer> approve(List<PlanningResult> planned, boolean more) {
    planned.forEach(this::showRootEffects);
    int questions = 0;
    List<Answer> answers = new ArrayList<>();
    for (PlanningResult one : planned) {
      for (Question question : one.questions()) {
        questions++;
        if (question.takesName()) {
          call.shell().err().println();
          Answer answer = confirm(question, one.request());
          if (answer.isDecline()) {
            return null;
          }
          answers.add(answer);
        }
      }
    }
    if (answers.isEmpty() || more || answers.size() < questions) {
      String typed =
          ask(
              answers.isEmpty()
                  ? "\nApprove this? Type yes to approve or no to decline: "
                  : "\nApprove the rest? Type yes to approve, or no to decline the whole plan: ");
      typed = inFull(typed, Question.YES);
      declined |= "no".equals(typed);
      return Question.YES.equals(typed) ? answers : null;
    }
    return answers;
  }

  /** True if the person declined the last plan by typing "no", rather than just pressing Enter. */
  public boolean declined() {
    return declined;
  }

  private static boolean backsUp(Question question, ReviewRequest request) {
    BackupFirst.Offer offer = BackupFirst.offer(question, request);
    return offer != null && offer.possible();
  }

  private static String words(Question question, ReviewRequest request) {
    return backupTerms(question, request)
        + (backsUp(question, request)
            ? "\nTo skip this new backup, answer \"" + question.word() + NO_BACKUP + "\"."
            : "")
        + "\nType "
        + question.word()
        + " to approve, or press Enter to decline: ";
  }

  private static String backupTerms(Question question, ReviewRequest request) {
    BackupFirst.Offer offer = BackupFirst.offer(question, request);
    return offer == null
        ? ""
        : offer.possible()
            ? "\n" + offer.statement()
            : "\nIt can't be backed up first: " + offer.refusal() + ".";
  }

  /**
   * Asks when to restart the guest; "yes" means now. The other changes can be made without the
   * restart.
   */
  private Answer restart(Question question, @Nullable String window) {
    String typed =
        answerTo(
            List.of(question),
            question.question()
                + "\nType now"
                + (window == null ? "" : ", window (" + window + ")")
                + " or later, or press Enter to leave it as it is: ");
    return Answer.inThisRun(
        question,
        switch (typed == null ? "" : typed) {
          case "now" -> Answer.When.NOW;
          case "later" -> Answer.When.LATER;
          case "window" -> window == null ? Answer.When.NEVER : Answer.When.WINDOW;
          default -> question.isApprovedBy(typed) ? Answer.When.NOW : Answer.When.NEVER;
        });
  }

  /** Asks a question whose default answer is no. */
  public boolean yes(String question) {
    return isYes(answer((brief ? "" : "\n") + question + " [y/N] "));
  }

  /**
   * Tells the user how to give the approvals when there is no terminal.
   *
   * @param rest true if something else is done meanwhile
   */
  public void printApprovalHint(PlanningResult planned, Manager manager, boolean rest) {
    printApprovalHint(planned, planned.reviewed().openConfirmations(), manager, rest);
  }

  /** Does the same for some of the plan's questions. */
  public void printApprovalHint(
      PlanningResult planned, List<Question> open, Manager manager, boolean rest) {
    Actor actor = manager.caller().actor();
    String begin = rest ? "\n" : "\nNothing was changed: ";
    String id = planned.plan().id();
    if (actor instanceof Actor.Assistant
        || (!(actor instanceof Actor.Human) && !planned.reviewed().personal().isEmpty())) {
      call.printReason(begin + "this needs a person's approval: pivm approve " + id);
      return;
    }
    if (!present
        && !call.quiet()
        && !call.output().json()
        && open.stream().anyMatch(planned.reviewed().personal()::isOfRoot)) {
      showRootEffects(planned);
    }
    explainVoidIds(planned, open);
    boolean yes = call.parsed().has("--yes") || planned.needsApprovalForAll();
    call.printReason(
        begin
            + (call.parsed().has(CommandOptions.APPLY) || planned.request().policy().withoutBackup()
                ? "this needs approval.\nWithin"
                : "this needs approval: pivm approve " + id + "\nor, within")
            + " 15 minutes, rerun the command with "
            + (yes ? "" : "--yes ")
            + byId(open));
    for (Question question : open) {
      String terms = backupTerms(question, planned.request()).strip();
      if (!terms.isEmpty()) {
        call.printProgress(question.name() + ": " + terms);
      }
    }
    var need = manager.ask(LoginNeed.of(planned));
    if (need.isOfRoot() && need.connected() == null) {
      call.printReason("Only root@pam may do some of this. " + LoginNeed.AS_ROOT);
    }
  }

  /** A node's system has no line of its own in a plan, which would say this. */
  private void explainVoidIds(PlanningResult planned, List<Question> open) {
    for (Question asked : open) {
      if (asked.about().address().kind().equals(SystemChange.KIND.word())) {
        planned.request().given().stream()
            .filter(one -> one.question().sameQuestion(asked))
            .map(one -> one.whyInvalid(asked, planned.request().now()))
            .filter(why -> !why.isEmpty())
            .forEach(why ->
                call.printProgress(
                    "The confirmation for "
                        + asked.subject()
                        + " is no longer valid: "
                        + why
                        + "."));
      }
    }
  }

  private @Nullable String ask(String question) {
    String line = line(question);
    return line == null ? null : line.strip();
  }

  private @Nullable String line(String question) {
    call.shell().out().flush();
    // The last line, where the user types the answer, is not wrapped.
    int last = question.lastIndexOf('\n') + 1;
    String before = WrappedText.fit(question.substring(0, last), call.shell().terminal().width());
    call.shell().err().print(before + question.substring(last));
    call.shell().err().flush();
    try {
      return call.typedLines().readLine();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** Returns a {@code --confirm} option for each question, with the question's id. */
  private static String byId(List<Question> open) {
    var words = new ArrayList<String>();
    open.forEach(one -> words.add("--confirm " + one.id()));
    return String.join(" ", words);
  }
}
