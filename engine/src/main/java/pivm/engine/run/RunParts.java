package pivm.engine.run;

import org.jspecify.annotations.Nullable;
import pivm.engine.observe.Observer;
import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.HaWatch;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.settle.CallSettler;
import pivm.engine.run.settle.GuestUnlocker;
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

  static RunParts of(
      Proxmox proxmox,
      Observer observer,
      RunWaits waits,
      WaitLimits limits,
      @Nullable String user,
      GuestUnlocker unlocker) {
    var guests = new CurrentGuestReader(observer, proxmox);
    var tasks = new TaskFollower(proxmox, waits);
    return new RunParts(
        waits,
        guests,
        tasks,
        new CallSettler(guests, tasks, waits, limits, user),
        new HaWatch(proxmox, guests, tasks, waits, limits),
        new TaskLeftovers(proxmox, guests, tasks, waits, limits, unlocker));
  }
}
