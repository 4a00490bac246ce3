package pivm.simulator.api.guest;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.sdn.NodeVnets;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Kind;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.schema.PropertyString;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.Node;
import pivm.simulator.state.NodeFiles;
import pivm.simulator.state.Task;

/** Starts and stops guests. */
public final class Power {
  private Power() {}

  private static String type(Guest guest, String action) {
    return (guest.kind() == Kind.QEMU ? "qm" : "vz") + action;
  }

  private static Task task(
      Cluster cluster, Guest guest, String action, String user, Task.Work work) {
    return cluster
        .tasks()
        .start(guest.node(), type(guest, action), Integer.toString(guest.vmid()), user, work);
  }

  public static Task startTask(Cluster cluster, Guest guest, String user) {
    return task(cluster, guest, "start", user, t -> start(cluster, guest, t, false));
  }

  static Task shutdownTask(Cluster cluster, Guest guest, String user) {
    return shutdownTask(cluster, guest, user, Duration.ofSeconds(60), true);
  }

  /**
   * @param force true to kill the guest after the timeout
   */
  static Task shutdownTask(
      Cluster cluster, Guest guest, String user, Duration timeout, boolean force) {
    return task(
        cluster,
        guest,
        "shutdown",
        user,
        t -> shutDown(cluster, guest, t, timeout, force, () -> {}));
  }

  /** Checks that a guest can start, and then starts it after a delay. */
  public static void start(Cluster cluster, Guest guest, Task task, boolean skipLock) {
    boolean hibernated = "suspended".equals(guest.lock());
    if (guest.kind() == Kind.LXC) {
      checkStartable(guest, skipLock, "you can't start a CT if it's a template");
      if (!skipLock) {
        checkQuotas(guest);
      }
    } else if (!hibernated) {
      checkStartable(guest, skipLock, "you can't start a vm if it's a template");
    }
    if (guest.isRunning()) {
      throw ApiError.die(guest.kind().label() + " " + guest.vmid() + " already running");
    }
    var node = cluster.node(guest.node());
    // qemu-server, src/PVE/QemuServer.pm vm_start_nolock
    if (!hibernated) {
      Pending.apply(cluster, guest);
    }
    checkVolumes(cluster, guest);
    GuestVolumes.checkOnlyWriter(cluster, guest);
    checkNode(cluster, guest, node, task::log);
    if (!hibernated) {
      CloudInitDrive.write(cluster, guest);
    }
    if (hibernated) {
      task.log("Resuming suspended VM");
    }
    task.after(
        guest.kind() == Kind.QEMU ? Pace.START_VM : Pace.START_CT,
        t -> {
          if (hibernated) {
            Hibernation.wake(cluster, guest, t);
            cluster.resumeProcess(guest);
          } else {
            cluster.startProcess(guest);
          }
        });
  }

  /**
   * The second half of a reboot. If a VM can't start, its reboot succeeds nevertheless, because
   * another task starts it (qemu-server, src/PVE/CLI/qm.pm {@code cleanup}).
   */
  static void startAgain(Cluster cluster, Guest guest, Task task) {
    try {
      start(cluster, guest, task, true);
    } catch (ApiError refusal) {
      if (guest.kind() == Kind.LXC) {
        throw refusal;
      }
      startTask(cluster, guest, "root@pam");
    }
  }

  /** A stopped VM is started, paused, if its backup has a disk. A template only gets its drives. */
  static void checkBackupStart(Cluster cluster, Guest guest) {
    if (guest.config().values().entrySet().stream()
        .filter(one -> pivm.simulator.config.Keys.isDrive(Kind.QEMU, one.getKey()))
        .map(one -> Drive.parse(one.getValue()))
        .allMatch(drive -> drive.isCdrom() || "0".equals(drive.option("backup")))) {
      return;
    }
    checkVolumes(cluster, guest);
    if (!guest.isTemplate()) {
      checkNode(cluster, guest, cluster.node(guest.node()), _ -> {});
    }
  }

  /** The API's start checks this, but a reboot doesn't. */
  private static void checkQuotas(Guest guest) {
    if (guest.config().flag("unprivileged")
        && guest.config().values().entrySet().stream()
            .filter(one -> pivm.simulator.config.Keys.isDrive(Kind.LXC, one.getKey()))
            .anyMatch(one -> "1".equals(Drive.parse(one.getValue()).option("quota")))) {
      throw ApiError.die("Quotas are not supported by unprivileged containers.");
    }
  }

  private static void checkStartable(Guest guest, boolean skipLock, String template) {
    if (!skipLock) {
      guest.checkLock();
    }
    if (guest.isTemplate()) {
      throw ApiError.die(template);
    }
  }

  /**
   * Checks that a node has everything that a guest needs besides its volumes.
   *
   * @throws ApiError if it doesn't
   */
  static void checkNode(Cluster cluster, Guest guest, Node node, Consumer<String> log) {
    if (guest.kind() == Kind.QEMU) {
      checkHost(guest, node);
      QemuCommandLine.check(guest.config());
      checkBridges(cluster, guest, node);
    } else {
      LxcSetup.check(cluster, guest, node);
    }
    new HostNeeds(cluster, guest, node).check();
    new ProcessStart(guest, new NodeFiles(cluster, node), log).check();
  }

