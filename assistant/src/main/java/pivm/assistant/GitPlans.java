package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inside.UnconfirmedValues;
import pivm.engine.orders.PlanNotes;
import pivm.engine.orders.UnmetChanges;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.edit.FileTexts;
import pivm.engine.orders.records.EmergencyStop;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Fulfilment;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.proposal.GitPlanRecords;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * Handles plans for a cluster that follows a git repository. Such a plan is applied only after a
 * person has merged it.
 */
record GitPlans(ToolContext context, ManagerCaller caller, TimeSource time) {
  private static final Duration TIMEOUT = Duration.ofSeconds(45);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /**
   * Proposes an assistant's request.
   *
   * @param planned VMIDs that other plans use
   * @param user the user on whose behalf the assistant acts
   */
  ToolAnswer propose(Order asked, Set<Integer> planned, UserRights user)
      throws InterruptedException {
    ManagedCluster agent = new ManagedClusters(context.workspace()).own();
    if (agent == null) {
      return PlanTools.right(
          "This cluster follows a repository, so only merged commits change it. Its agent runs on"
              + " another machine: ask the user to connect you there, or tell them what to change"
              + " in the repository.");
    }
    if (context.manager().carryOut(EmergencyStop.READ)) {
      return ToolAnswer.of(
              "needs: person\nA person has stopped all assistants and must allow them again.")
          .with(PlanData.needs(Needs.PERSON));
    }
    var git = new GitPlanRecords(agent.settings(), context.manager().records(), caller, time);
    try (var newest = new ToolContext(git.newest(), caller)) {
      Order resolved = new RequestCompletion(newest, planned).changes(asked, List.of());
      String against = user.declaring(resolved);
      if (!against.isEmpty()) {
        return PlanTools.right(against + " Nothing was proposed. Tell the user.");
      }
      GitPlanRecords.Proposed proposed = git.propose(asked, resolved);
      List<String> lines =
          new ArrayList<>(ToolPlanText.of(proposed, new Visibility(user.rights())));
      lines.addAll(lines.size() - 1, context.schedules().timers(resolved.kinds()));
      PlanningResult result = proposed.planned();
      if (result != null) {
        lines.addAll(
            lines.size() - 1, newest.manager().ask(PlanNotes.replacedTexts(result.plan())));
      }
      return ToolAnswer.of(lines)
          .with(
              PlanData.with(
                  data(proposed.planRecord(), "proposed", Needs.PERSON),
                  proposed.planned() == null ? List.of() : List.of(proposed.planned()),
                  new Visibility(user.rights()),
                  FileTexts.without(proposed.lines(), resolved)));
    } catch (PivmException refused) {
      if (refused.exit() == ExitCode.NOT_PERMITTED) {
        return PlanTools.right(String.join("\n", refused.lines()));
      }
      throw refused;
    }
  }

  /**
   * If the git server has a web page for the proposal, a person can merge the proposal on that
   * page.
   */
  private static Json.Obj data(PlanRecord storedPlan, String state, Needs needs) {
    boolean page = needs == Needs.PERSON && storedPlan.resultText().matches("https?://\\S+");
    return PlanData.of(storedPlan, state, needs, page ? storedPlan.resultText() : "");
  }

  /** Reports whether the proposal was merged, and what the result was. */
  ToolAnswer show(PlanRecord storedPlan, boolean wait) throws InterruptedException {
    ManagedCluster agent = new ManagedClusters(context.workspace()).own();
    String head = "Plan " + storedPlan.id();
    if (agent == null) {
      return ToolAnswer.of(head + " needs: person\n" + ToolPlanText.merging(storedPlan))
          .with(data(storedPlan, "proposed", Needs.PERSON));
    }
    var git = new GitPlanRecords(agent.settings(), context.manager().records(), caller, time);
    Instant end = time.now().plus(TIMEOUT);
    SyncStatus.State state = git.merged(storedPlan);
    while (wait
        && (state == null || state == SyncStatus.State.WAITS)
        && time.now().plus(POLL_INTERVAL).isBefore(end)) {
      time.sleep(POLL_INTERVAL);
      state = git.merged(storedPlan);
    }
    if (state != null && applied(state)) {
      return compared(storedPlan);
    }
    return state == null
        ? ToolAnswer.of(
                head + " needs: person\nIt isn't merged yet. " + ToolPlanText.merging(storedPlan))
            .with(data(storedPlan, "proposed", Needs.PERSON))
        : new ToolAnswer(
            head + ": merged" + words(state),
            state == SyncStatus.State.FAILED,
            data(storedPlan, "merged", needs(state)));
  }

