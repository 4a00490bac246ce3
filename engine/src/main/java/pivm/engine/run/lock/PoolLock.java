package pivm.engine.run.lock;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * Implements the cluster lock with resource pools, which every manager can create, on a node or
 * over HTTPS.
 *
 * <ul>
 *   <li>To acquire the lock, a manager creates the pool {@code pivm-lock-N}; Proxmox refuses this
 *       if the pool exists. Inside that pool, the manager creates a uniquely named pool, which is
 *       its mark. The manager holds the lock if it then finds only its own mark in N, no pool with
 *       a higher number, and no change in the pools with lower numbers.
 *   <li>The holder regularly updates the comment of its mark. Before each write, it checks that its
 *       mark exists and that N is still the highest number; if not, it stops writing.
 *   <li>A lock expires if its pools don't change for {@link #LIFETIME}. The waiting manager
 *       measures this itself, independently of the holder's clock. It takes over the lock by
 *       creating pool N+1. Only the new holder then removes the older pools.
 * </ul>
 *
 * <p>Each mark is created only once, and renewed or removed only by its creator or a later holder.
 * Therefore a manager that was paused for a long time can't renew or remove another manager's lock:
 * its own mark is gone, and Proxmox doesn't remove a pool that contains another. This is also true
 * after the numbers restart at 1.
 */
public final class PoolLock implements ClusterLock {

  /** A lock expires if it isn't renewed for this long. */
  static final Duration LIFETIME = Duration.ofMinutes(2);

  private static final Duration RENEW_EVERY = Duration.ofSeconds(20);

  /**
   * If a call is sent within this time after a successful check, it will finish before the lock can
   * expire, unless the process is paused.
   */
  private static final Duration RENEWED_WITHIN = Duration.ofSeconds(45);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration SOON = Duration.ofSeconds(1);
  private static final int TRIES_TO_SEE = 10;

  private static final SecureRandom RANDOM = new SecureRandom();

  /** Renews a lock at intervals until it is closed. */
  @FunctionalInterface
  interface Renewer {

    /** Stops the renewal. */
    @FunctionalInterface
    interface Renewal {
      void end();
    }

    Renewal keep(Runnable renewal);
  }

  private final LockPools pools;
  private final TimeSource time;
  private final String holder;
  private final OwnLocks own;
  private final RandomGenerator random;
  private final Renewer renewer;

  PoolLock(
      LockPools pools,
      TimeSource time,
      String holder,
      OwnLocks own,
      RandomGenerator random,
      Renewer renewer) {
    this.pools = pools;
    this.time = time;
    this.holder = holder;
    this.own = own;
    this.random = random;
    this.renewer = renewer;
  }

  /**
   * Creates a lock whose pools are read through the API.
   *
   * @param holder a description of this manager, shown to others that wait
   * @param store the store, whose own lock is always held when the cluster lock is acquired
   */
  public static PoolLock over(Proxmox proxmox, TimeSource time, String holder, Store store) {
    return over(proxmox, LockPools.over(proxmox), time, holder, store);
  }

  /**
   * Creates a lock whose pools can be read without the API.
   *
   * @param comments supplies the pools' comments by name
   */
  public static PoolLock over(
      Proxmox proxmox,
      Supplier<Map<String, String>> comments,
      TimeSource time,
      String holder,
      Store store) {
    return new PoolLock(
        new LockPools(proxmox, comments),
        time,
        holder,
        new OwnLocks(store),
        RANDOM,
        PoolLock::inBackground);
  }

