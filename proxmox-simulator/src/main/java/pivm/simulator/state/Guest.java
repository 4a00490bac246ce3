package pivm.simulator.state;

import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;

/** A VM or container. */
public final class Guest {
  private boolean archDeleted;
  private final int vmid;
  private final GuestConfig config;
  private String node;
  private long startedMillis = -1;
  private long processMillis;
  private int pid;
  private Map<String, String> startedUnderNftables = Map.of();
  private int memoryPercent;
  private long mostNeeded = Long.MAX_VALUE;
  private boolean paused;
  private boolean frozen;
  private boolean cooperative = true;
  private Predicate<Guest> failsToStart = _ -> false;
  private Predicate<Guest> unhealthy = _ -> false;
  private boolean full;
  private long filled;
  private long unusedDisk;
  private @Nullable ExtraLoad extraLoad;
  private @Nullable Workload workload;
  private @Nullable String fileLock;
  private @Nullable ContainerSystem system;
  private @Nullable CloudInit cloudInit;
  private String instance = "";
  private final RunningSystem running = new RunningSystem(this);

  Guest(int vmid, GuestConfig config, String node) {
    this.vmid = vmid;
    this.config = config;
    this.node = node;
    this.memoryPercent = 30 + vmid % 40;
  }

  public int vmid() {
    return vmid;
  }

  public Kind kind() {
    return config.kind();
  }

  public GuestConfig config() {
    return config;
  }

  /** The guest's current node. */
  public String node() {
    return node;
  }

  void node(String name) {
    node = name;
  }

  public String name() {
    return kind() == Kind.QEMU
        ? config.get("name", "VM " + vmid)
        : config.get("hostname", "CT" + vmid);
  }

  public boolean isRunning() {
    return startedMillis >= 0;
  }

  /** The start time of its process, which a live migration replaces; negative if it has none. */
  long processMillis() {
    return isRunning() ? processMillis : -1;
  }

  /** The start time; negative if the guest isn't running. */
  public long startedMillis() {
    return startedMillis;
  }

  /**
   * The content of a VM's cloud-init drive.
   *
   * @param meta includes the instance ID
   * @param vendor added to the user data
   */
  public record CloudInit(String meta, String vendor) {}

  public @Nullable CloudInit cloudInit() {
    return cloudInit;
  }

  public void cloudInit(CloudInit written) {
    cloudInit = written;
  }

  /** The operating system in the guest; for a VM, always Debian. */
  public ContainerSystem system() {
    ContainerSystem known = system;
    if (known == null) {
      String os = kind() == Kind.LXC ? config.get("ostype", "debian") : "debian";
      known = new ContainerSystem(vmid, os);
      system = known;
    }
    return known;
  }

  public RunningSystem running() {
    return running;
  }

  public Inside inside() {
    return running.inside();
  }

  /** Replaces the guest's operating system with the one from a backup. */
  public void restored(Volume backup) {
    ContainerSystem saved = backup.savedSystem;
    system = saved == null ? null : saved.copy();
  }

  /** True while the guest agent has frozen the file systems. */
  public boolean isFrozen() {
    return frozen;
  }

  public void frozen(boolean on) {
    frozen = on;
  }

  public boolean isPaused() {
    return paused;
  }

  public void paused(boolean on) {
    paused = on;
  }

  public void started(long nowMillis, int newPid) {
    startedMillis = nowMillis;
    processMillis = nowMillis;
    pid = newPid;
    paused = false;
    running.boot();
    if (system != null) {
      system.started();
    }
  }

  /** Runs cloud-init, which processes its drive once for each instance ID. */
  void initialise(long nowMillis) {
    if (cloudInit != null && !instance.equals(cloudInit.meta())) {
      instance = cloudInit.meta();
      FirstBoot.run(cloudInit.vendor(), system(), nowMillis);
    }
  }

  public void stopped() {
    startedMillis = -1;
    pid = 0;
    paused = false;
  }

  public int pid() {
    return pid;
  }

  void resumed(long nowMillis) {
    startedMillis = nowMillis;
  }

  void replaceProcess(long nowMillis, int newPid) {
    processMillis = nowMillis;
    pid = newPid;
  }

  /** The age of its process in seconds (qemu-server, src/PVE/QemuServer.pm {@code vmstatus}). */
  public long uptime(long nowMillis) {
    return isRunning() ? (nowMillis - processMillis) / 1000 : 0;
  }

  /**
   * Returns true if the operating system responds to shutdown requests and to the removal of
   * devices.
   */
  public boolean isCooperative() {
    return cooperative;
  }

  public void cooperative(boolean on) {
    cooperative = on;
  }

  /** True if each start fails, for a reason that nothing shows. */
  public boolean failsToStart() {
    return failsToStart.test(this);
  }

  public void failsToStart(boolean on) {
    failsToStartIf(_ -> on);
  }

  /** Lets its starts fail while a condition holds, such as a value in its config. */
  public void failsToStartIf(Predicate<Guest> condition) {
    failsToStart = condition;
  }

  /** True if a VM's agent doesn't answer, or a container's health command fails. */
  public boolean isUnhealthy() {
    return unhealthy.test(this);
  }

