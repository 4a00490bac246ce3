package pivm.engine.manager.pipeline;

import java.time.ZoneId;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.MaintenanceTime;
import pivm.engine.rails.WindowState;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.Store;
import pivm.engine.store.UrgentStore;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/**
 * The environment of the pipeline.
 *
 * @param user the connected user, {@code USER@REALM} or {@code USER@REALM!TOKEN}; null if unknown
 * @param store of the cluster
 * @param cluster its identity, for the journal; null if unknown
 * @param secrets reads a secret right before it is sent
 * @param workers execute operations that consist of several calls
 * @param shell on the nodes, as root
 * @param preflights reads the facts that users must see before something is destroyed
 */
public record PipelineContext(
    Proxmox proxmox,
    Observer observer,
    Actor actor,
    @Nullable String user,
    RailPolicy policy,
    Store store,
    @Nullable String cluster,
    String version,
    WaitLimits limits,
    SecretReader secrets,
    PreflightSource preflights,
    ClusterLock clusterLock,
    GuestUnlocker unlocker,
    OperationWorkers workers,
    NodeShell shell,
    TimeSource time) {
  /** Returns the current state of the maintenance window, which may close during a run. */
  public WindowState window() {
    return MaintenanceTime.at(policy.maintenanceWindow(), time.now(), ZoneId.systemDefault());
  }

  /** Variant for guests only. */
  public PipelineContext(
      Proxmox proxmox,
      Observer observer,
      Actor actor,
      @Nullable String user,
      RailPolicy policy,
      Store store,
      String version,
      WaitLimits limits,
      SecretReader secrets,
      PreflightSource preflights,
      ClusterLock clusterLock,
      GuestUnlocker unlocker,
      TimeSource time) {
    this(
        proxmox,
        observer,
        actor,
        user,
        policy,
        store,
        null,
        version,
        limits,
        secrets,
        preflights,
        clusterLock,
        unlocker,
        OperationWorkers.none(),
        NodeShell.none(),
        time);
  }

  /** Replaces the limits for waiting. */
  public PipelineContext withLimits(WaitLimits other) {
    return new PipelineContext(
        proxmox,
        observer,
        actor,
        user,
        policy,
        store,
        cluster,
        version,
        other,
        secrets,
        preflights,
        clusterLock,
        unlocker,
        workers,
        shell,
        time);
  }

  /** Returns a copy that uses the given workers and shell. */
  public PipelineContext with(OperationWorkers doers, NodeShell root) {
    return new PipelineContext(
        proxmox,
        observer,
        actor,
        user,
        policy,
        store,
        cluster,
        version,
        limits,
        secrets,
        preflights,
        clusterLock,
        unlocker,
        doers,
        root,
        time);
  }

  /** Returns a context for a run that doesn't wait for other runs or for quorum. */
  public PipelineContext urgent(UrgentStore own) {
    return new PipelineContext(
        proxmox,
        observer,
        actor,
        user,
        policy,
        own,
        cluster,
        version,
        limits,
        secrets,
        preflights,
        (_, _) -> lacksQuorum() ? ClusterLock.NONE : clusterLock.seize(own.locked()),
        unlocker,
        workers,
        shell,
        time);
  }

  /** Without quorum, Proxmox takes ten seconds to refuse each attempt to write a lock. */
  private boolean lacksQuorum() {
    return Boolean.FALSE.equals(
        observer.observe(ObservationRequest.of(new TreeSet<>())).cluster().quorate());
  }

  /** Adds the identity of the cluster. */
  public PipelineContext on(String identity) {
    return new PipelineContext(
        proxmox,
        observer,
        actor,
        user,
        policy,
        store,
        identity,
        version,
        limits,
        secrets,
        preflights,
        clusterLock,
        unlocker,
        workers,
        shell,
        time);
  }
}
