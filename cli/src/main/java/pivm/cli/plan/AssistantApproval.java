package pivm.cli.plan;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.TimerSwitch;
import pivm.cli.secrets.TypedSecrets;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.orders.Manager;
import pivm.engine.orders.OrderDraft;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.PlanNotes;
import pivm.engine.orders.PlanRun;
import pivm.engine.orders.RunObserver;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.records.DeclinePlan;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.plan.stored.ScheduleOutlook;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.report.PrintableText;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;

/**
 * Approves or declines an assistant's plan at the terminal, and offers to enable the timers that an
 * approved plan needs.
 */
final class AssistantApproval {
  /** Declines a plan, or cancels it if it is scheduled. */
  static ExitCode decline(CommandCall call, Manager manager, PlanRecord storedPlan)
      throws IOException, InterruptedException {
    String done =
        switch (manager.carryOut(new DeclinePlan(storedPlan))) {
          case DECLINED -> "Declined: ";
          case CANCELLED -> "Cancelled: ";
          case TOO_LATE ->
              throw new PivmException(
                  ExitCode.FAILED,
                  "Plan "
                      + storedPlan.id()
                      + " can no longer be declined: it isn't waiting for approval or for its start time.");
        };
    call.output().line(done + storedPlan.words());
    return ExitCode.DONE;
  }

  /** Approves a plan, including its manifest changes and their effects. */
  static ExitCode approve(CommandCall call, Manager manager, PlanRecord storedPlan)
      throws IOException, InterruptedException {
    if (storedPlan.state() != State.OPEN) {
      throw new PivmException(
          ExitCode.FAILED,
          "Plan "
              + storedPlan.id()
              + " can no longer be approved: it has been applied or has changed.");
    }
    Workspace workspace = storedPlan.workspace(manager.workspace());
    var prompt = new Prompt(call);
    if (storedPlan.isScheduled()) {
      return schedule(call, prompt, workspace, storedPlan);
    }
    List<String> timers;
    try (PlanDraft draft = manager.ask(PlanDraft.toApprove(storedPlan))) {
      String why = draft.whyChanged(storedPlan);
      if (why != null) {
        manager.carryOut(StoredPlans.end(storedPlan, why));
        throw new PivmException(
            ExitCode.FAILED,
            "Plan "
                + storedPlan.id()
                + " has changed. "
                + why
                + " Nothing was approved; ask the assistant to plan again.");
      }
      String by = PrintableText.line(storedPlan.by().replace(':', ' '));
      call.output().line("Planned by " + by + ": " + storedPlan.words());
      for (OrderDraft order : draft.orders()) {
        if (draft.orders().size() > 1) {
          call.output()
              .line("\n" + (draft.orders().indexOf(order) + 1) + ". " + order.order().words());
        }
        PreparedPlan prepared = order.prepared();
        show(
            call,
            order,
            () -> PlanPrinter.ofAnother(call, Objects.requireNonNull(prepared).planned()));
        if (call.parsed().has("--diff")) {
          PlanPrinter.diff(call, order.fileDiffs(call.caller().actor()));
        }
      }
      String blocked = draft.whyBlocked(storedPlan);
      if (blocked != null) {
        throw new PivmException(
            ExitCode.FAILED, "Nothing was approved, because the plan can't run. " + blocked);
      }
      List<String> lasting = PlanNotes.permanent(draft);
      lasting.forEach(one -> call.output().line("Permanent settings: " + PrintableText.line(one)));
      LoginNeed need = manager.ask(LoginNeed.of(draft.prepared()));
      if (draft.next().lacksSecrets()) {
        announceSecrets(call, draft);
      }
      announce(call, need);
      List<Answer> answers =
          prompt.approve(
              draft.prepared().stream().map(PreparedPlan::planned).toList(), !lasting.isEmpty());
      if (answers == null) {
        boolean declined =
            prompt.declined()
                && manager.carryOut(new DeclinePlan(storedPlan)) == DeclinePlan.Outcome.DECLINED;
        call.printReason(
            declined ? "Declined; the assistant will be notified." : "Nothing was approved.");
        return ExitCode.UNCONFIRMED;
      }
      OwnLogin login = need.exists() ? need.checked(PersonalLogin.find(call, need)) : null;
      if (login != null) {
        checkRights(new UserRights(login.account(), need.rights(login)), draft);
      }
      Actor person = login == null ? call.caller().actor() : login.person();
      Map<ObjectSecret, SecretReference> typed = Map.of();
      if (draft.next().lacksSecrets()) {
        typed = TypedSecrets.ask(call, workspace, manager, draft.next().secrets());
        try (PlanDraft filled = draft.withSecrets(manager, storedPlan, typed)) {
          record(filled, storedPlan, person, answers);
        }
      } else {
        record(draft, storedPlan, person, answers);
      }
      if (need.sendsChanges() || !typed.isEmpty()) {
        PlanRecord after =
            applyInPerson(call, manager, storedPlan, need.sendsChanges() ? login : null, typed);
        return after.isScheduled() ? schedule(call, prompt, workspace, after) : ExitCode.DONE;
      }
      timers =
          draft.orders().size() > 1 ? List.of() : draft.next().schedules().toEnable(draft.next());
    }
    if (storedPlan.orders().getLast().isScheduled()) {
      return schedule(call, prompt, workspace, storedPlan);
    }
    if (!timers.isEmpty()
        && prompt.yes(
            "Apply it now, and enable "
                + String.join(", ", timers)
                + "? Updates then run unattended on this schedule.")) {
      return applyAndEnable(call, manager, storedPlan.id(), timers);
    }
    String approved =
        storedPlan.order().request() == null ? "Approved. " : "Approved for the next apply. ";
    call.output().line(approved + PlanNotes.onceApproved(workspace, storedPlan));
    return ExitCode.DONE;
  }

