package pivm.simulator.state;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;

/** A node of the cluster. */
public final class Node {
  private final Set<String> temporaryBridges = new TreeSet<>();
  private final String name;
  private final int number;
  private final String address;
  private final Map<Integer, String> links = new TreeMap<>();
  private String version = "9.2.11";
  private int cpus;
  private final Hardware hardware = new Hardware();
  private long memory;
  private long bootedMillis;
  private final String fingerprint;
  private final NodeNetwork network;
  private final Map<String, String> dns = new LinkedHashMap<>();
  private final Set<String> failedServices = ConcurrentHashMap.newKeySet();
  private final Set<String> kernels = ConcurrentHashMap.newKeySet();
  private final LongSupplier clock;
  private long offlineSince;
  private boolean online = true;
  private @Nullable String unreachable;
  private boolean lost;
  private boolean kvm = true;
  private int lastPid = 1000;
  private int boots = 1;
  private final List<JournalLine> journal = new CopyOnWriteArrayList<>();
  private final HostSystem host = new HostSystem();
  private boolean maintenance;
  private final ContainerSystem system = new ContainerSystem(0, "debian");
  private final Disks disks;
  private String timeZone = "Etc/UTC";
  private final List<String> pathsExcludedFromBackups = new ArrayList<>();
  private final PackageSources packageSources = new PackageSources();
  private final Set<String> stoppedServices = ConcurrentHashMap.newKeySet();
  private @Nullable Certificate certificate;

  Node(
      String name,
      int number,
      String address,
      int cpus,
      long memory,
      long bootedMillis,
      String fingerprint,
      LongSupplier clock) {
    this.clock = clock;
    disks = new Disks(number);
    kernels.add(RUNNING_KERNEL);
    this.name = name;
    this.number = number;
    this.address = address;
    links.put(0, address);
    this.cpus = cpus;
    this.memory = memory;
    this.bootedMillis = bootedMillis;
    this.fingerprint = fingerprint;
    network = new NodeNetwork(name, address);
    dns.put("search", "lab.example");
    dns.put("dns1", "10.213.7.1");
    logBoot();
  }

  /**
   * A line of the system log.
   *
   * @param unit empty for the kernel
   * @param text with its sender: {@code systemd[1]: Started cron.service}
   */
  public record JournalLine(long seconds, int boot, String unit, String text) {}

  public List<JournalLine> journal() {
    return List.copyOf(journal);
  }

  public void log(long seconds, String unit, String text) {
    journal.add(new JournalLine(seconds, boots, unit, text));
  }

  private void logBoot() {
    log(bootedMillis / 1000, "", "kernel: Linux version " + RUNNING_KERNEL);
  }

  /** The version of the running kernel. */
  public static final String RUNNING_KERNEL = "6.17.2-1-pve";

  public String name() {
    return name;
  }

  /** The node ID in corosync. */
  public int number() {
    return number;
  }

  public String address() {
    return address;
  }

  /** The addresses or host names of Corosync's links, by number. The map can be changed. */
  public Map<Integer, String> links() {
    return links;
  }

  public int cpus() {
    return cpus;
  }

  public void cpus(int count) {
    cpus = count;
  }

  public Hardware hardware() {
    return hardware;
  }

  public HostSystem host() {
    return host;
  }

  /** In bytes. */
  public long memory() {
    return memory;
  }

  /** Changes the installed memory, in bytes. */
  public void memory(long bytes) {
    memory = bytes;
  }

  public String fingerprint() {
    return fingerprint;
  }

  /** The node's operating system. */
  public ContainerSystem system() {
    return system;
  }

  /** The custom certificate of the web interface; null for the default one. */
  public @Nullable Certificate certificate() {
    return certificate;
  }

  public void certificate(@Nullable Certificate other) {
    certificate = other;
  }

  /** The stopped services; mutable. */
  public Set<String> stoppedServices() {
    return stoppedServices;
  }

  /** The name in the tz database. */
  public String timeZone() {
    return timeZone;
  }

  public ZoneId zone() {
    return ZoneId.of(timeZone);
  }

  public void timeZone(String zone) {
    timeZone = zone;
  }