  /** The agent counts a commit as applied even if a part of it waits, or isn't compared. */
  private ToolAnswer compared(PlanRecord storedPlan) throws InterruptedException {
    try (var applied = ToolContext.counting(context.workspace(), caller)) {
      List<String> lines = new ArrayList<>();
      applied
          .manager()
          .ask(UnmetChanges.now(storedPlan.order()))
          .forEach(one -> lines.add(UntrustedText.sentence(one, applied.seen())));
      UnconfirmedValues inside =
          lines.isEmpty()
              ? applied.manager().ask(UnmetChanges.inside(storedPlan.order()))
              : UnconfirmedValues.NONE;
      inside
          .lacking()
          .forEach(
              one -> lines.add(UntrustedText.sentence(UnmetChanges.MARK + one, applied.seen())));
      lines.addAll(applied.schedules().unmet(storedPlan.order()));
      List<String> unchecked =
          UnmetChanges.unchecked(storedPlan.order(), applied.manager().declared());
      Fulfilment found =
          Fulfilment.UNMET
              .ifAny(lines)
              .and(Fulfilment.UNCHECKED.ifAny(unchecked))
              .and(Fulfilment.STORED.ifAny(inside.unseen()));
      lines.addAll(unchecked);
      if (!inside.unseen().isEmpty()) {
        lines.add(UntrustedText.sentence(inside.stored(), applied.seen()));
      }
      lines.addAll(applied.schedules().timers(storedPlan.order().kinds()));
      lines.addFirst(
          "Plan "
              + storedPlan.id()
              + ": merged"
              + switch (found) {
                case MET, STORED -> words(SyncStatus.State.APPLIED);
                case UNCHECKED -> ", but " + PlanStatus.UNCHECKED;
                case UNMET -> ", but " + PlanStatus.UNMET;
              });
      return ToolAnswer.of(lines)
          .with(PlanData.inEffect(data(storedPlan, "done", Needs.NOTHING), found));
    }
  }

  private static boolean applied(SyncStatus.State state) {
    return state == SyncStatus.State.APPLIED || state == SyncStatus.State.DIFFERS;
  }

  private static Needs needs(SyncStatus.State state) {
    return switch (state) {
      case APPLIED, DIFFERS, WAITS, UNREACHABLE -> Needs.NOTHING;
      case NEEDS_APPROVAL, DECLINED, SUSPENDED -> Needs.PERSON;
      case SCHEDULED -> Needs.WINDOW;
      case FAILED, REFUSED -> Needs.RETRY;
    };
  }

  private static String words(SyncStatus.State state) {
    return switch (state) {
      case APPLIED, DIFFERS -> " and applied";
      case NEEDS_APPROVAL ->
          ", needs: person\nPart of it needs approval. The user can see it with: pivm"
              + " gitops status";
      case DECLINED ->
          ", needs: person\nA person has declined part of it. The user can see who with: pivm gitops status";
      case SCHEDULED -> ", needs: window\nThe rest waits for the maintenance window.";
      case WAITS, UNREACHABLE ->
          ", and not applied yet\nThe agent applies it automatically; to follow it, use"
              + " show_plan with wait.";
      case SUSPENDED ->
          ", needs: person\nA person has suspended the agent to make changes manually.";
      case FAILED, REFUSED ->
          ", needs: retry\n"
              + "Some of it could not be applied. The user can see why with: pivm gitops status";
    };
  }
}
