package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What runs in a guest's system, and what is wrong there. Snapshots and backups keep it. A service
 * is named without {@code .service}.
 */
public final class Applications {
  /** What can be wrong with a mount. */
  public enum MountTrouble {
    READ_ONLY,
    NO_INODES,
    HANGS,
    MISSING
  }

  /**
   * @param result as systemd calls it
   * @param lasting true if starting the guest again doesn't help
   * @param millis 0 if unknown, as in the following records
   */
  record Failure(String result, boolean loops, boolean lasting, long millis) {}

  record Line(String writer, long millis, String text) {}

  record Socket(int port, boolean local) {}

  record Docker(String state, int exitCode, int restarts, long millis) {}

  final SortedMap<String, Failure> failures = new TreeMap<>();
  final SortedMap<String, Socket> sockets = new TreeMap<>();
  final SortedMap<String, Docker> containers = new TreeMap<>();
  final List<Line> log = new ArrayList<>();
  final List<Line> kills = new ArrayList<>();
  final Map<String, MountTrouble> mountTroubles = new TreeMap<>();

  /** The bytes in use, by path. */
  final Map<String, Long> used = new TreeMap<>();

  /** The keys of a VM's further disks, by path. */
  final Map<String, String> disks = new TreeMap<>();

  long clockAhead;
  String installedBy = "";

  private final ContainerSystem system;
  private long millis;

  Applications(ContainerSystem system) {
    this.system = system;
  }

  /** Sets the time of all that is planted from now on. */
  public Applications at(long nowMillis) {
    millis = nowMillis;
    return this;
  }

  /** Installs and starts a service that listens on a port. */
  public Applications serve(String service, int port) {
    return serve(service, new Socket(port, false));
  }

  /** The same for one that only listens on 127.0.0.1. */
  public Applications serveLocally(String service, int port) {
    return serve(service, new Socket(port, true));
  }

  private Applications serve(String service, Socket socket) {
    system.install(service);
    sockets.put(service, socket);
    return this;
  }

  /** Lets a service fail until it or the guest is started again. */
  public Applications fail(String service, String... lastLines) {
    return fail(service, new Failure("exit-code", false, false, millis), lastLines);
  }

  /** Lets a service crash at each of its starts, until it is {@linkplain #mend mended}. */
  public Applications loop(String service, String... lastLines) {
    return fail(service, new Failure("exit-code", true, true, millis), lastLines);
  }

  /** Kills a service for lack of memory. */
  public Applications kill(String service) {
    kills.add(new Line(service, millis, ""));
    return fail(service, new Failure("oom-kill", false, false, millis));
  }

  private Applications fail(String service, Failure failure, String... lastLines) {
    system.install(service);
    system.services().remove(service);
    failures.put(service, failure);
    return log(service, lastLines);
  }

  /** True if the service is installed. */
  public boolean has(String service) {
    return system.enabled().contains(service) || system.services().contains(service);
  }

  /** In systemd's words. */
  public String state(String service) {
    return system.services().contains(service)
        ? "active"
        : failures.containsKey(service) ? "failed" : "inactive";
  }

  public void stop(String service) {
    system.services().remove(service);
  }

  /** Returns false if it crashes again. */
  public boolean start(String service) {
    Failure failure = failures.get(service);
    if (failure != null && failure.lasting()) {
      return false;
    }
    failures.remove(service);
    system.services().remove(service);
    system.services().add(service);
    return true;
  }

  public Applications mend(String service) {
    if (failures.remove(service) != null && !system.services().contains(service)) {
      system.services().add(service);
    }
    return this;
  }

  /**
   * @param writer a service, or {@code docker:NAME}
   */
  public Applications log(String writer, String... lines) {
    for (String line : lines) {
      log.add(new Line(writer, millis, line));
    }
    return this;
  }

  /** Starts a Docker container, and Docker if need be. */
  public Applications container(String name) {
    system.install("docker");
    containers.put(name, new Docker("running", 0, 0, millis));
    return this;
  }

  /** Ends a Docker container for good. */
  public Applications crash(String name, int exitCode, String... lastLines) {
    container(name);
    containers.put(name, new Docker("exited", exitCode, 0, millis));
    return log("docker:" + name, lastLines);
  }

  /** The names of the Docker containers that run. */
  public List<String> runningContainers() {
    return containers.entrySet().stream()
        .filter(
            one -> one.getValue().state().equals("running") && system.services().contains("docker"))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Mounts a VM's further disk, such as {@code scsi1}. */
  public Applications mount(String disk, String path) {
    disks.put(path, disk);
    return this;
  }

  /** Sets the bytes in use on a mount point or further disk; see {@link Guest#filled} for root. */
  public Applications fill(String path, long bytes) {
    used.put(path, bytes);
    return this;
  }

  public Applications spoil(String path, MountTrouble trouble) {
    mountTroubles.put(path, trouble);
    return this;
  }

  /** Sets a VM's clock wrong. */
  public Applications clockAhead(long seconds) {
    clockAhead = seconds;
    return this;
  }

  /**
   * @param installer {@code community} for a community script, or the folder of a compose file
   */
  public Applications installedBy(String installer) {
    installedBy = installer;
    return this;
  }

  void started() {
    failures.values().removeIf(failure -> !failure.lasting());
    system.services().removeAll(failures.keySet());
    kills.clear();
  }

  Applications copyFor(ContainerSystem other) {
    var copy = new Applications(other);
    copy.failures.putAll(failures);
    copy.sockets.putAll(sockets);
    copy.containers.putAll(containers);
    copy.log.addAll(log);
    copy.kills.addAll(kills);
    copy.mountTroubles.putAll(mountTroubles);
    copy.used.putAll(used);
    copy.disks.putAll(disks);
    copy.clockAhead = clockAhead;
    copy.installedBy = installedBy;
    return copy;
  }
}
