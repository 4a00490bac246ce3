package pivm.simulator.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;

/** The operating system in a container: packages, services and any upgrade in progress. */
public final class ContainerSystem {
  private static final List<String> ALWAYS = List.of("cron", "dbus", "ssh");

  /**
   * The services that have open ports in Debian's default configuration. Databases only accept
   * local connections.
   */
  private static final Map<String, Integer> PORTS =
      Map.of("apache2", 80, "caddy", 80, "lighttpd", 80, "nginx", 80, "ssh", 22);

  /** Problems that can be simulated. */
  public enum Trouble {
    NONE,
    NO_NETWORK,
    NO_DNS,
    NO_SPACE,
    /** Not even the files of an upgrade can be written. */
    FULL_DISK,
    /** Another process permanently holds the package manager's lock. */
    LOCKED,
    /** The package manager was interrupted and can't be repaired. */
    BROKEN,
    /** A package script fails during the installation. */
    FAILS,
    /** A service doesn't start after the upgrade. */
    LOSES_SERVICE,
    /** The upgrade restarts Docker, and one of its containers has no restart policy. */
    STOPS_DOCKER_CONTAINER,
    /** The upgrade would remove the main application. */
    REMOVES,
    /** The upgrade never ends. */
    HANGS
  }

  private final String id;
  private String name;
  private final String manager;
  private SortedMap<String, String> packages = new TreeMap<>();
  private final SortedMap<String, String> newer = new TreeMap<>();
  private SortedMap<String, String> fetched = new TreeMap<>();
  private final List<String> fixes = new ArrayList<>();
  private final List<String> services = new ArrayList<>();
  private final List<String> installed = new ArrayList<>();
  private final Map<String, SortedMap<String, String>> saved = new HashMap<>();
  private final Map<String, Applications> savedApplications = new HashMap<>();
  private Applications applications = new Applications(this);
  private Trouble trouble = Trouble.NONE;
  private long seconds = 30;
  private @Nullable Upgrade upgrade;
  private boolean healthy = true;
  private Duration warmUp = Duration.ZERO;
  private boolean rootOnLvm;
  private boolean sealed;
  private int begun;
  private @Nullable String restart;

  /**
   * An upgrade.
   *
   * @param before the packages at its start
   */
  public record Upgrade(
      String name,
      long beganMillis,
      Duration takes,
      SortedMap<String, String> before,
      List<String> services) {}

  /**
   * The first-boot set-up of a system.
   *
   * @param script the text of the script; empty for none
   */
  public record Setup(String name, long beganMillis, List<String> packages, String script) {}

  private final List<String> updateCommands = new ArrayList<>();

  /** The command that followed the packages in each upgrade; empty for none. */
  public List<String> updateCommands() {
    return updateCommands;
  }

  private final List<Setup> setups = new ArrayList<>();

  private final Map<Long, Spawned> processes = new HashMap<>();
  private long pid = 999;
  private boolean allowsExec = true;
  private final SortedMap<String, GuestFile> files = new TreeMap<>();
  private final Map<String, Map<String, GuestFile>> savedFiles = new HashMap<>();

  /** Its files by their absolute paths. A folder exists if it has one. */
  public SortedMap<String, GuestFile> files() {
    return files;
  }

  /** False if its agent runs no commands, as in the Red Hat family. */
  public boolean allowsExec() {
    return allowsExec;
  }

  public void allowsExec(boolean allowed) {
    allowsExec = allowed;
  }

  /** A process that the guest agent has started. */
  public interface Spawned {
    /** Returns the agent's report of its end; null while it runs. */
    @Nullable Doc end();

    void stop();
  }

  /** Records a process, and returns its id. */
  public long spawn(Spawned process) {
    processes.put(++pid, process);
    return pid;
  }

  /** The processes that the guest agent started and hasn't yet reported as exited. */
  public Map<Long, Spawned> processes() {
    return processes;
  }

  /** All set-ups that were started. */
  public List<Setup> setups() {
    return setups;
  }

  ContainerSystem(int vmid, String ostype) {
    this.id = ostype.equals("unmanaged") ? "plan9" : ostype;
    this.name =
        switch (id) {
          case "debian" -> "Debian GNU/Linux 13 (trixie)";
          case "alpine" -> "Alpine Linux v3.22";
          case "ubuntu" -> "Ubuntu 24.04 LTS";
          default -> id;
        };
    this.manager =
        switch (id) {
          case "debian", "ubuntu" -> "apt";
          case "alpine" -> "apk";
          case "fedora", "centos" -> "dnf";
          case "archlinux" -> "pacman";
          case "opensuse" -> "zypper";
          default -> "none";
        };
    packages.put("base-files", "13.8");
    packages.put("libc6", "2.41-12");
    packages.put("openssl", "3.5.1-1");
    packages.put("tzdata", "2026a-0");
    newer.put("openssl", "3.5.4-1");
    newer.put("tzdata", "2026b-0");
    if (vmid % 3 == 0) {
      newer.put("libc6", "2.41-14");
    }
    fixes.add("openssl");
    services.addAll(ALWAYS);
    files.put("/etc/motd", GuestFile.of("Welcome to " + name + "\n"));
    files.put("/etc/os-release", GuestFile.of("PRETTY_NAME=\"" + name + "\"\nID=" + id + "\n"));
  }

