package pivm.gitops.agent;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.CatchUp;
import pivm.engine.answers.HealthQuery;
import pivm.engine.answers.LastUpdates;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Run;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.orders.InterruptedPlans;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.procedures.maintenance.OutOfService;
import pivm.engine.procedures.rehearsal.LeftoverCopies;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.run.history.NodeOutages;
import pivm.engine.run.workers.image.LastSourceCheck;

/**
 * The summary of a cluster.
 *
 * @param planned compares the guests with their entries
 * @param commit the plan for what is left of the applied commit; null if there is none
 * @param waiting unfinished work and scheduled plans, including those in {@code ended}
 * @param ended the scheduled plans that have recently ended without success
 * @param holder who is still carrying out the last run; null if nobody is
 * @param refusal why the newest commit was refused; null if it wasn't
 */
public record StatusReport(
    PlanningResult planned,
    @Nullable PlanningResult commit,
    ClusterHealth health,
    BackupStatus backups,
    List<OutOfService> outOfService,
    Map<String, Instant> offlineSince,
    List<String> waiting,
    List<String> ended,
    @Nullable Run last,
    @Nullable String holder,
    @Nullable String refusal,
    List<LastUpdates.Summary> updates,
    @Nullable LastSourceCheck imageCheck) {

  /**
   * @param local the workspace in which printed commands will be run
   * @param catchUp true to record what was changed in Proxmox, if that is quick
   */
  public record Summarize(Workspace local, boolean catchUp) implements Query<StatusReport> {
    @Override
    public StatusReport answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      viewer.requireEverything();
      PlanningResult planned = cluster.plan(Request.Reconcile.of(ResourceKinds.GUESTS)).planned();
      PreparedPlan open =
          cluster.workspace().settings().text(GitKeys.URL) == null
              ? null
              : CommitWork.open(cluster);
      if (catchUp) {
        CatchUp.IF_CHEAP.answer(cluster, viewer);
      }
      Inventory seen = planned.inventory();
      var store = cluster.context().store();
      Run last = new History(store).before(null).findFirst().orElse(null);
      List<String> ended = new ScheduledPlans(store).unsuccessful(planned.request().now());
      List<String> waiting = new ArrayList<>(InterruptedPlans.ALL_WORK.answer(cluster, viewer));
      waiting.addAll(new ScheduledPlans(store).lines(local));
      waiting.addAll(ended);
      List<String> copies = LeftoverCopies.lines(seen);
      if (!copies.isEmpty() && cluster.changing() == null) {
        waiting.addAll(copies);
      }

      return new StatusReport(
          planned,
          open == null ? null : open.planned(),
          new HealthQuery(seen, TroubleReader.Depth.QUICK).answer(cluster, viewer),
          new BackupCoverage(seen, true).read(cluster),
          cluster.maintenance().outOfService(seen),
          NodeOutages.seen(store, seen, cluster.time().now()),
          waiting,
          ended,
          last,
          last != null && last.ended() == null ? cluster.changing() : null,
          GitStanding.QUERY
              .read(store, viewer)
              .filter(GitStanding::isRefused)
              .map(git -> git.status().sentence())
              .orElse(null),
          LastUpdates.read(store, null, cluster.time().now()).summaries(),
          LastSourceCheck.read(store));
    }
  }

  /**
   * What assistants may do, and what has become of their plans.
   *
   * @param stopped the emergency stop, as the cluster has it now
   * @param scheduled describes everybody's scheduled plans
   */
  public record Assistants(
      AssistantPolicy policy, boolean stopped, List<PlanRecord> plans, List<String> scheduled) {
    public static Query<Assistants> in(Workspace local) {
      return (cluster, viewer) -> {
        viewer.requireEverything();
        var store = cluster.context().store();
        return new Assistants(
            AssistantPolicy.of(store),
            cluster.books().assistantsStopped(),
            new PlanRecords(store).assistantPlans(),
            new ScheduledPlans(store).lines(local));
      };
    }
  }
}
