package pivm.assistant;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.FollowsGit;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ScheduleNotes;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.report.DateText;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.status.ComparedGuests;
import pivm.gitops.status.StatusReport;

/** The state of the cluster, as read during a single tool call. */
final class ToolContext implements AutoCloseable {
  private final Workspace workspace;
  private final Manager manager;

  private @Nullable Inventory seen;

  ToolContext(Workspace workspace, ManagerCaller caller) {
    this.workspace = workspace;
    this.manager = Manager.open(workspace, caller);
  }

  /**
   * Opens the active manifests. If the cluster follows a git repository, these are the manifests of
   * the applied commit.
   */
  static ToolContext counting(Workspace workspace, ManagerCaller caller)
      throws InterruptedException {
    FollowedManifests git = FollowedManifests.inForce(workspace, caller);
    return new ToolContext(git == null ? workspace : git.shown(), caller);
  }

  Workspace workspace() {
    return workspace;
  }

  Manager manager() {
    return manager;
  }

  /** Finds an assistant's plan by its id or that of its run; null if there is none. */
  @Nullable PlanRecord plan(String id) {
    return manager.ask(PlanQueries.ofAssistant(id)).orElse(null);
  }

  ScheduleNotes schedules() {
    return new ScheduleNotes(workspace, manager.declared());
  }

  DateText dates() {
    return new DateText(ZoneId.systemDefault(), manager.time().now(), false);
  }

  /** Returns all guests, without their configurations. */
  Inventory seen() {
    Inventory known = seen;
    if (known == null) {
      known = manager.ask(InventoryQuery.OUTLINE);
      seen = known;
    }
    return known;
  }

  /** Returns null if the call hasn't read the cluster. */
  @Nullable Inventory seenSoFar() {
    return seen;
  }

  /**
   * Compares guests with their entries.
   *
   * @param vmids empty for all
   */
  ComparedGuests guests(Set<Integer> vmids) throws InterruptedException {
    ComparedGuests compared = manager.ask(new ComparedGuests.Of(vmids));
    seen = compared.seen();
    return compared;
  }

  StatusReport status(Set<StatusReport.Part> parts) throws InterruptedException {
    StatusReport status = manager.ask(new StatusReport.Read(workspace, parts));
    seen = status.guests().seen();
    return status;
  }

  /** Returns true if the cluster can only be changed by merging a commit. */
  boolean followsGit() {
    return manager.ask(FollowsGit.NOW);
  }

  /**
   * Returns true if a plan may enlarge file systems in a VM. Enlarging a file system can't be
   * requested through a git commit.
   */
  boolean mayGrowFileSystems(int vmid) {
    return !followsGit() && seen().rights().has("/vms/" + vmid, "VM.GuestAgent.Unrestricted");
  }

  /** Returns a guest's snapshots, the oldest first; null if they can't be read. */
  @Nullable List<Snapshot> snapshots(int vmid) throws InterruptedException {
    PlanningNeeds needs = PlanningNeeds.snapshotsOf(new TreeSet<>(List.of(vmid)));
    ObservedGuest guest = manager.ask(new InventoryQuery.Details(seen(), needs)).guest(vmid);
    List<Snapshot> all = guest == null ? null : guest.snapshots();
    return all == null
        ? null
        : all.stream()
            .sorted(
                Comparator.comparing(
                    snapshot -> Objects.requireNonNullElse(snapshot.taken(), Instant.EPOCH)))
            .toList();
  }

  @Override
  public void close() {
    manager.close();
  }
}