  /** The values of {@code exclude-path} in {@code /etc/vzdump.conf}. */
  public List<String> pathsExcludedFromBackups() {
    return pathsExcludedFromBackups;
  }

  public Disks disks() {
    return disks;
  }

  /** The package repositories. */
  public PackageSources packageSources() {
    return packageSources;
  }

  public long bootedMillis() {
    return bootedMillis;
  }

  /** The number of starts. */
  public int boots() {
    return boots;
  }

  /** Marks the node as started. */
  public void booted(long nowMillis) {
    bootedMillis = nowMillis;
    boots++;
    logBoot();
    system.started();
    host.boot();
    online(true);
    unreachable(null);
  }

  /** Returns true if the node is in maintenance mode, so that HA doesn't run any services on it. */
  public boolean inMaintenance() {
    return maintenance;
  }

  public void maintenance(boolean on) {
    maintenance = on;
  }

  /** Returns true if the node is online in corosync. */
  public boolean isOnline() {
    return online;
  }

  public void online(boolean on) {
    if (online && !on) {
      offlineSince = clock.getAsLong();
    }
    online = on;
  }

  /**
   * Returns true if the node's latest statistics are still in use. They are kept for up to five
   * minutes after the node goes offline.
   */
  public boolean isFresh() {
    return online || clock.getAsLong() - offlineSince < 300_000;
  }

  /** The reason why other nodes can't forward calls to this one; null if they can. */
  public @Nullable String unreachable() {
    return unreachable;
  }

  /**
   * Makes the node's API unreachable or reachable.
   *
   * @param reason such as {@code 595 No route to host}; null to make it reachable
   */
  public void unreachable(@Nullable String reason) {
    unreachable = reason;
  }

  public boolean hasKvm() {
    return kvm;
  }

  public void kvm(boolean on) {
    kvm = on;
  }

  /** The failed systemd services; mutable. */
  public Set<String> failedServices() {
    return failedServices;
  }

  /**
   * The installed kernels, including the running one. If a newer kernel is installed, it is used
   * after the next reboot.
   */
  public Set<String> kernels() {
    return kernels;
  }

  /** The network configuration. */
  public NodeNetwork network() {
    return network;
  }

  /**
   * Activates the interfaces file. If the node's own address no longer works, the node becomes
   * unreachable.
   *
   * @throws ApiError if a reload error was configured
   */
  public void reloadNetwork() {
    boolean placed = lost || network.answersAt(address);
    try {
      network.reload();
    } finally {
      boolean reachable = network.answersAt(address);
      if (placed && reachable == lost) {
        lost = !reachable;
        unreachable = reachable ? null : "No route to host";
        online(reachable);
      }
    }
  }

  /** Adds a bridge without ports to the network configuration, and activates it. */
  public void addBridge(String bridge) {
    network.file(
        network.file()
            + "\nauto "
            + bridge
            + "\niface "
            + bridge
            + " inet manual\n\tbridge-ports none\n");
    reloadNetwork();
  }

  /** The active network interfaces by name, with their settings. */
  public Map<String, Doc> interfaces() {
    return network.inUse().interfaces();
  }

  /** Bridges that were created with {@code ip link}, and aren't in any configuration. */
  public Set<String> temporaryBridges() {
    return temporaryBridges;
  }

  public Map<String, String> dns() {
    return dns;
  }

  /** Seconds since the node booted. */
  public long uptime(long nowMillis) {
    return Math.max(0, (nowMillis - bootedMillis) / 1000);
  }

  int nextPid() {
    lastPid += 3;
    return lastPid;
  }

  /** Clock ticks since boot, as used in UPIDs. */
  long ticks(long nowMillis) {
    return Math.max(0, (nowMillis - bootedMillis) / 10);
  }

  public String version() {
    return version;
  }

  /** Makes the node play the first edition of another release: {@code 9.0.3} or {@code 9.1.1}. */
  public void version(String other) {
    version = other;
  }

  /** Returns the version without its last number: {@code 9.2}. */
  public String release() {
    return version.substring(0, version.lastIndexOf('.'));
  }

  public boolean isBefore(String release) {
    return release().compareTo(release) < 0;
  }
}
