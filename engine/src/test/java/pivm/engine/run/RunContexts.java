package pivm.engine.run;

import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.history.Journal;
import pivm.engine.run.lock.ClusterLock;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;

/** Contexts for runs without a lock and a guard. */
final class RunContexts {
  private RunContexts() {}

  static RunContext of(
      Actor actor,
      String user,
      Proxmox proxmox,
      Journal journal,
      TimeSource time,
      RunServices services) {
    return new RunContext(
        "run-1",
        new RunConnection(proxmox, Observer.over(proxmox), user, null),
        new RunSettings(actor, "1.0.0", RailPolicy.defaults(), WaitLimits.defaults()),
        services,
        time,
        journal,
        StepGuard.admitting(),
        new StopSignal(),
        ClusterLock.NONE);
  }

  static RunContext with(RunContext context, RunServices services) {
    return with(context, services, context.stop());
  }

  static RunContext with(RunContext context, StopSignal stop) {
    return with(context, context.services(), stop);
  }

  private static RunContext with(RunContext context, RunServices services, StopSignal stop) {
    return new RunContext(
        context.run(),
        context.connection(),
        context.settings(),
        services,
        context.time(),
        context.journal(),
        context.guard(),
        stop,
        context.lock());
  }
}
