package pivm.gitops.proposal;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanTopic;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.SyncStatus;
import pivm.proxmox.TimeSource;

/**
 * Turns assistants' requests into proposals when the cluster follows a git repository. People then
 * merge the proposals in git.
 *
 * @param settings the git agent's settings
 */
public record GitPlanRecords(
    Workspace settings, ClusterRecords records, ManagerCaller caller, TimeSource time) {
  private static final int DIGITS = 6;

  /**
   * A request that was proposed.
   *
   * @param lines the removed and added lines of manifests: {@code -…}, {@code +…}
   * @param planned the plan after a merge; null if only manifests change
   */
  public record Proposed(
      PlanRecord planRecord, List<String> lines, @Nullable PlanningResult planned) {}

  /**
   * Proposes a request.
   *
   * @param asked the request as the assistant sent it
   * @param order the complete order
   * @throws pivm.engine.PivmException if the request can't be expressed in manifests, if the
   *     manifests already declare it, or if PIVM has no login for sending proposals
   */
  public Proposed propose(Order asked, Order order) throws InterruptedException {
    GitProposals proposals = proposals();
    Proposals.Draft draft =
        proposals.draft(
            proposals.changes(order.edits()), PlanTopic.title(order.words()), caller.actor());
    String outside =
        ApprovalNeed.outside(records.ask(AssistantPolicy.STORED), order, draft.planned());
    if (outside != null) {
      throw new PivmException(ExitCode.NOT_PERMITTED, outside);
    }
    Instant now = time.now();
    Proposals.SentProposal sentProposal = proposals.send(draft);
    String id = TextDigest.of(OrderForm.text(order) + "\n" + draft.commit().id(), DIGITS);
    PlanRecord plan = PlanRecord.of(id, asked, List.of(order), settings, caller.actor(), "", now);
    String merging = Objects.requireNonNullElse(sentProposal.page(), sentProposal.merging());
    PlanRecord planRecord =
        records.carryOut(
            StoredPlans.keep(
                plan.with(
                    plan.progress().to(PlanRecord.State.PROPOSED, draft.commit().id(), merging))));
    return new Proposed(planRecord, draft.lines(), draft.planned());
  }

  /** Returns the newest manifests of the watched branch. */
  public Workspace newest() throws InterruptedException {
    return proposals().newest();
  }

  private GitProposals proposals() {
    return new GitProposals(settings, caller.version(), time);
  }

  /** Returns the sync state of a merged proposal; null if the proposal isn't merged. */
  public SyncStatus.@Nullable State merged(PlanRecord proposal) throws InterruptedException {
    if (!proposals().merged(proposal.run())) {
      return null;
    }
    try (ClusterManager manager = ClusterManager.open(settings, caller)) {
      AgentState state = AgentState.of(manager.context().store());
      // Until the agent has seen this commit, the agent's state still describes an earlier commit.
      return state.seen() != null && proposals().merged(proposal.run(), state.seen())
          ? state.status().state()
          : SyncStatus.State.WAITS;
    }
  }
}
