package pivm.engine.kinds.power;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * The time that guests took at their last shutdown or start, from the task lists of the nodes. It
 * doesn't matter who started the task.
 *
 * @param measured seconds by VMID
 * @param starts true for the times of starts
 */
record PowerTimes(Map<Integer, Long> measured, boolean starts) {
  private static final int TASKS_READ = 1000;

  /** Assumed for a guest without a measurement. */
  private static final long VM_SECONDS = 30;

  private static final long CONTAINER_SECONDS = 10;
  private static final long START_SECONDS = 5;

  /**
   * Reads the times. A node that doesn't answer only makes the forecast less exact.
   *
   * @param verb {@code shutdown} or {@code start}
   */
  static PowerTimes read(Proxmox proxmox, Collection<ObservedGuest> guests, String verb) {
    var latest = new HashMap<Integer, Json.Obj>();
    guests.stream()
        .map(guest ->
            ApiCall.get("/nodes/" + guest.node() + "/tasks")
                .with("typefilter", (guest.type() == GuestType.QEMU ? "qm" : "vz") + verb)
                .with("limit", TASKS_READ))
        .distinct()
        .flatMap(call -> tasks(proxmox, call).stream())
        .filter(task -> "OK".equals(task.text("status")) && task.text("id", "").matches("\\d{1,9}"))
        .sorted(Comparator.comparingLong(task -> task.integer("starttime", 0)))
        .forEach(task -> latest.put(Integer.valueOf(task.text("id", "")), task));
    var measured = new HashMap<Integer, Long>();
    latest.forEach((vmid, task) ->
        measured.put(vmid, Math.max(1, task.integer("endtime", 0) - task.integer("starttime", 0))));
    return new PowerTimes(measured, verb.equals("start"));
  }

  private static List<Json.Obj> tasks(Proxmox proxmox, ApiCall call) {
    try {
      return proxmox.call(call).objects();
    } catch (ProxmoxException unread) {
      return List.of();
    }
  }

  long seconds(ObservedGuest guest) {
    return measured.getOrDefault(
        guest.vmid(),
        starts ? START_SECONDS : guest.type() == GuestType.QEMU ? VM_SECONDS : CONTAINER_SECONDS);
  }

  /** Says how many of the guests' times are measured. */
  String basis(Collection<ObservedGuest> guests) {
    long known = guests.stream().filter(guest -> measured.containsKey(guest.vmid())).count();
    return "measured for "
        + known
        + " of "
        + CountedNouns.of(guests.size(), "guest")
        + (known == guests.size() ? "" : ", assumed for the others");
  }
}