  public void unhealthyIf(Predicate<Guest> condition) {
    unhealthy = condition;
  }

  /** Returns true if the guest's root file system is full. */
  public boolean isFull() {
    return full;
  }

  public void full(boolean on) {
    full = on;
    filled = 0;
  }

  /** The bytes of data in the root file system; 0 for the usual amount. */
  public long filled() {
    return filled;
  }

  public void filled(long bytes) {
    filled = bytes;
  }

  /** Extends the root file system to the whole boot disk. Its data stays. */
  public void growFileSystem() {
    if (full) {
      filled = bootDiskSize() - unusedDisk();
    }
    full = false;
    unusedDisk(0);
  }

  /** Returns the number of bytes on a VM's boot disk that aren't part of the file system yet. */
  public long unusedDisk() {
    return unusedDisk;
  }

  public void unusedDisk(long bytes) {
    unusedDisk = bytes;
  }

  /** Additional load; null if there is none. */
  public @Nullable ExtraLoad extraLoad() {
    return extraLoad;
  }

  public void extraLoad(@Nullable ExtraLoad load) {
    extraLoad = load;
  }

  /** Returns true if a task holds the lock file. */
  public boolean isFileLocked() {
    return fileLock != null;
  }

  public void lockFile(String holder) {
    fileLock = holder;
  }

  /** Releases the lock file if the task holds it. */
  public void unlockFile(String holder) {
    if (holder.equals(fileLock)) {
      fileLock = null;
    }
  }

  public boolean isTemplate() {
    return config.flag("template");
  }

  public @Nullable String lock() {
    return config.get("lock");
  }

  /**
   * Checks that the configuration has no lock.
   *
   * @throws ApiError with the name of the lock
   */
  public void checkLock() {
    var lock = lock();
    if (lock != null) {
      throw ApiError.die(kind().label() + " is locked (" + lock + ")");
    }
  }

  /**
   * Checks that the guest isn't protected.
   *
   * @throws ApiError that starts with the given text
   */
  public void checkProtection(String errorPrefix) {
    if (config.flag("protection")) {
      throw ApiError.die(errorPrefix + " - protection mode enabled");
    }
  }

  /** The displayed number of CPUs, capped at the node's CPU count. */
  public long cpus(int nodeCpus) {
    if (kind() == Kind.LXC) {
      long cores = config.number("cores", config.number("cpulimit", 0));
      return cores == 0 ? nodeCpus : cores;
    }
    long cpus = config.number("sockets", 1) * config.number("cores", 1);
    return config.number("vcpus", Math.min(cpus, nodeCpus));
  }

  /** Configured memory in bytes. */
  public long memory() {
    var memory = config.get("memory", "512");
    return Long.parseLong(memory.startsWith("current=") ? memory.substring(8) : memory) << 20;
  }

  /** Returns null if the guest's load only depends on its VMID and {@link #memoryPercent}. */
  public @Nullable Workload workload() {
    return workload;
  }

  public void workload(Workload other) {
    workload = other;
  }

  /** Call this before its memory changes: a guest doesn't need more because it is given more. */
  public void keepMemoryNeed() {
    if (mostNeeded == Long.MAX_VALUE) {
      mostNeeded = memory();
    }
  }

  /** Returns the bytes that a guest without a workload uses under a limit. */
  public long memoryUnder(long limit) {
    return Math.min(limit * memoryPercent / 100, mostNeeded);
  }

  /** Sets how much of its memory the guest uses while it runs. */
  public void memoryPercent(int percent) {
    memoryPercent = percent;
  }

  /** The size of the boot disk or root file system in bytes; 0 if there is none. */
  public long bootDiskSize() {
    if (kind() == Kind.LXC) {
      return Math.max(0, Drive.parse(config.get("rootfs", "none,size=4G")).size());
    }
    var boot = bootDisk();
    return boot == null ? 0 : Drive.parse(config.get(boot, "none")).size();
  }

  /** The key of the first disk in the boot order. */
  public @Nullable String bootDisk() {
    var boot = config.get("boot");
    if (boot == null) {
      return null;
    }
    if (boot.startsWith("order=")) {
      for (String device : boot.substring("order=".length()).split("[;,]")) {
        var value = config.get(device);
        if (Keys.isDrive(Kind.QEMU, device) && value != null && !Drive.parse(value).isCdrom()) {
          return device;
        }
      }
    } else {
      return config.get("bootdisk");
    }
    return null;
  }

  /**
   * Returns true if a container's {@code arch} was deleted. A seeded container needn't have one.
   */
  public boolean lacksArch() {
    return archDeleted && !config().has("arch");
  }

  public void archDeleted() {
    archDeleted = true;
  }

  void plugCards(boolean nftables) {
    startedUnderNftables = nftables ? Map.copyOf(config.values()) : Map.of();
  }

  /** A card that was plugged in under nftables has none, until it changes or the guest restarts. */
  public boolean hasFirewallBridge(String card) {
    String text = config.get(card, "");
    return text.contains("firewall=1") && !text.equals(startedUnderNftables.get(card));
  }
}