  public String id() {
    return id;
  }

  public String name() {
    return name;
  }

  /** Sets the system's name in os-release. The name can be any text. */
  public void name(String other) {
    name = other;
  }

  public String manager() {
    return manager;
  }

  public SortedMap<String, String> packages() {
    return packages;
  }

  /** Names of packages whose newer version is a security update. */
  public List<String> fixes() {
    return fixes;
  }

  /** Returns the newer versions that are available but not installed. */
  public SortedMap<String, String> newer() {
    var all = new TreeMap<>(newer);
    all.entrySet().removeIf(entry -> entry.getValue().equals(packages.get(entry.getKey())));
    return all;
  }

  /** Makes a newer version of a package available. */
  public void publish(String packageName, String version) {
    packages.putIfAbsent(packageName, "1");
    newer.put(packageName, version);
  }

  public Trouble trouble() {
    return trouble;
  }

  public void trouble(Trouble other) {
    trouble = other;
  }

  /** True if a VM's root file system is a logical volume, on a partition after {@code /boot}. */
  public boolean isRootOnLvm() {
    return rootOnLvm;
  }

  public void rootOnLvm(boolean onLvm) {
    rootOnLvm = onLvm;
  }

  /** The duration of an upgrade. */
  public long seconds() {
    return seconds;
  }

  public void seconds(long other) {
    seconds = other;
  }

  /** The running services. */
  public List<String> services() {
    return services;
  }

  /** Installs a package and starts the service that has the same name. */
  public void install(String one) {
    if (packages.putIfAbsent(one, "1") == null) {
      services.add(one);
      installed.add(one);
    }
  }

  /** Returns true if a service accepts connections on a port. */
  public boolean listens(int port) {
    return healthy
        && services.stream()
            .anyMatch(one -> new Applications.Socket(port, false).equals(socket(one)));
  }

  Applications.@Nullable Socket socket(String service) {
    Integer usual = PORTS.get(service);
    return applications.sockets.getOrDefault(
        service, usual == null ? null : new Applications.Socket(usual, false));
  }

  /** The services that start with the system. */
  List<String> enabled() {
    return Stream.concat(ALWAYS.stream(), installed.stream()).toList();
  }

  public Applications applications() {
    return applications;
  }

  /** How long its services keep a connection waiting after a start. */
  public Duration warmUp() {
    return warmUp;
  }

  public void warmUp(Duration other) {
    warmUp = other;
  }

  /** Returns true if health checks succeed. */
  public boolean isHealthy() {
    return healthy;
  }

  public void healthy(boolean on) {
    healthy = on;
  }

  public @Nullable Upgrade upgrade() {
    return upgrade;
  }

  /** The number of upgrades that were started. */
  public int begun() {
    return begun;
  }

  public void begin(String upgradeName, long nowMillis, Duration takes) {
    begun++;
    fetched = newer();
    upgrade =
        new Upgrade(upgradeName, nowMillis, takes, new TreeMap<>(packages), List.copyOf(services));
  }

  /** The reason why a restart is recommended; null if no restart is recommended. */
  public @Nullable String restart() {
    return restart;
  }

  public void restart(String reason) {
    restart = reason;
  }

  /** Installs the available versions. */
  public void install() {
    fetched = newer();
    finishUpgrade();
  }

  /** Installs the versions that were available when the upgrade began. */
  void finishUpgrade() {
    packages.putAll(fetched);
    if (trouble == Trouble.LOSES_SERVICE) {
      services.remove("ssh");
    }
  }

  void started() {
    sealed = false;
    restart = null;
    processes.clear();
    if (trouble != Trouble.LOSES_SERVICE) {
      services.clear();
      services.addAll(ALWAYS);
      services.addAll(installed);
    }
    applications.started();
  }

  /** Returns the copy of the system that a backup would contain. */
  public ContainerSystem copy() {
    var copy = new ContainerSystem(1, id);
    copy.packages = new TreeMap<>(packages);
    copy.newer.putAll(newer);
    copy.files.clear();
    copy.files.putAll(files);
    copy.installed.addAll(installed);
    copy.services.addAll(installed);
    copy.applications = applications.copyFor(copy);
    copy.trouble = trouble;
    copy.seconds = seconds;
    copy.healthy = healthy;
    return copy;
  }

  /** Saves the state for a snapshot. */
  public void save(String snapshot) {
    saved.put(snapshot, new TreeMap<>(packages));
    savedFiles.put(snapshot, Map.copyOf(files));
    savedApplications.put(snapshot, applications.copyFor(this));
  }

  public Map<String, GuestFile> filesIn(String snapshot) {
    return savedFiles.getOrDefault(snapshot, Map.of());
  }

  /** Restores the state of a snapshot. */
  public void restore(String snapshot) {
    SortedMap<String, String> then = saved.get(snapshot);
    if (then != null) {
      packages = new TreeMap<>(then);
      files.clear();
      files.putAll(savedFiles.getOrDefault(snapshot, Map.of()));
    }
    applications = savedApplications.getOrDefault(snapshot, applications).copyFor(this);
    upgrade = null;
    if (!services.contains("ssh")) {
      services.add("ssh");
    }
  }

  /** Removes its machine id and host keys, which its next start makes anew. */
  public void seal() {
    sealed = true;
  }

  public boolean isSealed() {
    return sealed;
  }
}