  private static Renewer.Renewal inBackground(Runnable renewal) {
    Thread thread =
        WorkThreads.start(
            "cluster lock",
            () -> {
              try {
                while (true) {
                  Thread.sleep(RENEW_EVERY);
                  renewal.run();
                }
              } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
              }
            });
    return thread::interrupt;
  }

  @Override
  public Held take(Duration wait, WaitListener listener) throws InterruptedException {
    Instant until = time.now().plus(wait);
    LockPools.View before = null;
    Duration pause = Duration.ZERO;
    Duration unchanged = Duration.ZERO;
    while (true) {
      LockPools.View seen = pools.read();
      unchanged = seen.equals(before) ? unchanged.plus(pause) : Duration.ZERO;
      boolean free = seen.isEmpty() || unchanged.compareTo(LIFETIME) >= 0 || leftByUs(seen);
      Held held = free ? tryToTake(seen) : null;
      if (held != null) {
        return held;
      }
      String reason = "for " + holderOf(seen) + " to finish changing this cluster";
      // On a slow cluster, it can take longer than the time limit to recognise that a holder has
      // crashed, so keep waiting while the holder isn't renewing its lock.
      boolean silent = unchanged.compareTo(RENEWED_WITHIN) >= 0;
      if ((!silent && !time.now().isBefore(until)) || !listener.goOn(reason)) {
        throw new Busy(busy(seen));
      }
      // Random delays prevent two managers from colliding repeatedly. If short runs follow each
      // other, frequent checks are needed to find the lock free.
      boolean often =
          free || (before != null && !seen.pools().keySet().equals(before.pools().keySet()));
      pause = often ? Duration.ofMillis(random.nextInt(200, 3000)) : POLL_INTERVAL;
      before = free ? null : seen;
      time.sleep(pause);
    }
  }

  @Override
  public Held seize(boolean storeLocked) throws InterruptedException {
    // Without the store's lock, record nothing, or the next run would mistake this lock for a stale
    // one.
    PoolLock lock =
        storeLocked ? this : new PoolLock(pools, time, holder, new OwnLocks(null), random, renewer);
    return SeizedLock.take(() -> lock.tryToTake(pools.read()));
  }

  @Override
  public @Nullable String holder() {
    LockPools.View seen = pools.read();
    if (seen.isEmpty() || leftByUs(seen)) {
      return null;
    }
    boolean expired =
        seen.at(seen.highest()).pools().values().stream()
            .map(LockComment::until)
            .filter(Objects::nonNull)
            // Allows for clock differences between machines.
            .allMatch(until -> until.plus(LIFETIME).isBefore(time.now()));
    return expired ? null : holderOf(seen);
  }

  /**
   * The caller holds the store's lock, so no other run that uses this state folder can still be
   * active.
   */
  private boolean leftByUs(LockPools.View seen) {
    String last = seen.at(seen.highest()).toString();
    return own.left().stream().anyMatch(last::contains);
  }

  private @Nullable Held tryToTake(LockPools.View seen) throws InterruptedException {
    var lock = new HeldPools(seen, "m" + HexFormat.of().toHexDigits(random.nextLong()));
    try {
      return lock.take();
    } catch (ProxmoxException failed) {
      lock.giveBack();
      return switch (failed) {
        // The plan has already reported the missing permission.
        case ProxmoxException.Forbidden _ -> NONE;
        case ProxmoxException.Locked _ -> null;
        default -> throw failed;
      };
    }
  }

  private static String holderOf(LockPools.View seen) {
    return seen.at(seen.highest()).pools().values().stream()
        .map(LockComment::holder)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("another manager");
  }

  private static String busy(LockPools.View seen) {
    if (seen.isEmpty()) {
      return "other managers keep changing this cluster; apply again when they have finished.";
    }
    return holderOf(seen)
        + " is changing this cluster and holds the cluster lock (resource pool "
        + LockPools.name(seen.highest())
        + "); apply again when it has finished. The lock of a manager that crashed expires after "
        + LIFETIME.toMinutes()
        + " minutes.";
  }

  /** Represents an attempt to acquire the lock and, if the attempt succeeds, the lock itself. */
  private final class HeldPools implements Held {
    private final LockPools.View expired;
    private final long number;
    private final String mark;
    private final String place;
    private Renewer.@Nullable Renewal renewalHandle;
    private volatile Instant renewed = Instant.MIN;
    private volatile boolean lost;

    HeldPools(LockPools.View expired, String mark) {
      this.expired = expired;
      this.number = expired.highest() + 1;
      this.mark = mark;
      this.place = LockPools.name(number) + "/" + mark;
    }

    private String comment() {
      return LockComment.write(holder, mark, time.now().plus(LIFETIME));
    }

    /** Returns null if another manager acquired the lock first. */
    @Nullable Held take() throws InterruptedException {
      own.add(mark);
      renewed = time.now();
      LockPools.CreateResult numbered = pools.make(LockPools.name(number), comment());
      if (numbered == LockPools.CreateResult.REFUSED) {
        own.remove(mark);
        return null;
      }
      if (numbered == LockPools.CreateResult.UNKNOWN && !comesToLight()) {
        return null;
      }
      LockPools.CreateResult marked = pools.make(place, comment());
      LockPools.View now = marked == LockPools.CreateResult.REFUSED ? null : untilSeen(place);
      if (now != null && isSoleHolder(now)) {
        clear();
        renewalHandle = renewer.keep(this::renewQuietly);
        return this;
      }
      boolean unseen = now == null && pools.isHidden(LockPools.name(number));
      giveBack();
      return unseen ? NONE : null;
    }

    /**
     * Returns true if the numbered pool exists and is ours, even though the response to the request
     * that created it was lost.
     */
    private boolean comesToLight() throws InterruptedException {
      LockPools.View now = untilSeen(LockPools.name(number));
      return now != null && String.valueOf(now.pools().get(LockPools.name(number))).contains(mark);
    }

    /**
     * Reads the pool list repeatedly until this pool appears, because other nodes may show it after
     * a short delay; returns null if it never appears.
     */
    private LockPools.@Nullable View untilSeen(String pool) throws InterruptedException {
      for (int tries = 0; tries < TRIES_TO_SEE; tries++) {
        LockPools.View now = pools.read();
        if (now.has(pool)) {
          return now;
        }
        time.sleep(SOON);
      }
      return null;
    }

    private boolean isSoleHolder(LockPools.View now) {
      return now.highest() == number
          && !now.othersWithin(number, place)
          && now.below(number).equals(expired);
    }

    /** Removes the pools of an expired lock, inner pools first. */
    private boolean clear() {
      boolean all = true;
      for (String pool : expired.pools().reversed().keySet()) {
        all &= pools.remove(pool);
      }
      if (all) {
        own.left().stream().filter(expired.toString()::contains).forEach(own::remove);
      }
      return all;
    }

    private void renew() {
      Instant now = time.now();
      if (!pools.renew(place, comment())) {
        lost = true;
      }
      renewed = now;
    }

    private void renewQuietly() {
      try {
        renew();
      } catch (ProxmoxException outOfReach) {
        // The next check tries again before it confirms that the lock is held.
      }
    }

    private boolean isOld() {
      Instant now = time.now();
      return now.isBefore(renewed) || now.isAfter(renewed.plus(RENEWED_WITHIN));
    }

    @Override
    public boolean valid() {
      if (!lost && isOld()) {
        renew();
      }
      if (!lost && !shows()) {
        lost = true;
      }
      return !lost;
    }

    private boolean shows() {
      LockPools.View now = pools.read();
      return now.has(place) && now.highest() == number;
    }

    @Override
    public boolean lost() {
      return lost;
    }

    @Override
    public void close() {
      if (renewalHandle != null) {
        renewalHandle.end();
      }
      // Keep this pool while a lower-numbered one exists, whose holder may only be paused.
      if (!lost && clear()) {
        giveBack();
      }
    }

    /** The numbered pool remains if it contains another manager's mark. */
    void giveBack() {
      if (pools.remove(place) && pools.remove(LockPools.name(number))) {
        own.remove(mark);
      }
    }
  }
}
