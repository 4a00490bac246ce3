package pivm.simulator.api.guest;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import pivm.simulator.api.call.Pace;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Storages;
import pivm.simulator.state.Task;
import pivm.simulator.state.Volume;

/** Handles the saved memory of hibernated VMs and of snapshots that include RAM. */
public final class Hibernation {
  /** Config keys that are stored along with the saved memory. */
  public static final List<String> RUNNING =
      List.of("runningmachine", "runningcpu", "running-nets-host-mtu");

  private static final long OVERHEAD = 500L << 20;

  private Hibernation() {}

  /**
   * Returns the storage for the VM's memory: the configured storage if there is one, or else the
   * storage of its first disk.
   */
  private static Storage storage(Cluster cluster, Guest guest) {
    var configured = guest.config().get("vmstatestorage");
    if (configured != null) {
      return cluster.storages().enabled(configured, guest.node());
    }
    for (var entry : guest.config().values().entrySet()) {
      var storage = pivm.simulator.config.Drive.parse(entry.getValue()).storage();
      if (pivm.simulator.config.Keys.isDrive(Kind.QEMU, entry.getKey())
          && storage != null
          && !pivm.simulator.config.Drive.parse(entry.getValue()).isCdrom()) {
        return cluster.storages().enabled(storage, guest.node());
      }
    }
    return cluster.storages().enabled("local", guest.node());
  }

  /** Creates the volume that holds the VM's saved memory. */
  static Volume save(Cluster cluster, Guest guest, String name, Task task) {
    var storage = storage(cluster, guest);
    var volume =
        cluster
            .storages()
            .put(
                storage,
                guest.node(),
                Kind.QEMU,
                guest.vmid(),
                "vm-" + guest.vmid() + "-state-" + name,
                "raw",
                guest.memory() * 2 + OVERHEAD);
    task.log(Storages.creationLine(storage, volume));
    return volume;
  }

  /** Saves the memory and stops the VM. */
  static void suspend(Cluster cluster, Guest guest, Task task) {
    guest.checkLock();
    guest.config().put("lock", "suspending");
    var day = LocalDate.ofInstant(cluster.time().now(), ZoneOffset.UTC);
    var volume = save(cluster, guest, "suspend-" + day, task);
    guest.config().put("vmstate", volume.id());
    describe(guest).forEach(guest.config()::put);
    task.after(
        Pace.SHUTDOWN,
        t -> {
          t.log("State saved, quitting");
          guest.config().put("lock", "suspended");
          guest.stopped();
          cluster.changed();
        });
  }

  /** Returns the properties of the running VM that are stored along with its saved memory. */
  static java.util.Map<String, String> describe(Guest guest) {
    var keys = new java.util.TreeMap<String, String>();
    keys.put("runningmachine", guest.config().get("machine", "pc-i440fx-10.0"));
    keys.put("runningcpu", "0".equals(guest.config().get("kvm")) ? "qemu64" : "kvm64");
    if (guest.config().has("net0")) {
      keys.put("running-nets-host-mtu", "net0=1500");
    }
    return keys;
  }

  /** Resumes a hibernated VM. */
  static void wake(Cluster cluster, Guest guest, Task task) {
    var state = guest.config().remove("vmstate");
    guest.config().remove("lock");
    RUNNING.forEach(guest.config()::remove);
    var volume = state == null ? null : cluster.storages().find(guest.node(), state);
    if (volume != null) {
      task.log("activating and using '" + volume.id() + "' as vmstate");
      var storage = cluster.storages().get(volume.id().substring(0, volume.id().indexOf(':')));
      cluster.storages().free(storage, guest.node(), volume);
    }
    task.log("Resumed VM, removing state");
  }

  /** See {@code vm_suspend} in qemu-server, src/PVE/API2/Qemu.pm. */
  static void check(Cluster cluster, Guest guest) {
    var ha = cluster.haOf(guest);
    if (ha != null && !ha.requestedState().equals("ignored")) {
      throw ApiError.die("Cannot suspend HA managed VM to disk");
    }
    if (guest.config().values().keySet().stream().anyMatch(key -> key.startsWith("hostpci"))) {
      throw ApiError.die("cannot suspend VM to disk due to passed-through PCI device(s)");
    }
  }
}
