package pivm.simulator.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Digests;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;

/** The complete state of the cluster. Callers must hold the cluster's lock. */
public final class Cluster {

  /** The time from when a guest starts until it reads its cloud-init drive. */
  private static final Duration BOOT = Duration.ofSeconds(10);

  private final Map<String, String> privateFiles = new TreeMap<>();
  private final String name;
  private final CertificateAuthority authority;
  private final long createdSeconds;
  private final SimulatedTime time;
  private final SeededRandom random;
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final TreeMap<Integer, Guest> guests = new TreeMap<>();
  private final Storages storages;
  private final Tasks tasks;
  private final Statistics statistics;
  private final Access access;
  private final Catalogue catalogue = new Catalogue();
  private final TreeMap<String, Pool> pools = new TreeMap<>();
  private final TreeMap<String, HaResource> haResources = new TreeMap<>();
  private @Nullable Disarming disarming;
  private final Map<String, Doc> haRules = new LinkedHashMap<>();
  private final TreeMap<String, String> options = new TreeMap<>();
  private final Map<String, Map<String, String>> backupJobs = new TreeMap<>();
  private final Settings settings = new Settings();
  private final FirewallFiles firewall = new FirewallFiles();
  private final Ceph ceph = new Ceph();
  private final List<Note> notes = new ArrayList<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private final Set<String> newerKeys = new TreeSet<>();
  private final Set<Integer> usedVmids = new TreeSet<>();
  private final Replication replication;
  private QuorumDevice quorumDevice = QuorumDevice.NONE;
  private boolean quorumLost;
  private boolean guestsCooperate = true;
  private long changes = 1;

  public Cluster(String name, SimulatedTime time, long seed) {
    this.name = name;
    this.time = time;
    String identity = name + seed + " " + time.millis();
    this.authority = new CertificateAuthority("authority of " + identity);
    this.createdSeconds = time.seconds();
    this.random = new SeededRandom(seed);
    this.storages = new Storages(time);
    this.tasks = new Tasks(this);
    this.statistics = new Statistics(this);
    this.access = new Access(this);
    this.replication = new Replication(this);
  }

  /** The creation time in seconds since 1970. */
  public long createdSeconds() {
    return createdSeconds;
  }

  /** The downloads that are available by name. */
  public Catalogue catalogue() {
    return catalogue;
  }

  public String name() {
    return name;
  }

  /**
   * Guest config keys that aren't in the API table because they come from a newer Proxmox VE
   * version. They accept any value.
   */
  public Set<String> newerKeys() {
    return newerKeys;
  }

  public CertificateAuthority authority() {
    return authority;
  }

  public SimulatedTime time() {
    return time;
  }

  /** An entry in the cluster log that doesn't come from a task. */
  public record Note(long seconds, String node, String user, String text) {}

  public void note(String node, String user, String text) {
    notes.add(new Note(time.seconds(), node, user, text.replace("\n", "#010")));
  }

  public List<Note> notes() {
    return List.copyOf(notes);
  }

  public SeededRandom random() {
    return random;
  }

  public Storages storages() {
    return storages;
  }

  public Replication replication() {
    return replication;
  }

  public Tasks tasks() {
    return tasks;
  }

  /** The latest statistics of all guests. */
  public Statistics statistics() {
    return statistics;
  }

  public Access access() {
    return access;
  }

  public Map<String, Pool> pools() {
    return pools;
  }

  /**
   * The state of a disarmed HA manager.
   *
   * @param doneMillis the time at which all watchdogs are released
   */
  public record Disarming(String mode, long doneMillis) {}

  /** Returns null while HA is armed. */
  public @Nullable Disarming disarming() {
    return disarming;
  }

  public void disarming(@Nullable Disarming state) {
    disarming = state;
  }

  /** True if HA is disarmed and lets users control HA-managed guests directly. */
  public boolean isHaIgnoring() {
    return disarming != null && disarming.mode().equals("ignore");
  }

  public Map<String, HaResource> haResources() {
    return haResources;
  }

  public Map<String, Doc> haRules() {
    return haRules;
  }

  /** The datacenter options in datacenter.cfg. */
  public Map<String, String> options() {
    return options;
  }

  public Map<String, Map<String, String>> backupJobs() {
    return backupJobs;
  }

  /** Settings that are stored but have no effect. */
  public Settings settings() {
    return settings;
  }

  public FirewallFiles firewall() {
    return firewall;
  }

  /** Ceph on the nodes; not installed by default. */
  public Ceph ceph() {
    return ceph;
  }

