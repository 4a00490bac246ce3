package pivm.engine.procedures.power;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.procedures.maintenance.TaskTimes;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;

/**
 * The duration of each guest's last shutdown or start, taken from the nodes' task lists. It doesn't
 * matter who started the task.
 *
 * @param measured seconds by VMID
 * @param starts true if these are start times rather than shutdown times
 */
record PowerTimes(Map<Integer, Long> measured, boolean starts) {

  /** The assumed duration for a VM that has no recorded task. */
  private static final long VM_SECONDS = 30;

  private static final long CONTAINER_SECONDS = 10;
  private static final long START_SECONDS = 5;

  /**
   * Reads the times. If a node doesn't respond, the forecast is just less accurate.
   *
   * @param verb {@code shutdown} or {@code start}
   */
  static PowerTimes read(Proxmox proxmox, Collection<ObservedGuest> guests, String verb) {
    Stream<TaskTimes.Source> lists =
        guests.stream()
            .map(guest ->
                new TaskTimes.Source(
                    guest.node(), (guest.type() == GuestType.QEMU ? "qm" : "vz") + verb));
    return new PowerTimes(TaskTimes.read(proxmox, lists), verb.equals("start"));
  }

  long seconds(ObservedGuest guest) {
    return measured.getOrDefault(
        guest.vmid(),
        starts ? START_SECONDS : guest.type() == GuestType.QEMU ? VM_SECONDS : CONTAINER_SECONDS);
  }

  /** Reports the number of guests for which a measured duration is available. */
  String basis(Collection<ObservedGuest> guests) {
    long known = guests.stream().filter(guest -> measured.containsKey(guest.vmid())).count();
    return TaskTimes.basis(known, guests.size());
  }
}
