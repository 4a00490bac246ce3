package pivm.engine.run;

import pivm.engine.model.settings.RailPolicy;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.history.Journal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.lock.LockedProxmox;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;

/**
 * The context of a single run.
 *
 * @param run the run's name, from {@link pivm.engine.run.history.History#runName}
 */
public record RunContext(
    String run,
    RunConnection connection,
    RunSettings settings,
    RunServices services,
    TimeSource time,
    Journal journal,
    StepGuard guard,
    StopSignal stop,
    ClusterLock.Held lock) {

  public RailPolicy policy() {
    return settings.policy();
  }

  public WaitLimits limits() {
    return settings.limits();
  }

  public RunContext withLimits(WaitLimits other) {
    return new RunContext(
        run, connection, settings.withLimits(other), services, time, journal, guard, stop, lock);
  }

  public RunContext withGuard(StepGuard other) {
    return new RunContext(run, connection, settings, services, time, journal, other, stop, lock);
  }

  public RunContext withLock(ClusterLock.Held other) {
    return new RunContext(run, connection, settings, services, time, journal, guard, stop, other);
  }

  /** Sends calls with root's own login. */
  RunContext asRoot(Proxmox root) {
    return new RunContext(
        run,
        new RunConnection(
            LockedProxmox.under(lock, root),
            connection.observer(),
            "root@pam",
            connection.cluster()),
        settings,
        services,
        time,
        journal,
        guard,
        stop,
        lock);
  }
}