  public Collection<Node> nodes() {
    return Collections.unmodifiableCollection(nodes.values());
  }

  public Node addNode(String nodeName, int cpus, long memory) {
    int number = nodes.size() + 1;
    String print = Digests.sha1(nodeName + random.uuid()) + Digests.sha1(random.uuid());
    var node =
        new Node(
            nodeName,
            number,
            "10.213.8." + (10 + number),
            cpus,
            memory,
            time.millis() - 1_200_000,
            Digests.fingerprint(print),
            time::millis);
    nodes.put(nodeName, node);
    return node;
  }

  public @Nullable Node findNode(String nodeName) {
    return nodes.get(nodeName);
  }

  /** Returns a node by name; the node must exist. */
  public Node node(String nodeName) {
    var node = nodes.get(nodeName);
    if (node == null) {
      throw ApiError.die("no such cluster node '" + nodeName + "'");
    }
    return node;
  }

  /** A QDevice, which has one vote. */
  public enum QuorumDevice {
    NONE,
    CONNECTED,
    DISCONNECTED
  }

  public QuorumDevice quorumDevice() {
    return quorumDevice;
  }

  public void quorumDevice(QuorumDevice state) {
    quorumDevice = state;
  }

  /** Returns true if more than half of the votes are present, unless a fault removed the quorum. */
  public boolean isQuorate() {
    long online = nodes.values().stream().filter(Node::isOnline).count();
    long present = online + (online > 0 && quorumDevice == QuorumDevice.CONNECTED ? 1 : 0);
    return !quorumLost && present * 2 > nodes.size() + (quorumDevice == QuorumDevice.NONE ? 0 : 1);
  }

  public void loseQuorum(boolean lost) {
    quorumLost = lost;
  }

  /**
   * Requires quorum.
   *
   * @throws ApiError like {@code check_cfs_quorum}
   */
  public void checkQuorum() {
    if (!isQuorate()) {
      throw ApiError.die("cluster not ready - no quorum?");
    }
  }

  /**
   * Checks that it is possible to write a file that is protected by a cluster-wide lock.
   *
   * @throws ApiError without quorum
   */
  public void checkWritable(String prefix, String file) {
    if (!isQuorate()) {
      throw ApiError.die(prefix + "cfs-lock 'file-" + file + "' error: no quorum!");
    }
  }

  /**
   * Checks that a guest's configuration can be written.
   *
   * @throws ApiError without quorum
   */
  public void checkWritable(Guest guest) {
    if (!isQuorate()) {
      throw ApiError.die(
          "unable to open file '/etc/pve/"
              + configPath(guest.kind(), guest.node(), guest.vmid())
              + ".tmp."
              + node(guest.node()).nextPid()
              + "' - Permission denied");
    }
  }

  public Collection<Guest> guests() {
    return Collections.unmodifiableCollection(guests.values());
  }

  public @Nullable Guest findGuest(int vmid) {
    return guests.get(vmid);
  }

  /**
   * Returns the guest on a node that has the given type and VMID.
   *
   * @throws ApiError if its config file doesn't exist
   */
  public Guest guest(Kind kind, String node, int vmid) {
    var guest = guests.get(vmid);
    if (guest == null || guest.kind() != kind || !guest.node().equals(node)) {
      throw ApiError.die(
          "Configuration file '" + configPath(kind, node, vmid) + "' does not exist");
    }
    return guest;
  }

  static String configPath(Kind kind, String node, int vmid) {
    return "nodes/" + node + "/" + kind.folder() + "/" + vmid + ".conf";
  }

  /** Adds a guest. It doesn't appear in the statistics until they are next updated. */
  public Guest addGuest(int vmid, GuestConfig config, String node) {
    var guest = new Guest(vmid, config, node);
    guest.cooperative(guestsCooperate || guest.kind() == Kind.LXC);
    guests.put(vmid, guest);
    changed();
    return guest;
  }

  public void removeGuest(Guest guest) {
    guests.remove(guest.vmid());
    usedVmids.add(guest.vmid());
    firewall.remove(guest.vmid());
    pools.values().forEach(pool -> pool.guests().remove(guest.vmid()));
    changed();
  }

  public void moveGuest(Guest guest, String toNode) {
    guest.node(toNode);
    changed();
  }

  /**
   * Controls whether guests have a complete operating system. If they do, the operating system
   * configures the guest's network. In a VM, the system also responds to shutdown requests and to
   * the removal of devices. Containers always respond to shutdown requests.
   */
  public void guestsCooperate(boolean on) {
    guestsCooperate = on;
  }

