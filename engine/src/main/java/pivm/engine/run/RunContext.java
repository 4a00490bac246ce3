package pivm.engine.run;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.history.Journal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;

/**
 * The context of a run: connections, settings and the user.
 *
 * @param run its name, from {@link pivm.engine.run.history.History#runName}
 * @param user the Proxmox user or token of this connection ({@code pivm@pve!main}); null if
 *     unknown, in which case any user's tasks may belong to this run
 * @param version PIVM's version, for the journal
 * @param cluster the cluster's identity, for the journal; null if unknown
 * @param observer the observer that created the plan's inventory, so that new readings are
 *     comparable
 * @param secrets reads secrets just before they are sent
 * @param unlocker removes the lock of an incomplete guest, for which there is no API call
 * @param workers execute operations that consist of several calls
 */
public record RunContext(
    String run,
    Actor actor,
    @Nullable String user,
    String version,
    @Nullable String cluster,
    Proxmox proxmox,
    Observer observer,
    TimeSource time,
    Journal journal,
    SecretReader secrets,
    StepGuard guard,
    RailPolicy policy,
    WaitLimits limits,
    StopSignal stop,
    ClusterLock.Held lock,
    GuestUnlocker unlocker,
    OperationWorkers workers) {

  /** Creates a context with default values for all other components. */
  public static RunContext of(
      String run, Actor actor, @Nullable String user, Proxmox proxmox, Journal journal) {
    return new RunContext(
        run,
        actor,
        user,
        "1.0.0",
        null,
        proxmox,
        Observer.over(proxmox),
        TimeSource.system(),
        journal,
        reference -> {
          throw new IllegalStateException("the secret " + reference + " cannot be read here");
        },
        StepGuard.admitting(),
        RailPolicy.defaults(),
        WaitLimits.defaults(),
        new StopSignal(),
        ClusterLock.NONE,
        GuestUnlocker.none(),
        OperationWorkers.none());
  }

  public RunContext withTime(TimeSource other) {
    return with(draft -> draft.time = other);
  }

  public RunContext withSecrets(SecretReader other) {
    return with(draft -> draft.secrets = other);
  }

  public RunContext withGuard(StepGuard other) {
    return with(draft -> draft.guard = other);
  }

  public RunContext withPolicy(RailPolicy other) {
    return with(draft -> draft.policy = other);
  }

  public RunContext withLimits(WaitLimits other) {
    return with(draft -> draft.limits = other);
  }

  public RunContext withStop(StopSignal other) {
    return with(draft -> draft.stop = other);
  }

  public RunContext withLock(ClusterLock.Held other) {
    return with(draft -> draft.lock = other);
  }

  public RunContext withUnlocker(GuestUnlocker other) {
    return with(draft -> draft.unlocker = other);
  }

  public RunContext withWorkers(OperationWorkers other) {
    return with(draft -> draft.workers = other);
  }

  public RunContext withVersion(String other) {
    return with(draft -> draft.version = other);
  }

  public RunContext withObserver(Observer other) {
    return with(draft -> draft.observer = other);
  }

  private RunContext with(Consumer<Draft> change) {
    var draft = new Draft(this);
    change.accept(draft);
    return draft.done();
  }

  /** A mutable copy, used to replace individual components. */
  private static final class Draft {
    private String run;
    private Actor actor;
    private @Nullable String user;
    private String version;
    private @Nullable String cluster;
    private Proxmox proxmox;
    private Observer observer;
    private TimeSource time;
    private Journal journal;
    private SecretReader secrets;
    private StepGuard guard;
    private RailPolicy policy;
    private WaitLimits limits;
    private StopSignal stop;
    private ClusterLock.Held lock;
    private GuestUnlocker unlocker;
    private OperationWorkers workers;

    Draft(RunContext from) {
      run = from.run;
      actor = from.actor;
      user = from.user;
      version = from.version;
      cluster = from.cluster;
      proxmox = from.proxmox;
      observer = from.observer;
      time = from.time;
      journal = from.journal;
      secrets = from.secrets;
      guard = from.guard;
      policy = from.policy;
      limits = from.limits;
      stop = from.stop;
      lock = from.lock;
      unlocker = from.unlocker;
      workers = from.workers;
    }

    RunContext done() {
      return new RunContext(
          run, actor, user, version, cluster, proxmox, observer, time, journal, secrets, guard,
          policy, limits, stop, lock, unlocker, workers);
    }
  }
}
