package pivm.gitops.status;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.CatchUp;
import pivm.engine.answers.LastUpdates;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.Query;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.Troubles;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.orders.InterruptedPlans;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.LastLeftovers;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.procedures.maintenance.OutOfService;
import pivm.engine.procedures.rehearsal.LeftoverCopies;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.DateText;
import pivm.engine.report.LeftoverReport;
import pivm.engine.run.history.History;
import pivm.engine.run.history.NodeOutages;
import pivm.engine.run.workers.image.LastSourceCheck;
import pivm.gitops.agent.GitStanding;
import pivm.gitops.agent.SyncStatus;

/**
 * The status of a cluster, as one viewer may see it.
 *
 * @param git null if the cluster follows no repository
 * @param offlineSince when each offline node was first seen so
 * @param leftovers from the last search; null if there was none, or the viewer sees only a part
 */
public record StatusReport(
    ComparedGuests guests,
    Troubles troubles,
    @Nullable GitStanding git,
    Map<String, Instant> offlineSince,
    Work work,
    @Nullable LeftoverReport leftovers,
    Visibility viewer) {

  /** What takes further calls, and so is only read if it is asked for. */
  public enum Part {
    /** Records what was changed in Proxmox, if that is quick. */
    CATCH_UP,
    /** The risks that take a node seconds to find. */
    SLOW_CHECKS,
    BACKUPS,
    PROMISES,
    WORK
  }

  /**
   * Reads the status.
   *
   * @param local the workspace in which printed commands will be run
   */
  public record Read(Workspace local, Set<Part> parts) implements Query<StatusReport> {
    @Override
    public StatusReport answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      viewer.requireEverything();
      ComparedGuests guests = ComparedGuests.Of.ALL.answer(cluster, viewer);
      if (parts.contains(Part.CATCH_UP)) {
        CatchUp.IF_CHEAP.answer(cluster, viewer);
      }
      Inventory seen = guests.seen();
      Work work = parts.contains(Part.WORK) ? Work.read(cluster, seen, local, viewer) : Work.UNREAD;
      var depth =
          parts.contains(Part.SLOW_CHECKS) ? TroubleReader.Depth.FULL : TroubleReader.Depth.QUICK;
      Troubles troubles =
          Troubles.of(seen, depth)
              .answer(cluster, viewer)
              .with(
                  parts.contains(Part.BACKUPS)
                      ? new BackupCoverage(seen, true).read(cluster)
                      : null,
                  parts.contains(Part.PROMISES)
                      ? new PromiseReport.Check(seen).answer(cluster, viewer)
                      : null,
                  null);
      var offline = NodeOutages.seen(cluster.context().store(), seen, cluster.time().now());
      return of(guests, troubles, offline, work).answer(cluster, viewer);
    }
  }

  /** Makes the status from earlier readings, which several viewers may share. */
  public static RecordQuery<StatusReport> of(
      ComparedGuests guests, Troubles troubles, Map<String, Instant> offlineSince, Work work) {
    return (store, viewer) ->
        new StatusReport(
            guests.seenBy(viewer),
            troubles.seenBy(viewer),
            GitStanding.QUERY.read(store, viewer).orElse(null),
            offlineSince,
            viewer.seesEverything() ? work : Work.UNREAD,
            viewer.seesEverything() ? new LastLeftovers(store).read() : null,
            viewer);
  }

  /**
   * Adds the concerns to those of a front end. If there are none, one sentence sums the plan up.
   *
   * @param wording chooses between the git agent's sentences with and without commands
   */
  public ClusterHeadline headline(ClusterHeadline own, Function<SyncStatus, String> wording) {
    own.add(guests.seen(), offlineSince, guests.dates(), viewer::seesGuest);
    if (git != null) {
      git.addRefusal(own, viewer, wording);
    }
    return new StatusHeadline(guests, git, viewer, own).complete();
  }

  /**
   * Names the worst concern about nodes and the repository, which is cheap enough for every page.
   * It is empty if there is none but planned maintenance.
   */
  public static RecordQuery<String> urgent(Inventory seen, DateText dates) {
    return (store, viewer) -> {
      Map<String, Instant> since =
          seen.nodes().keySet().stream().allMatch(seen::online)
              ? Map.of()
              : NodeOutages.seen(store, seen, dates.now());
      var headline = new ClusterHeadline().add(seen, since, dates, viewer::seesGuest);
      GitStanding.QUERY
          .read(store, viewer)
          .ifPresent(git -> git.addRefusal(headline, viewer, SyncStatus::plain));
      return headline.worst() == ClusterConcern.OUT_OF_SERVICE ? "" : headline.title();
    };
  }

  /**
   * What PIVM has done, and has yet to do.
   *
   * @param waiting unfinished work and scheduled plans, including those in {@code ended}
   * @param ended the scheduled plans that have recently ended without success
   * @param holder who is still carrying out the last run; null if nobody is
   */
  public record Work(
      List<OutOfService> outOfService,
      List<String> waiting,
      List<String> ended,
      @Nullable Run last,
      @Nullable String holder,
      List<LastUpdates.Summary> updates,
      @Nullable LastSourceCheck imageCheck) {

    public static final Work UNREAD =
        new Work(List.of(), List.of(), List.of(), null, null, List.of(), null);

    private static Work read(
        ClusterSession cluster, Inventory seen, Workspace local, Visibility viewer)
        throws InterruptedException {
      var store = cluster.context().store();
      Instant now = cluster.time().now();
      Run last = new History(store).latestChange();
      List<String> ended = new ScheduledPlans(store).unsuccessful(now);
      List<String> waiting = new ArrayList<>(InterruptedPlans.ALL_WORK.answer(cluster, viewer));
      waiting.addAll(new ScheduledPlans(store).lines(local));
      waiting.addAll(ended);
      List<String> copies = LeftoverCopies.lines(seen);
      if (!copies.isEmpty() && cluster.changing() == null) {
        waiting.addAll(copies);
      }
      return new Work(
          cluster.maintenance().outOfService(seen),
          waiting,
          ended,
          last,
          last != null && last.ended() == null ? cluster.changing() : null,
          LastUpdates.read(store, null, now).summaries(),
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
