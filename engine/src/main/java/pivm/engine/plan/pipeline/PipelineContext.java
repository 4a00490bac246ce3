package pivm.engine.plan.pipeline;

import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.InsideReader;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.record.OpenRequests;
import pivm.engine.plan.record.RequestRecords;
import pivm.engine.rails.Actor;
import pivm.engine.rails.MaintenanceTime;
import pivm.engine.rails.WindowState;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.Store;
import pivm.engine.store.UrgentStore;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/**
 * The environment of the pipeline. Each run receives its connection, settings, services and time.
 *
 * @param store the cluster's store
 * @param preflights reads the facts that users must see before something is destroyed
 * @param shell a root shell on the nodes
 */
public record PipelineContext(
    RunConnection connection,
    RunSettings settings,
    RunServices services,
    TimeSource time,
    Store store,
    PreflightSource preflights,
    ClusterLock clusterLock,
    NodeShell shell,
    UsesSource uses,
    ClusterBooks books,
    BaseStore base) {
  /** Variant for a caller that doesn't know where PIVM connects from. */
  public PipelineContext(
      RunConnection connection,
      RunSettings settings,
      RunServices services,
      TimeSource time,
      Store store,
      PreflightSource preflights,
      ClusterLock clusterLock,
      NodeShell shell) {
    this(
        connection,
        settings,
        services,
        time,
        store,
        preflights,
        clusterLock,
        shell,
        UsesSource.UNKNOWN,
        ClusterBooks.offline(store),
        new BaseStore(store, null));
  }

  public Proxmox proxmox() {
    return connection.proxmox();
  }

  public Observer observer() {
    return connection.observer();
  }

  public InsideReader insides() {
    return new InsideReader(proxmox(), new GuestShell(proxmox(), shell, time), time);
  }

  public Actor actor() {
    return settings.actor();
  }

  public RailPolicy policy() {
    return settings.policy();
  }

  /** Returns the current state of the maintenance window, which may close during a run. */
  public WindowState window() {
    return policy().maintenanceWindow() == null
        ? WindowState.NONE
        : MaintenanceTime.at(policy().maintenanceWindow(), time.now(), books.zone());
  }

  public PipelineContext withLimits(WaitLimits other) {
    return with(settings.withLimits(other), services, clusterLock, shell);
  }

  public PipelineContext withWorkers(OperationWorkers other) {
    return with(settings, services.withWorkers(other), clusterLock, shell);
  }

  public PipelineContext withLock(ClusterLock other) {
    return with(settings, services, other, shell);
  }

  public PipelineContext withShell(NodeShell other) {
    return with(settings, services, clusterLock, other);
  }

  private PipelineContext with(
      RunSettings how, RunServices help, ClusterLock lock, NodeShell root) {
    return new PipelineContext(
        connection, how, help, time, store, preflights, lock, root, uses, books, base);
  }

  /** Returns a context for a run that doesn't wait for other runs or for quorum. */
  public PipelineContext urgent(UrgentStore own) {
    ClusterLock seizing =
        (_, _) -> lacksQuorum() ? ClusterLock.NONE : clusterLock.seize(own.locked());
    ClusterBooks offline = ClusterBooks.offline(own);
    return new PipelineContext(
        connection, settings, services, time, own, preflights, seizing, shell, uses, offline, base);
  }

  /** Without quorum, Proxmox takes ten seconds to refuse each attempt to write a lock. */
  private boolean lacksQuorum() {
    return Boolean.FALSE.equals(observer().outline().cluster().quorate());
  }

  public OpenRequests requests() {
    return new OpenRequests(store(), time());
  }

  public RequestRecords records() {
    return new RequestRecords(requests());
  }
}
