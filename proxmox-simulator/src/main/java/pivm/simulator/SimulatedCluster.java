package pivm.simulator;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import pivm.simulator.api.Api;
import pivm.simulator.api.PublishedSchema;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.api.guest.BackupScheduler;
import pivm.simulator.command.Caller;
import pivm.simulator.command.ClusterFiles;
import pivm.simulator.command.NodeShell;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Kind;
import pivm.simulator.config.LxcLines;
import pivm.simulator.settings.Tables;
import pivm.simulator.state.Access;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.FirewallFiles;
import pivm.simulator.state.Inside;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Task;
import pivm.simulator.state.User;
import pivm.simulator.state.Volume;

/**
 * A simulated Proxmox VE cluster that runs in this process and answers API requests. It is
 * deterministic: the same seed, requests and clock changes give the same answers.
 *
 * <p>Thread-safe; requests are processed one at a time.
 */
public final class SimulatedCluster {
  private final Cluster cluster;
  private final Api api;
  private final ReentrantLock lock = new ReentrantLock();
  private Interceptor interceptor = (request, answer) -> answer.apply(request);

  /** Intercepts requests and answers, to inject faults. */
  @FunctionalInterface
  public interface Interceptor {
    SimResponse handle(SimRequest request, Function<SimRequest, SimResponse> answer);
  }