  public boolean guestsCooperate() {
    return guestsCooperate;
  }

  /**
   * Checks that a VMID is free.
   *
   * @throws ApiError with the location of the existing guest
   */
  public void checkFree(int vmid, String prefix) {
    var guest = guests.get(vmid);
    if (guest != null) {
      throw ApiError.die(
          prefix
              + guest.kind().label()
              + " "
              + vmid
              + " already exists on node '"
              + guest.node()
              + "'");
    }
    String refusal = vmidRefusal(vmid);
    if (refusal != null) {
      throw ApiError.die(prefix + refusal);
    }
  }

  /** True if the datacenter's {@code next-id} tells Proxmox not to suggest a free VMID again. */
  public boolean skipsVmid(int vmid) {
    return optionPart("next-id", "unique", 0) == 1 && usedVmids.contains(vmid);
  }

  /** Returns why no new guest may have a free VMID (pve-guest-common, GuestID.pm); else null. */
  public @Nullable String vmidRefusal(int vmid) {
    long lower = optionPart("next-id", "lower", 100);
    long upper = optionPart("next-id", "upper", 1_000_000);
    if (optionPart("next-id", "enforce", 0) == 0) {
      return null;
    } else if (vmid < lower || vmid >= upper) {
      return "guest ID %d is %s of the next-id range"
          .formatted(
              vmid,
              vmid < lower
                  ? "below the lower boundary " + lower
                  : "not below the upper boundary " + upper);
    }
    return skipsVmid(vmid) ? "guest ID " + vmid + " was used before" : null;
  }

  /** Returns a number from a datacenter option that is a property string. */
  public long optionPart(String option, String part, long otherwise) {
    return Stream.of(options.getOrDefault(option, "").split(",", -1))
        .filter(one -> one.startsWith(part + "="))
        .mapToLong(one -> Long.parseLong(one.substring(part.length() + 1)))
        .findFirst()
        .orElse(otherwise);
  }

  /** Returns the pools that contain a guest or storage. A storage may be in several. */
  List<String> poolsOf(String aclPath) {
    String name = aclPath.substring(aclPath.indexOf('/', 1) + 1);
    int vmid = aclPath.matches("/vms/\\d{1,9}") ? Integer.parseInt(name) : 0;
    return pools().entrySet().stream()
        .filter(pool ->
            aclPath.startsWith("/storage/")
                ? pool.getValue().storages().contains(name)
                : pool.getValue().guests().contains(vmid))
        .map(Map.Entry::getKey)
        .toList();
  }

  public @Nullable HaResource haOf(Guest guest) {
    return haResources.get((guest.kind() == Kind.QEMU ? "vm:" : "ct:") + guest.vmid());
  }

  public String macPrefix() {
    return options.getOrDefault("mac_prefix", "BC:24:11");
  }

  public void startProcess(Guest guest) {
    guest.plugCards(firewall().runsNftables(guest.node()));
    guest.started(time.millis(), node(guest.node()).nextPid());
    if ("/bin/false".equals(guest.config().get("entrypoint"))) {
      // A container stops when its first process ends.
      int pid = guest.pid();
      time.after(
          Duration.ofSeconds(3),
          () -> {
            if (guest.pid() == pid) {
              guest.stopped();
              changed();
            }
          });
    }
    if (guest.cloudInit() != null) {
      long started = guest.startedMillis();
      time.after(
          BOOT,
          () -> {
            if (guest.startedMillis() == started) {
              guest.initialise(time.millis());
            }
          });
    }
    changed();
  }

  /**
   * Gives a migrated guest a process on its new node. Its system runs on, but its uptime is new.
   */
  public void replaceProcess(Guest guest) {
    guest.plugCards(firewall().runsNftables(guest.node()));
    guest.replaceProcess(time.millis(), node(guest.node()).nextPid());
  }

  /** Gives a hibernated VM a process. Its system doesn't boot. */
  public void resumeProcess(Guest guest) {
    guest.resumed(time.millis());
    replaceProcess(guest);
    changed();
  }

  /** Notifies the listeners that keep a copy of the cluster's state. */
  public void changed() {
    changes++;
    listeners.forEach(Runnable::run);
  }

  /** A counter that increases with each change. */
  public long changes() {
    return changes;
  }

  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public String toString() {
    return name + " with " + nodes.keySet() + " at " + time.now();
  }

  /**
   * The files below {@code /etc/pve} that only their text stands for, such as {@code
   * priv/storage/pbs.enc}.
   */
  public Map<String, String> privateFiles() {
    return privateFiles;
  }
}
