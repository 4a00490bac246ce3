package pivm.gitops.fleet;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.FileStores;
import pivm.engine.store.MachineName;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.Leases;
import pivm.engine.store.postgres.PostgresStore;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.cluster.SharedClusters;
import pivm.proxmox.TimeSource;

/** This process as one of the managers that share a database. */
public final class Fleet implements AutoCloseable {
  private static final Duration TERM = Duration.ofSeconds(16);
  private static final int ROUNDS_PER_TERM = 8;
  private static final int ATTEMPTS = 3;
  private static final Duration RETRY = Duration.ofSeconds(3);

  private final Workspace workspace;
  private final Database database;
  private final SharedClusters settings;
  private final WakeUps wakeUps;
  private final Store.Held watch;
  private final Duration term;
  private final Set<String> woken = ConcurrentHashMap.newKeySet();
  private final Set<String> troubled = ConcurrentHashMap.newKeySet();

  /** Each task has a thread, so that none delays the renewal of the leases. */
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(5, Thread.ofPlatform().daemon().name("fleet").factory());

  private volatile @Nullable ClusterLeases leases;
  private volatile List<String> clusters = List.of();
  private volatile Roster roster = Roster.EMPTY;
  private volatile Instant answered = TimeSource.system().now();
  private volatile boolean failed;

  /**
   * @param term how long a silent manager keeps its clusters
   */
  public Fleet(Workspace workspace, Database database, Duration term) {
    this.workspace = workspace;
    this.database = database;
    this.term = term;
    Store store = Stores.installation(workspace);
    settings = new SharedClusters(workspace, store);
    wakeUps = new WakeUps(store);
    exchangeSettings();
    watch = settings.watch();
  }

  /**
   * Fetches the clusters' settings; returns null if no database is set.
   *
   * @throws StoreUnavailable if the database can't be used
   */
  public static @Nullable Fleet open(Workspace workspace) throws InterruptedException {
    Database database = Stores.database(workspace);
    for (int attempt = 1; ; attempt++) {
      try {
        return database == null ? null : new Fleet(workspace, database, TERM);
      } catch (StoreUnavailable away) {
        // A machine that is just booting may be too busy for its first connection.
        if (!away.unreachable() || attempt == ATTEMPTS) {
          throw away;
        }
        Thread.sleep(RETRY);
      }
    }
  }

  /**
   * Begins to take clusters.
   *
   * @param page the address of this manager's page; empty for none
   */
  public ClusterLeases join(String version, String page) {
    var self =
        new Roster.Manager(
            UUID.randomUUID().toString(),
            MachineName.get() + ", process " + ProcessHandle.current().pid(),
            version,
            ZoneId.systemDefault().getId(),
            TimeSource.system().now(),
            page,
            Objects.requireNonNullElse(workspace.option(Workspace.CLUSTER), ""));
    var own = new ClusterLeases(database.leases(), self, term);
    leases = own;
    every(1, "Renewing the leases", () -> renew(own));
    every(1, "Passing on webhooks", whileHere(() -> woken.addAll(wakeUps.exchange())));
    every(3, "Sharing the clusters' settings", whileHere(this::exchangeSettings));
    every(ROUNDS_PER_TERM, "Storing late journal lines", whileHere(this::deliverJournals));
    return own;
  }

  private Runnable whileHere(Runnable task) {
    return () -> {
      if (!failed) {
        task.run();
      }
    };
  }

  private void every(int rounds, String what, Runnable task) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> attempt(what, task), 0, rounds * round().toMillis(), TimeUnit.MILLISECONDS);
  }

  private void attempt(String what, Runnable task) {
    try {
      task.run();
      if (!failed && troubled.remove(what)) {
        workspace.remark(what + " works again.");
      }
    } catch (RuntimeException failure) {
      if (!timer.isShutdown() && troubled.add(what)) {
        workspace.remark(
            "warning: " + what + " failed, and is tried again: " + failure.getMessage());
      }
    }
  }

  /** Keeps the memory small until this is closed. That affects the whole process. */
  public void limitMemory() {
    var _ = timer.scheduleWithFixedDelay(new HeapTrim(), 0, 100, TimeUnit.MILLISECONDS);
  }

  /** Returns the time between two renewals. */
  public Duration round() {
    return term.dividedBy(ROUNDS_PER_TERM);
  }

  private void renew(ClusterLeases own) {
    try {
      roster = own.round(clusters);
      answered = TimeSource.system().now();
      failed = false;
    } catch (StoreUnavailable away) {
      failed = true;
      throw away;
    }
  }

  private void exchangeSettings() {
    settings.exchange();
    clusters = new ManagedClusters(workspace).names();
  }

  /** A manager that was cut off may never work on the same cluster again. */
  private void deliverJournals() {
    FileStores.all(StateFolder.of(workspace))
        .forEach(files -> new PostgresStore(database, files).deliver());
  }

  /** Returns the time of the database's last answer if it is away; otherwise null. */
  public @Nullable Instant awaySince() {
    return failed ? answered : null;
  }

  /** Returns the managers as of the database's last answer. */
  public Roster roster() {
    return roster;
  }

  public boolean has(String cluster) {
    ClusterLeases own = leases;
    return own != null && !failed && own.held().containsKey(cluster);
  }

  /**
   * True for the one manager that does what concerns all clusters, such as comments on pull
   * requests.
   */
  public boolean isFirst() {
    return roster.owners().keySet().stream().limit(1).anyMatch(this::has);
  }

  /** Asks the database, since this process may have been paused. */
  public boolean confirms(Leases.Lease lease) {
    try {
      return !failed && lease.renew();
    } catch (StoreUnavailable away) {
      return false;
    }
  }

  /** Makes the cluster's manager check the repository. */
  public void wake(String cluster) {
    wakeUps.add(cluster);
  }

  /** True once after any manager has called {@link #wake}. */
  public boolean wasWoken(String cluster) {
    return woken.remove(cluster);
  }

  @Override
  public void close() {
    timer.close();
    watch.close();
  }
}