  private SimulatedCluster(Cluster cluster) {
    this.cluster = cluster;
    this.api = new Api(cluster);
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Answers a request at the cluster's current time. */
  public SimResponse handle(SimRequest request) {
    lock.lock();
    try {
      cluster.time().catchUp();
      return interceptor.handle(request, api::handle);
    } finally {
      lock.unlock();
    }
  }

  /** Handles a call, and advances the clock until its task has ended, if it starts one. */
  public SimResponse complete(SimRequest request) {
    return with(_ -> {
      SimResponse response = handle(request);
      if (response.data() instanceof String upid && upid.startsWith("UPID:")) {
        await(upid);
      }
      return response;
    });
  }

  /**
   * Checks that the user may change the whole cluster.
   *
   * @throws pivm.simulator.state.ApiError if not, as the API would
   */
  public void authorize(SimRequest request) {
    change(c -> api.authorize(request));
  }

  /**
   * Returns the script that contains the API schema. A real node serves this script without
   * requiring a login.
   */
  public String publishedSchema() {
    return with(c -> PublishedSchema.script(c.newerKeys()));
  }

  /**
   * Returns a node's simulated commands. They run inside this process and act as the node's root
   * user. Waiting for a task advances the clock.
   */
  public NodeShell shell(String node) {
    return new NodeShell(new Root(node));
  }

  /** Advances the clock; running tasks continue. */
  public void advance(Duration duration) {
    lock.lock();
    try {
      cluster.time().advance(duration);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Advances the clock until the task has ended.
   *
   * @return its exit status
   * @throws IllegalArgumentException if the task doesn't exist
   */
  public String await(String upid) {
    lock.lock();
    try {
      Task task = cluster.tasks().find(upid);
      if (task == null) {
        throw new IllegalArgumentException("no such task: " + upid);
      }
      for (var status = task.exitStatus(); ; status = task.exitStatus()) {
        if (status != null) {
          return status;
        }
        if (!cluster.time().step()) {
          throw new IllegalStateException("nothing will end " + upid);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the cluster's current time. */
  public Instant now() {
    lock.lock();
    try {
      cluster.time().catchUp();
      return cluster.time().now();
    } finally {
      lock.unlock();
    }
  }

  /** Reads or changes the state while holding the lock. */
  public <T> T with(Function<Cluster, T> action) {
    lock.lock();
    try {
      return action.apply(cluster);
    } finally {
      lock.unlock();
    }
  }

  /** Changes the state while holding the lock. */
  public void change(Consumer<Cluster> action) {
    lock.lock();
    try {
      action.accept(cluster);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Replaces a firewall file as an editor would, unchecked. {@link FirewallFiles} has the paths.
   */
  public void loadFirewall(String path, String text) {
    change(c -> {
      c.firewall().write(path, text);
      c.changed();
    });
  }

  /** Returns what a guest really has, whatever its configuration says. */
  public Inside inside(int vmid) {
    return with(c -> Seeding.guest(c, vmid).inside());
  }

  /** Returns the text of a firewall file, which is empty if there is none. */
  public String firewallText(String path) {
    return with(c -> c.firewall().read(path));
  }

  /**
   * Adds an existing guest with its volumes.
   *
   * @param config the content of its file in {@code /etc/pve}, including snapshots
   */
  public void addGuest(Kind kind, int vmid, String node, String config, boolean running) {
    change(c -> Seeding.addGuest(c, vmid, ConfigText.read(kind, config), node, running));
  }

  /**
   * Writes a snippet.
   *
   * @param volume for example {@code local:snippets/user.yaml}
   */
  public void putSnippet(String node, String volume, String text) {
    change(c -> Seeding.putSnippet(c, node, volume, text));
  }

  /** Removes a snippet, another file or a disk if it exists, even if a guest uses it. */
  public void removeVolume(String node, String volume) {
    change(c -> Seeding.removeVolume(c, node, volume));
  }

  /** Appends a line such as {@code lxc.idmap: u 0 100000 1000} to a container's config file. */
  public void addRawLine(int vmid, String line) {
    change(c -> {
      LxcLines.append(Seeding.guest(c, vmid).config(), line);
      c.changed();
    });
  }

  /**
   * Adds a replication job with the default schedule, and runs it once.
   *
   * @return its ID
   */
  public String replicate(int vmid, String target) {
    return with(c -> Seeding.replicate(c, vmid, target).id());
  }

  /**
   * Adds a backup of a guest as it is now, dated back by the given age.
   *
   * @return the backup, which can then be marked as verified, protected, encrypted or unfinished
   */
  public Volume addBackup(int vmid, String storage, Duration age) {
    return with(c -> Backups.add(c, Seeding.guest(c, vmid), c.storages().get(storage), age));
  }

  /**
   * Writes the cluster's files in the layout of {@code /etc/pve}.
   *
   * @return the files, to be updated with {@link #refresh}
   */
  public ClusterFiles writeClusterFilesystem(Path folder) {
    var files = new ClusterFiles(folder);
    refresh(files);
    return files;
  }

  /** Updates the files in a folder. */
  public void refresh(ClusterFiles files) {
    change(files::write);
  }

  /** Lets the backup jobs run by their schedules from now on. Otherwise they never run. */
  public void runBackupJobs() {
    change(BackupScheduler::start);
  }

  /** Sets the interceptor for all requests. */
  public void intercept(Interceptor newInterceptor) {
    lock.lock();
    try {
      interceptor = newInterceptor;
    } finally {
      lock.unlock();
    }
  }

  /** Lets a moment pass, for a command that waits for a task. */
  void pause() {
    if (!with(state -> state.time().follows())) {
      change(state -> state.time().step());
      return;
    }
    try {
      Thread.sleep(Duration.ofMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A root shell on a node. */
  private final class Root extends Caller {
    Root(String node) {
      super(node);
    }

    @Override
    protected SimResponse handle(SimRequest request) {
      return SimulatedCluster.this.handle(request);
    }

    @Override
    protected <T> T with(Function<Cluster, T> action) {
      return SimulatedCluster.this.with(state -> {
        state.time().catchUp();
        return action.apply(state);
      });
    }

    @Override
    protected Caller on(String other) {
      return new Root(other);
    }

    @Override
    protected void pause() {
      SimulatedCluster.this.pause();
    }
  }

  /** Builds a simulated cluster. */
  public static final class Builder {
    private static final long GIB = 1L << 30;

    private final List<Consumer<Cluster>> steps = new ArrayList<>();
    private final List<String> nodes = new ArrayList<>();
    private String name = "lab";
    private long seed = 1;
    private SimulatedTime time = SimulatedTime.manual(Instant.parse("2026-11-24T03:00:00Z"));
    private int cpus = 16;
    private long memory = 64 * GIB;
    private boolean standardStorages = true;

    private Builder() {}

    public Builder name(String clusterName) {
      name = clusterName;
      return this;
    }

    public Builder seed(long newSeed) {
      seed = newSeed;
      return this;
    }

    public Builder time(SimulatedTime newTime) {
      time = newTime;
      return this;
    }

    /** Sets the node names; the default is {@code pve-1} to {@code pve-3}. */
    public Builder nodes(String... names) {
      nodes.addAll(List.of(names));
      return this;
    }

    public Builder hardware(int cpusEach, long memoryEach) {
      cpus = cpusEach;
      memory = memoryEach;
      return this;
    }

    /** Omits the default storages and their content. */
    public Builder withoutStandardStorages() {
      standardStorages = false;
      return this;
    }

    /** Adds a storage; the options are those of storage.cfg. */
    public Builder storage(String id, String type, Map<String, String> options, long capacity) {
      steps.add(c -> c.storages().define(id, type, options, capacity));
      return this;
    }

    /**
     * Adds a file to a storage on all nodes, such as the {@code vztmpl} file {@code
     * debian-13….tar.zst}.
     */
    public Builder file(String storage, String content, String file, String format, long size) {
      steps.add(c ->
          c.nodes()
              .forEach(n ->
                  c.storages()
                      .putFile(c.storages().get(storage), n.name(), content, file, format, size)));
      return this;
    }

    /**
     * Adds a guest, given the text of its config file, and creates its volumes.
     *
     * @param running true to start it
     */
    public Builder guest(Kind kind, int vmid, String node, String config, boolean running) {
      steps.add(c -> Seeding.addGuest(c, vmid, ConfigText.read(kind, config), node, running));
      return this;
    }

    /**
     * Adds an API token that has the same permissions as its user.
     *
     * @param id {@code user@realm!name}
     */
    public Builder token(String id, String secret) {
      int separator = id.indexOf('!');
      String user = id.substring(0, separator);
      steps.add(c -> {
        var existing = c.access().users().get(user);
        var owner = existing == null ? c.access().addUser(user) : existing;
        owner.tokens().put(id.substring(separator + 1), new User.Token(secret, false, 0, null));
      });
      return this;
    }

    /** Adds a user with a password. */
    public Builder user(String id, String password) {
      steps.add(c -> {
        var existing = c.access().users().get(id);
        (existing == null ? c.access().addUser(id) : existing).password(password);
      });
      return this;
    }

    /** Grants a role to a user, for a path and everything below it. */
    public Builder grant(String path, String user, String role) {
      steps.add(c -> c.access().grant(new Access.Entry(path, "user", user, role, true)));
      return this;
    }

    /** Applies any other customisation to the new cluster. */
    public Builder with(Consumer<Cluster> step) {
      steps.add(step);
      return this;
    }

    public SimulatedCluster build() {
      var cluster = new Cluster(name, time, seed);
      Tables.fill(cluster.settings());
      var names = nodes.isEmpty() ? List.of("pve-1", "pve-2", "pve-3") : nodes;
      for (String node : names) {
        cluster.addNode(node, cpus, memory);
      }
      if (standardStorages) {
        Seeding.standardStorages(cluster);
      }
      steps.forEach(step -> step.accept(cluster));
      cluster.statistics().update();
      return new SimulatedCluster(cluster);
    }
  }

  /** Creates the options for {@link Builder#storage}. */
  public static Map<String, String> options(String... pairs) {
    Map<String, String> options = new LinkedHashMap<>();
    for (int i = 0; i + 1 < pairs.length; i += 2) {
      options.put(pairs[i], pairs[i + 1]);
    }
    return options;
  }
}
