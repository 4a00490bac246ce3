package pivm.cli.plan;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.FollowsGit;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.Decision;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.edit.FileDiffs;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;

/** {@code pivm approve ID}: approves a plan that an assistant or a timer will apply. */
public final class ApproveCommand implements Command {
  private static final int SHORTEST_ID = 6;

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("ID", 0, 1, "the plan's id, or its first characters; omit it to list approvals")
        .value(
            "--decline", "ID", "decline a plan; no run makes its changes until a person approves")
        .value(
            "--withdraw",
            "ID",
            "withdraw an unused approval or a decline, or cancel a scheduled plan")
        .ignored(Prompt.BACKUP_FIRST, 0)
        .flag("--diff", "also compare files with what the nodes have, with any passwords in them")
        .manifest()
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    String withdrawn = call.parsed().text("--withdraw");
    if (withdrawn != null) {
      call.stopIfDryRun("withdraw the answer " + withdrawn);
      return withdraw(call, withdrawn);
    }
    String declined = call.parsed().text("--decline");
    if (declined == null && call.parsed().parameters().isEmpty()) {
      return list(call);
    }
    String id = declined == null ? call.parsed().parameters().getFirst() : declined;
    Terminal terminal = call.shell().terminal();
    if (!(Actors.of(call.shell()) instanceof Actor.Human) || !terminal.in() || !terminal.err()) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "Plan "
              + id
              + " was not "
              + (declined == null ? "approved" : "declined")
              + ": only a person at a terminal can do that.",
          "Run pivm approve "
              + (declined == null ? "" : "--decline ")
              + id
              + " in your own shell.");
    }
    Workspace manifests = manifests(call, id);
    PlanRecord storedPlan;
    try (Manager manager =
        manifests == null ? manager(call) : Manager.open(manifests, call.caller())) {
      storedPlan = find(manager, id);
      call.stopIfDryRun(
          (declined == null ? "ask you to approve" : "decline")
              + " plan "
              + storedPlan.id()
              + ": "
              + storedPlan.words());
      if (storedPlan.actor() instanceof Actor.Assistant) {
        // An assistant may show a plan in its shell, and ask for approval before it tries to apply
        // it.
        storedPlan =
            storedPlan.ofAssistant()
                ? storedPlan
                : manager.carryOut(StoredPlans.keep(storedPlan.tracked(PlanRecord.Needs.PERSON)));
      }
      if (storedPlan.ofAssistant() || storedPlan.order().start() != null) {
        return declined == null
            ? AssistantApproval.approve(call, manager, storedPlan)
            : AssistantApproval.decline(call, manager, storedPlan);
      }
    }
    // Computes the plan again so that the user sees what would be done now.
    try (Manager manager =
        Manager.open(
            manifests == null ? storedPlan.workspace(call.connectedFromAnyFolder()) : manifests,
            call.caller())) {
      PreparedPlan prepared = manager.plan(Objects.requireNonNull(storedPlan.order().request()));
      // Access changes at once, so it must follow the current commit, under the agent's limits.
      Workspace commit =
          manager.ask(LoginNeed.of(List.of(prepared))).sendsChanges()
                  && (storedPlan.actor() instanceof Actor.Commit || manager.ask(FollowsGit.NOW))
              ? call.followed().applied()
              : null;
      if (commit == null) {
        return answer(call, manager, storedPlan, prepared);
      }
      try (Manager current = Manager.open(commit, call.caller())) {
        return answer(call, current, storedPlan, current.plan(prepared.request()));
      }
    }
  }

  /**
   * Returns the applied commit if another manager has made the plan from its checkout; otherwise
   * null.
   */
  private @Nullable Workspace manifests(CommandCall call, String id) throws InterruptedException {
    if (!call.workspace().usesDatabase()) {
      return null;
    }
    try (Manager manager = manager(call)) {
      return find(manager, id).isOfOtherManager(call.workspace())
          ? call.followed().appliedWorkspace()
          : null;
    }
  }

  /** A stored plan has its own manifests, so the current folder's don't matter. */
  private static Manager manager(CommandCall call) {
    return Manager.open(call.connectedFromAnyFolder(), call.caller());
  }

  private ExitCode answer(
      CommandCall call, Manager manager, PlanRecord storedPlan, PreparedPlan prepared)
      throws IOException, InterruptedException {
    if (!prepared.planned().plan().id().equals(storedPlan.id())) {
      call.printProgress("Plan " + storedPlan.id() + " is out of date. This is the current plan:");
    }
    return call.parsed().text("--decline") == null
        ? approve(call, manager, withoutDeclined(prepared))
        : decline(call, manager, prepared);
  }

  /** A declined change is only asked about again if the plan has no other question. */
  private static PreparedPlan withoutDeclined(PreparedPlan prepared) {
    ReviewedPlan reviewed = prepared.planned().reviewed();
    return reviewed.undecided().isEmpty()
        ? prepared
        : prepared.without(
            reviewed.declined().stream()
                .map(Answer::question)
                .filter(one -> !one.isAboutWholePlan())
                .flatMap(one -> one.steps().stream())
                .toList());
  }

  private static ExitCode decline(CommandCall call, Manager manager, PreparedPlan prepared) {
    List<Answer> declines = manager.carryOut(new Decision.DeclinePlan(prepared));
    if (declines.isEmpty()) {
      call.output().line("This plan has nothing to decline.");
      return ExitCode.DONE;
    }
    declines.forEach(one -> call.output().line("Declined: " + one.question().question()));
    String id = declines.getFirst().question().id();
    if (declines.size() > 1) {
      manager.carryOut(new Decision.AskLater(prepared));
      id = prepared.planned().plan().id();
    }
    call.output()
        .line(
            "No run makes these changes until a person approves them. To take that back:"
                + " pivm approve --withdraw "
                + id);
    return ExitCode.DONE;
  }

  private static ExitCode list(CommandCall call) throws InterruptedException {
    try (Manager manager = manager(call)) {
      List<Answer> approvals = manager.ask(PlanQueries.answers(Answer::isApproval));
      if (!call.output().json()) {
        manager
            .ask(PlanQueries.refusals())
            .forEach(one ->
                call.output()
                    .line(
                        (one.isDecline() ? "Declined by " : "Left out by ")
                            + one.by()
                            + ": "
                            + one.question().question()
                            + ". To take that back: pivm approve --withdraw "
                            + one.question().id()));
      }
      List<PlanRecord> scheduled =
          manager.ask(PlanQueries.Pending.at(manager.time().now())).approved();
      if (approvals.isEmpty() && scheduled.isEmpty() && !call.output().json()) {
        call.output().line("No approved plan is waiting to be applied.");
        call.printProgress("To list what needs approval: pivm approvals");
        return ExitCode.DONE;
      }
      TextTable.Builder table = TextTable.of("ID", "Approved", "By", "Until");
      for (Answer one : approvals) {
        Instant until = one.until().truncatedTo(ChronoUnit.SECONDS);
        String description =
            one.question().question()
                + (one.question().takesName() && !one.backup() ? ", without a backup" : "");
        table.row(one.question().id(), description, one.by(), until.toString());
      }
      for (PlanRecord one : scheduled) {
        Instant until =
            one.order().startOr(one.at().plus(Answer.VALID).truncatedTo(ChronoUnit.SECONDS));
        table.row(one.id(), one.words(), one.approver(), until.toString());
      }
      call.output().table(table.build());
      return ExitCode.DONE;
    }
  }

  private ExitCode withdraw(CommandCall call, String id) throws IOException, InterruptedException {
    try (Manager manager = manager(call)) {
      PlanRecord plan = manager.ask(PlanQueries.reviewable(id)).orElse(null);
      if (plan != null && plan.state() == PlanRecord.State.OPEN && plan.approved()) {
        return AssistantApproval.decline(call, manager, plan);
      }
      Set<String> steps =
          steps(
              call,
              id.length() < SHORTEST_ID ? null : manager.ask(PlanQueries.any(id)).orElse(null));
      List<Answer> found = answers(manager, id, steps);
      String running = found.isEmpty() ? manager.ask(RunQueries.inProgress()).orElse(null) : null;
      if (running != null) {
        throw new PivmException(
            ExitCode.FAILED,
            "Nothing was withdrawn: a run is in progress ("
                + running
                + "), and goes on with the approvals that it has taken.",
            "To keep it from changing a declared guest: pivm guest hold GUEST");
      }
      if (found.isEmpty()) {
        throw new PivmException(
            ExitCode.FAILED,
            "The decision with id " + id + " no longer exists.",
            "To list them all: pivm approve");
      }
      manager.carryOut(new Decision.Withdraw(found));
      found.forEach(one -> call.output().line("Withdrawn: " + one.question().question()));
      return ExitCode.DONE;
    }
  }

  /** A plan's id stands for its approvals or, if it has none, for its refusals. */
  private static List<Answer> answers(Manager manager, String id, Set<String> steps)
      throws InterruptedException {
    Predicate<Answer> named =
        one ->
            one.question().id().equals(id) || !Collections.disjoint(one.question().steps(), steps);
    List<Answer> approvals = manager.ask(PlanQueries.answers(named.and(Answer::isApproval)));
    return approvals.isEmpty()
        ? manager.ask(PlanQueries.refusals()).stream().filter(named).toList()
        : approvals;
  }

  /** Returns the steps of a command's or a commit's plan, whose answers have ids of their own. */
  private Set<String> steps(CommandCall call, @Nullable PlanRecord plan)
      throws InterruptedException {
    Request request =
        plan == null || plan.ofAssistant() || plan.state() != PlanRecord.State.OPEN
            ? null
            : plan.order().request();
    if (plan == null || request == null) {
      return Set.of();
    }
    try (Manager manager =
        Manager.open(
            Objects.requireNonNullElse(
                manifests(call, plan.id()), plan.workspace(call.connectedFromAnyFolder())),
            call.caller())) {
      return manager.plan(request).planned().plan().steps().stream()
          .map(Step::id)
          .collect(Collectors.toSet());
    }
  }

  private static PlanRecord find(Manager manager, String id) {
    return manager
        .ask(PlanQueries.any(id))
        .orElseThrow(() ->
            new PivmException(
                ExitCode.FAILED,
                "There is no plan " + id + ": plans are kept for 7 days.",
                "To see the current differences: pivm plan"));
  }

  private ExitCode approve(CommandCall call, Manager manager, PreparedPlan prepared)
      throws IOException, InterruptedException {
    List<Question> permissions = Rails.permissions(prepared.planned().request());
    // A person's own run needs no approval for these, but the timer that has asked does.
    boolean onlyStanding = !permissions.isEmpty() && prepared.planned().questions().isEmpty();
    if (onlyStanding) {
      PlanPrinter.ofAnother(call, prepared.planned());
    } else {
      PlanPrinter.show(call, prepared.planned());
    }
    if (prepared.planned().plan().steps().isEmpty()) {
      return ExitCode.DONE;
    }
    if (call.parsed().has("--diff")) {
      PlanPrinter.diff(call, manager.ask(FileDiffs.of(prepared.planned())));
    }
    if (!permissions.isEmpty() && !call.output().json()) {
      call.output()
          .line(
              "\nYou are also approving the following for as long as these manifest entries stay the same:");
      permissions.forEach(one ->
          call.output().line("  " + one.subject() + ": " + PrintableText.text(one.question())));
    }
    LoginNeed need = manager.ask(LoginNeed.of(List.of(prepared)));
    AssistantApproval.announce(call, need);
    var prompt = new Prompt(call);
    List<Answer> answers = prompt.approve(List.of(prepared.planned()), !permissions.isEmpty());
    if (answers == null) {
      if (prompt.declined()) {
        decline(call, manager, prepared);
      } else {
        call.printReason("Nothing was approved.");
      }
      return ExitCode.UNCONFIRMED;
    }
    if (!need.exists()) {
      manager.carryOut(new Decision.Approve(prepared, answers));
      return approvedForLater(call, onlyStanding);
    }
    OwnLogin login = need.checked(PersonalLogin.find(call, need));
    var caller =
        new ManagerCaller(login.person(), CommandCall.version(), call.caller().confirmation());
    try (Manager own = Manager.open(manager.workspace(), caller)) {
      own.carryOut(new Decision.Approve(prepared, answers));
    }
    return need.sendsChanges()
        ? applyAccess(call, manager, prepared, answers, login)
        : approvedForLater(call, onlyStanding);
  }

  private ExitCode applyAccess(
      CommandCall call, Manager manager, PreparedPlan shown, List<Answer> typed, OwnLogin login)
      throws IOException, InterruptedException {
    ApplyFlow flow =
        new ApplyFlow(call, manager, shown.request())
            .after(new AccessApproval(shown.planned(), typed, login));
    ExitCode exit = flow.apply();
    if (exit == ExitCode.DONE) {
      boolean rest = flow.outcome().plan().steps().size() < shown.planned().plan().steps().size();
      call.output()
          .line(
              "Approved, and applied as "
                  + login.account()
                  + "."
                  + (rest ? " The other changes are approved for the next apply." : ""));
    }
    return exit;
  }

  private static ExitCode approvedForLater(CommandCall call, boolean onlyStanding) {
    call.output()
        .line(
            onlyStanding
                ? "Approved for the next apply, and for later ones until these entries change."
                : "Approved for the next apply. The approval is valid for 7 days, as long as the changes and any data loss match what is shown here.");
    return ExitCode.DONE;
  }
}
