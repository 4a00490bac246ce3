package pivm.engine.store.postgres;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.FileStore;
import pivm.engine.store.MachineName;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.json.Json;

/** The lock for runs: this machine's file lock, and a lease that is renewed until it is closed. */
final class RunLease implements Store.Held {
  private static final Duration TERM = Duration.ofSeconds(20);
  private static final String OWNER = "lease-owner";

  /** By folder, because a process opens the same store many times. */
  private static final Map<Path, RunLease> HELD = new ConcurrentHashMap<>();

  private final Path folder;
  private final Store.Held file;
  private final Leases.Lease lease;
  private final CountDownLatch closed = new CountDownLatch(1);

  private RunLease(Path folder, Store.Held file, Leases.Lease lease) {
    this.folder = folder;
    this.file = file;
    this.lease = lease;
  }

  /**
   * The file lock proves that this machine's former run is dead, so its lease is taken over at
   * once.
   */
  static RunLease take(Leases leases, FileStore files, String purpose) {
    Store.Held file = files.lock(purpose);
    try {
      PostgresStore.local(files)
          .change(
              OWNER,
              known ->
                  known.isNull()
                      ? Json.object().put("id", UUID.randomUUID().toString()).build()
                      : known);
      Leases.Lease lease =
          leases.take(
              name(files), owner(files), files.holder() + ", on " + MachineName.get(), TERM);
      if (lease == null) {
        throw new Store.Busy(
            "another manager's run ("
                + Objects.requireNonNullElse(otherHolder(leases, files), "ending")
                + ") is using this cluster's records. Wait until it has finished; if that manager is gone, its lock expires within "
                + TERM.toSeconds()
                + " seconds.");
      }
      var held = new RunLease(files.folder(), file, lease);
      HELD.put(files.folder(), held);
      Thread.ofPlatform().daemon().name("run-lease").start(held::keep);
      return held;
    } catch (RuntimeException failed) {
      file.close();
      throw failed;
    }
  }

  /** Returns the lock if this process holds it. */
  static @Nullable RunLease of(FileStore files) {
    return HELD.get(files.folder());
  }

  static @Nullable String otherHolder(Leases leases, FileStore files) {
    return leases.held(name(files)).stream()
        .filter(one -> one.name().equals(name(files)) && !one.owner().equals(owner(files)))
        .map(Leases.Holding::holder)
        .findFirst()
        .orElse(null);
  }

  private static String name(FileStore files) {
    return "run/" + files.name();
  }

  /** A copy of the state folder, as in a cloned VM, is another owner. */
  private static String owner(FileStore files) {
    return TextDigest.of(
        PostgresStore.local(files).read(OWNER).asObject().text("id", "")
            + MachineName.get()
            + files.folder(),
        16);
  }

  private void keep() {
    try {
      while (!closed.await(TERM.toSeconds() / 4, TimeUnit.SECONDS)) {
        obstacle();
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** Renews the lease, and returns the reason if that fails. */
  @Nullable String obstacle() {
    try {
      // A run goes on without its lock while a command runs in a guest.
      return closed.getCount() == 0 || lease.renew()
          ? null
          : "another manager has taken over this cluster's lease";
    } catch (StoreUnavailable away) {
      return away.getMessage();
    }
  }

  @Override
  public void close() {
    if (HELD.remove(folder, this)) {
      closed.countDown();
      try (file) {
        lease.close();
      }
    }
  }
}
