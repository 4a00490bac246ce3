package pivm.engine.run;

import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.HaWatch;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.settle.CallSettler;
import pivm.engine.run.settle.TaskLeftovers;
import pivm.proxmox.Proxmox;

/** The services that are needed both to execute a run and to resume one. */
record RunParts(
    RunWaits waits,
    CurrentGuestReader guests,
    TaskFollower tasks,
    CallSettler settler,
    HaWatch ha,
    TaskLeftovers leftovers) {

  static RunParts of(RunContext context, RunWaits waits) {
    Proxmox proxmox = context.connection().proxmox();
    WaitLimits limits = context.limits();
    var guests = new CurrentGuestReader(context.connection().observer(), proxmox);
    var tasks = new TaskFollower(proxmox, waits);
    return new RunParts(
        waits,
        guests,
        tasks,
        new CallSettler(guests, tasks, waits, limits, context.connection().user()),
        new HaWatch(proxmox, guests, tasks, waits, limits),
        new TaskLeftovers(proxmox, guests, tasks, waits, limits, context.services().unlocker()));
  }
}