  private static void record(PlanDraft draft, PlanRecord plan, Actor person, List<Answer> answers) {
    if (!draft.approve(plan, person, answers)) {
      throw new PivmException(
          ExitCode.FAILED,
          "Plan "
              + plan.id()
              + " has just been withdrawn, replaced or started. Nothing was approved.");
    }
  }

  private static void announceSecrets(CommandCall call, PlanDraft draft) {
    String secrets =
        draft.next().secrets().keySet().stream()
            .map(one -> "the " + PrintableText.line(one.words()))
            .collect(Collectors.joining(" and "));
    call.output()
        .line("\nIf you approve, you type " + secrets + ", and the plan is applied at once.");
  }

  /**
   * @param plan prints the order's plan; only called if there is something in it
   */
  static void show(CommandCall call, OrderDraft order, Runnable plan) {
    PreparedPlan prepared = order.prepared();
    if (prepared != null) {
      if (!prepared.planned().plan().isEmpty()) {
        plan.run();
      }
      prepared.settled().forEach(one -> call.output().line(PrintableText.line(one) + "."));
    }
    order.lines().forEach(line -> call.output().line("  " + PrintableText.line(line)));
    // These lines contain commands that the user may copy, so they must not be wrapped.
    PlanNotes.of(order).forEach(note -> call.output().text(note + "\n"));
  }

  /** Says beforehand if approving changes the cluster. */
  static void announce(CommandCall call, LoginNeed need) {
    if (need.sendsChanges()) {
      call.output()
          .line(
              "\n"
                  + (need.isOfRoot()
                      ? "What needs root is applied at once, with your own login."
                      : PlanNotes.AT_ONCE));
    }
  }

  /** An approval in a Proxmox user's name only counts if that user may do all of it. */
  private static void checkRights(UserRights user, PlanDraft draft) {
    String against = draft.forbidden(user);
    if (!against.isEmpty()) {
      throw new PivmException(ExitCode.NOT_PERMITTED, against + " Nothing was approved.");
    }
  }

  private static PlanRecord applyInPerson(
      CommandCall call,
      Manager manager,
      PlanRecord plan,
      @Nullable OwnLogin login,
      Map<ObjectSecret, SecretReference> typed)
      throws InterruptedException {
    var stop = new StopSignal();
    var observer =
        new RunObserver(
            stop,
            event -> {
              if (event instanceof RunEvent.Waiting wait) {
                call.printProgress("Waiting " + wait.reason());
              }
            });
    try (var _ = InterruptHandler.of(call, stop, () -> {})) {
      PlanRecord after = new PlanRun(manager, observer).runInPerson(plan, login, typed);
      after.resultText().lines().forEach(line -> call.output().line(PrintableText.line(line)));
      call.output()
          .line(
              login == null
                  ? "Approved and applied."
                  : "Approved, and applied as " + login.account() + ".");
      return after;
    }
  }

  static ExitCode schedule(
      CommandCall call, Prompt prompt, Workspace workspace, PlanRecord storedPlan) {
    String timer = ScheduleOutlook.timerToEnable(workspace, storedPlan);
    if (timer != null
        && call.caller().actor() instanceof Actor.Human
        && prompt.yes(
            "Enable "
                + timer
                + "? It only starts plans that a person has approved for a set time.")) {
      enable(call, List.of(timer));
    }
    call.output().line("Approved. " + PlanNotes.onceApproved(workspace, storedPlan));
    call.output().line("To cancel: " + workspace.command("approve --withdraw " + storedPlan.id()));
    return ExitCode.DONE;
  }

  /** The manifests are changed first, so that no timer runs with settings that nobody approved. */
  private static ExitCode applyAndEnable(
      CommandCall call, Manager manager, String id, List<String> timers)
      throws InterruptedException {
    PlanRecord plan = manager.ask(PlanQueries.ofAssistant(id)).orElse(null);
    if (plan != null && plan.state() == State.OPEN && plan.approved()) {
      new PlanRun(manager, RunObserver.none()).run(plan);
    }
    // The assistant may have started the plan while the question was open.
    plan = manager.ask(PlanQueries.ofAssistant(id)).orElse(null);
    if (plan == null || plan.state() != State.DONE) {
      throw new PivmException(
          ExitCode.FAILED,
          ("No timer was enabled, because the plan isn't applied. "
                  + (plan == null ? "" : plan.resultText()))
              .strip());
    }
    enable(call, timers);
    call.output().line("Approved and applied. Enabled: " + String.join(", ", timers) + ".");
    return ExitCode.DONE;
  }

  private static void enable(CommandCall call, List<String> timers) {
    try {
      TimerSwitch.enable(call, timers);
    } catch (IOException failed) {
      throw new PivmException(
          ExitCode.FAILED,
          failed,
          "The plan is approved, but a timer could not be enabled: " + failed.getMessage() + ".",
          "As root: pivm setup && systemctl enable --now " + String.join(" ", timers));
    }
  }

  private AssistantApproval() {}
}
