package pivm.engine.run;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * A minimal cluster with its own clock. It simulates just enough of Proxmox (asynchronous tasks,
 * locks, digests, migrations) to test thousands of failures per second. {@link ToyApi} handles its
 * calls.
 */
final class ToyCluster implements TimeSource {
  final SortedMap<Integer, ToyGuest> guests = new TreeMap<>();
  final SortedMap<String, Integer> volumes = new TreeMap<>();
  final Set<String> offline = new TreeSet<>();

  /** Creation times of the volumes, by the nodes' clocks. */
  final SortedMap<String, Instant> made = new TreeMap<>();

  /** The difference between the nodes' clocks and the manager's clock. */
  Duration ahead = Duration.ZERO;

  final List<ToyTask> tasks = new ArrayList<>();

  /** The operations that took effect: {@code reboot 210}. */
  final List<String> effects = new ArrayList<>();

  private final ToyApi api = new ToyApi(this);
  private long now = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  private int tasksMade;

  /** Adds a stopped container on node a. */
  ToyGuest lxc(int vmid) {
    return add(GuestType.LXC, vmid, "a", "ct-" + vmid);
  }

  ToyGuest add(GuestType type, int vmid, String node, String name) {
    var guest = new ToyGuest(type, vmid, node);
    guest.values.put(type == GuestType.QEMU ? "name" : "hostname", name);
    guest.values.put("memory", "512");
    allocate(guest);
    guest.values.put(type == GuestType.QEMU ? "scsi0" : "rootfs", guest.volume + ",size=8G");
    guests.put(vmid, guest);
    return guest;
  }

  /** Returns an existing guest. */
  ToyGuest guest(int vmid) {
    return Objects.requireNonNull(guests.get(vmid), "no guest " + vmid);
  }

  /** Creates a volume with an unused name. */
  void allocate(ToyGuest guest) {
    int number = 0;
    while (volumes.containsKey("store:vm-" + guest.vmid + "-disk-" + number)) {
      number++;
    }
    guest.volume = "store:vm-" + guest.vmid + "-disk-" + number;
    addVolume(guest.volume, guest.vmid);
  }

  void addVolume(String volume, int vmid) {
    volumes.put(volume, vmid);
    made.put(volume, nodesTime());
  }

  /** The current time by the nodes' clocks. */
  Instant nodesTime() {
    return Instant.ofEpochMilli(now).plus(ahead);
  }

  /** Connects as the given user. */
  Proxmox as(String user, ToyFaults faults) {
    return new Proxmox() {
      @Override
      public Response answer(ApiCall call) {
        faults.arriving();
        synchronized (ToyCluster.this) {
          passTime(Duration.ofMillis(10));
          faults.before(ToyCluster.this, call);
          Json data = api.handle(call, user, faults);
          if (!call.isRead()) {
            faults.after(ToyCluster.this, call);
          }
          return new Response(Json.object().put("data", data).build());
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public synchronized Instant now() {
    return Instant.ofEpochMilli(now);
  }

  @Override
  public synchronized void sleep(Duration duration) {
    passTime(duration);
  }

  synchronized void passTime(Duration duration) {
    long until = now + duration.toMillis();
    while (true) {
      ToyTask next =
          tasks.stream()
              .filter(task -> !task.ended() && task.endMillis <= until)
              .min(Comparator.comparingLong((ToyTask task) -> task.endMillis))
              .orElse(null);
      if (next == null) {
        now = until;
        return;
      }
      now = Math.max(now, next.endMillis);
      next.end();
    }
  }

  /** Waits for all running tasks. */
  synchronized void settleDown() {
    while (tasks.stream().anyMatch(task -> !task.ended())) {
      passTime(Duration.ofSeconds(10));
    }
  }

  Json task(
      String node,
      String type,
      String id,
      String user,
      ToyFaults.Fate fate,
      List<String> log,
      Supplier<String> work) {
    String upid =
        String.format(
            "UPID:%s:%08X:%08X:%08X:%s:%s:%s:",
            node, ++tasksMade, 1, nodesTime().getEpochSecond(), type, id, user);
    if (Upid.parse(upid) == null) {
      throw new IllegalStateException(upid);
    }
    long took = (long) (ToyFaults.taskTime(type).toMillis() * fate.slowness());
    tasks.add(new ToyTask(upid, node, type, id, user, now, now + took, log, work));
    return Json.of(upid);
  }

  boolean working(int vmid) {
    return tasks.stream().anyMatch(task -> !task.ended() && task.id.equals(Integer.toString(vmid)));
  }

  @Nullable ToyTask find(String upid) {
    return tasks.stream().filter(task -> task.upid.equals(upid)).findFirst().orElse(null);
  }

  /** Migrates a guest, like a user, HA or a load balancer, if that is possible now. */
  synchronized boolean moveByOther(int vmid, String target) {
    ToyGuest guest = guests.get(vmid);
    if (guest == null || guest.lock != null || working(vmid)) {
      return false;
    }
    guest.node = target;
    return true;
  }

  /** Changes a setting, like another user, unless the guest is locked or being removed. */
  synchronized boolean editByOther(int vmid, String key, String value) {
    ToyGuest guest = guests.get(vmid);
    if (guest == null || guest.lock != null || guest.halfMade) {
      return false;
    }
    guest.values.put(key, value);
    return true;
  }

  /** Takes a snapshot of a container, like another user. */
  void snapshotByOther(int vmid, String name) {
    String path = "/nodes/" + guest(vmid).node + "/lxc/" + vmid + "/snapshot";
    callByOther(ApiCall.post(path).with("snapname", name), "root@pam", ToyFaults.Fate.GOOD);
  }

  /**
   * Clones a container on node a, like another user, who may even use the same API token as a
   * manager.
   */
  void copyByOther(int source, int vmid, String user) {
    callByOther(
        ApiCall.post("/nodes/a/lxc/" + source + "/clone").with("newid", vmid),
        user,
        ToyFaults.Fate.GOOD);
  }

  /** Creates a container on node a, like another user. The fate determines the task's result. */
  void createByOther(int vmid, ToyFaults.Fate fate) {
    callByOther(
        ApiCall.post("/nodes/a/lxc").with("vmid", vmid).with("hostname", "ct-" + vmid),
        "root@pam",
        fate);
  }

  private void callByOther(ApiCall call, String user, ToyFaults.Fate fate) {
    as(user, ToyFaults.fates(_ -> fate)).call(call);
    passTime(Duration.ofSeconds(20));
  }

  /** Root access to every node. */
  GuestUnlocker unlocker() {
    return new GuestUnlocker() {
      @Override
      public boolean unlock(String node, GuestType type, int vmid) {
        synchronized (ToyCluster.this) {
          ToyGuest guest = guests.get(vmid);
          if (guest != null && guest.node.equals(node) && guest.type == type) {
            guest.lock = null;
          }
          return true;
        }
      }

      @Override
      public boolean destroyLocked(String node, int vmid) {
        synchronized (ToyCluster.this) {
          ToyGuest guest = guests.get(vmid);
          if (guest == null || guest.running || !guest.node.equals(node)) {
            return false;
          }
          guests.remove(vmid);
          volumes.remove(guest.volume);
          effects.add("destroy " + vmid);
          return true;
        }
      }
    };
  }

  ProxmoxException unreachable(ApiCall call) {
    return new ProxmoxException.NodeUnreachable(call, "No route to host", false);
  }
}
