package pivm.engine.run.lock;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Cluster;
import pivm.proxmox.ApiCall;
import pivm.proxmox.PoolList;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * The resource pools that implement {@link PoolLock}. Proxmox creates and removes pools one at a
 * time under its own lock. It refuses to create a pool whose name is taken or whose parent doesn't
 * exist, and to remove a pool that contains another pool (pve-manager, {@code PVE/API2/Pool.pm}).
 */
final class LockPools {
  private static final String PREFIX = Cluster.LOCK_POOLS;
  private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,15})(?:/(.+))?");

  /** The result of creating a pool. */
  enum CreateResult {
    DONE,
    /** The pool already existed, or its parent didn't. */
    REFUSED,
    /** The answer was lost, so the pool may or may not exist. */
    UNKNOWN
  }

  /**
   * A view of all the lock's pools at one point in time, with their comments keyed by pool name.
   */
  record View(SortedMap<String, String> pools) {

    boolean isEmpty() {
      return pools.isEmpty();
    }

    /** The highest number in use; 0 if there are no pools. */
    long highest() {
      return pools.keySet().stream().mapToLong(LockPools::number).max().orElse(0);
    }

    boolean has(String pool) {
      return pools.containsKey(pool);
    }

    /** Returns true if the pool with this number contains a pool that another manager created. */
    boolean othersWithin(long number, String own) {
      return pools.keySet().stream()
          .anyMatch(pool -> pool.startsWith(name(number) + "/") && !pool.equals(own));
    }

    /** Returns the pool with this number and the pools inside it. */
    View at(long number) {
      var one = new TreeMap<>(pools);
      one.keySet().removeIf(pool -> number(pool) != number);
      return new View(one);
    }

    View below(long number) {
      var lower = new TreeMap<>(pools);
      lower.keySet().removeIf(pool -> number(pool) >= number);
      return new View(lower);
    }
  }

  private final Proxmox proxmox;
  private final Supplier<Map<String, String>> reading;

  LockPools(Proxmox proxmox, Supplier<Map<String, String>> reading) {
    this.proxmox = proxmox;
    this.reading = reading;
  }

  /** Reads the pools over the API, which shows only those that the user may audit. */
  public static Supplier<Map<String, String>> over(Proxmox proxmox) {
    return () -> PoolList.read(proxmox).comments();
  }

  static String name(long number) {
    return PREFIX + number;
  }

  private static long number(String pool) {
    Matcher matcher = NAME.matcher(pool);
    return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
  }

  View read() {
    var pools = new TreeMap<>(reading.get());
    pools.keySet().removeIf(pool -> !NAME.matcher(pool).matches());
    return new View(pools);
  }

  /**
   * Returns true if the user isn't allowed to see the pool, in which case the pool is missing from
   * the list.
   */
  boolean isHidden(String pool) {
    try {
      proxmox.call(ApiCall.get("/pools/" + pool));
      return false;
    } catch (ProxmoxException.NotFound gone) {
      return false;
    } catch (ProxmoxException.Forbidden hidden) {
      return true;
    }
  }

  CreateResult make(String pool, String comment) {
    try {
      proxmox.call(ApiCall.post("/pools").with("poolid", pool).with("comment", comment));
      return CreateResult.DONE;
    } catch (ProxmoxException.AlreadyExists | ProxmoxException.NotFound refused) {
      return CreateResult.REFUSED;
    } catch (ProxmoxException other) {
      if (mayHaveTakenEffect(other)) {
        return CreateResult.UNKNOWN;
      }
      throw other;
    }
  }

  private static boolean mayHaveTakenEffect(ProxmoxException failure) {
    return switch (failure) {
      case ProxmoxException.Unreachable lost -> lost.mayHaveTakenEffect();
      case ProxmoxException.NodeUnreachable lost -> lost.mayHaveTakenEffect();
      case ProxmoxException.Refused refused -> refused.status() > 501;
      default -> false;
    };
  }

  /**
   * Changes the comment of a pool.
   *
   * @return false if the pool no longer exists
   */
  boolean renew(String pool, String comment) {
    try {
      proxmox.call(ApiCall.put("/pools").with("poolid", pool).with("comment", comment));
      return true;
    } catch (ProxmoxException.NotFound gone) {
      return false;
    }
  }

  /**
   * Removes a pool, unless it contains another pool.
   *
   * @return true if the pool is gone; false if not, or if this is unknown
   */
  boolean remove(String pool) {
    try {
      proxmox.call(ApiCall.delete("/pools").with("poolid", pool));
      return true;
    } catch (ProxmoxException.NotFound gone) {
      return true;
    } catch (ProxmoxException staysBehind) {
      return false;
    }
  }
}