  private static void checkHost(Guest guest, Node node) {
    var config = guest.config();
    if (!node.hasKvm() && !"0".equals(config.get("kvm"))) {
      throw ApiError.die(
          "KVM virtualisation configured, but not available. Either disable in VM configuration or"
              + " enable in BIOS.");
    }
    long cpus = config.number("sockets", 1) * config.number("cores", 1);
    if (cpus > node.cpus()) {
      throw ApiError.die("MAX " + node.cpus() + " vcpus allowed per VM on this node");
    }
  }

  private static void checkVolumes(Cluster cluster, Guest guest) {
    for (Map.Entry<String, String> entry : guest.config().values().entrySet()) {
      if (pivm.simulator.config.Keys.isDrive(guest.kind(), entry.getKey())) {
        var drive = Drive.parse(entry.getValue());
        // qemu-server, src/PVE/QemuServer.pm, check_volume_storage_type.
        if (guest.kind() == Kind.QEMU
            && drive.storage() != null
            && (!drive.isCdrom() || drive.isCloudInit())
            && !cluster.storages().enabled(drive.storage(), guest.node()).allows("images")) {
          throw ApiError.die(
              "storage '" + drive.storage() + "' does not support content-type 'images'");
        }
        if (drive.storage() != null
            && cluster.storages().find(guest.node(), drive.volume()) == null) {
          cluster.storages().enabled(drive.storage(), guest.node());
          // Proxmox creates a missing cloud-init drive again.
          if (!drive.isCloudInit()) {
            throw ApiError.die("volume '" + drive.volume() + "' does not exist");
          }
        }
      }
    }
  }

  private static void checkBridges(Cluster cluster, Guest guest, Node node) {
    var format = network(guest.kind());
    for (Map.Entry<String, String> entry : guest.config().values().entrySet()) {
      if (pivm.simulator.config.Keys.isNet(entry.getKey())) {
        var card = format.parse(entry.getValue());
        var bridge = card.get("bridge");
        if (bridge != null) {
          long most = bridgeMtu(cluster, node, bridge);
          long mtu = Long.parseLong(card.getOrDefault("mtu", "1"));
          // A VM that arrives live keeps the MTU that it got from its former bridge.
          var former = cluster.node(guest.node()).interfaces().get(bridge);
          if (mtu == 1 && guest.isRunning() && former != null) {
            mtu = bridgeMtu(cluster, cluster.node(guest.node()), bridge);
          }
          if (mtu != 1 && mtu < 576 && entry.getValue().contains("virtio")) {
            throw ApiError.die(
                "netdev %s: MTU '%d' is smaller than the IP minimum MTU '576'"
                    .formatted(entry.getKey(), mtu));
          }
          if (mtu > most && entry.getValue().contains("virtio")) {
            throw ApiError.die(
                "netdev %s: MTU '%d' is bigger than the bridge MTU '%d'"
                    .formatted(entry.getKey(), mtu, most));
          }
        }
      }
    }
  }

  /**
   * Returns the MTU of a bridge or an active VNet.
   *
   * @throws ApiError if the node has neither
   */
  static long bridgeMtu(Cluster cluster, Node node, String bridge) {
    var found = node.interfaces().get(bridge);
    if (found == null) {
      found = NodeVnets.zone(cluster, node.name(), bridge);
    }
    if (found == null && !node.temporaryBridges().contains(bridge)) {
      throw ApiError.die("bridge '" + bridge + "' does not exist");
    }
    String mtu = found == null ? null : found.text("mtu");
    return mtu == null ? 1500 : Long.parseLong(mtu);
  }

  /** Returns the property string format for network devices. */
  public static PropertyString network(Kind kind) {
    return ApiTable.get()
        .propertyStringOf("PUT", "/nodes/{node}/" + kind.word() + "/{vmid}/config", "net0");
  }

  /** Stops the guest's processes and applies pending changes. */
  static void halt(Cluster cluster, Guest guest) {
    guest.stopped();
    Pending.apply(cluster, guest);
    cluster.changed();
  }

  /**
   * Asks the guest's operating system to shut down. If the timeout expires, the guest is killed if
   * that was requested; otherwise the task fails.
   */
  static void shutDown(
      Cluster cluster, Guest guest, Task task, Duration timeout, boolean force, Runnable then) {
    if (guest.isCooperative()) {
      Duration needed = timeout.compareTo(Pace.SHUTDOWN) < 0 ? timeout : Pace.SHUTDOWN;
      task.after(
          needed,
          t -> {
            halt(cluster, guest);
            then.run();
          });
      return;
    }
    if (guest.kind() == Kind.QEMU && guest.config().has("agent")) {
      task.log(
          "QEMU Guest Agent is not running - VM "
              + guest.vmid()
              + " qga command 'guest-ping' failed - got timeout");
    }
    task.after(
        timeout,
        t -> {
          if (!force) {
            throw ApiError.die(
                guest.kind() == Kind.QEMU
                    ? "VM quit/powerdown failed - got timeout"
                    : "container did not stop");
          }
          if (guest.kind() == Kind.QEMU) {
            t.log("VM still running - terminating now with SIGTERM");
          }
          halt(cluster, guest);
          then.run();
        });
  }
}
