package pivm.server.web;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import pivm.proxmox.TimeSource;

/**
 * Slows down password guessing. Attempts are counted for each combination of user name and address,
 * so that an attacker can't lock out a user who connects from a different address.
 */
final class LoginLimit {
  /** Allows for a few typos. */
  private static final int FREE = 4;

  /** Many failed attempts with different names from one address also count as guessing. */
  private static final int FREE_NAMES = 20;

  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final Duration LONGEST = Duration.ofMinutes(15);
  private static final Duration FORGOTTEN = Duration.ofHours(1);
  private static final int MOST = 10_000;
  private static final int LONGEST_NAME = 100;

  /** The prefix length of the smallest IPv6 network that providers assign to a customer. */
  private static final int NETWORK_BYTES = 8;

  private final Map<Key, Attempts> tries = new Newest<>();

  /**
   * Records which users have logged in from which address. These users aren't throttled when other
   * users fail to log in from the same address.
   */
  private final Map<Key, Boolean> knownLogins = new Newest<>();

  private final TimeSource time;

  /**
   * The user name and address of an attempt.
   *
   * @param name empty for all names together
   */
  private record Key(String name, String address) {}

  /**
   * The failed attempts.
   *
   * @param next earliest time of the next attempt
   * @param before the earliest time that applied to the last attempt
   */
  private record Attempts(int number, Instant at, Instant next, Instant before) {}

  /** Drops the oldest entry if there are too many. */
  private static final class Newest<T> extends LinkedHashMap<Key, T> {
    Newest() {
      super(16, .75f, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<Key, T> eldest) {
      return size() > MOST;
    }
  }

  LoginLimit(TimeSource time) {
    this.time = time;
  }

  /**
   * Registers an attempt. It counts as failed until the result is known, so that parallel attempts
   * can't bypass the limit.
   *
   * @return the time to wait first; zero if the attempt is allowed
   */
  synchronized Duration begin(String name, String address) {
    Instant now = time.now();
    Key one = key(name, address);
    Key all = key("", address);
    Duration wait = left(one, now);
    Duration forAll = knownLogins.containsKey(one) ? Duration.ZERO : left(all, now);
    if (wait.isPositive() || forAll.isPositive()) {
      return wait.compareTo(forAll) > 0 ? wait : forAll;
    }
    if (count(one, FREE, now) == 1) {
      count(all, FREE_NAMES, now);
    }
    return Duration.ZERO;
  }

  /** The login succeeded. */
  synchronized void succeeded(String name, String address) {
    Key one = key(name, address);
    takeBack(key("", address));
    tries.remove(one);
    knownLogins.put(one, true);
  }

  /**
   * Records that an attempt was inconclusive: the password may or may not be correct, because a
   * second factor is required or Proxmox is unreachable.
   */
  synchronized void undecided(String name, String address) {
    Key one = key(name, address);
    if (takeBack(one) == 0) {
      takeBack(key("", address));
    }
  }

  private Duration left(Key key, Instant now) {
    Attempts known = tries.get(key);
    return known == null || !known.next().isAfter(now)
        ? Duration.ZERO
        : Duration.between(now, known.next());
  }

  private int count(Key key, int free, Instant now) {
    Attempts known = tries.get(key);
    if (known == null || known.at().plus(FORGOTTEN).isBefore(now)) {
      known = new Attempts(0, now, now, now);
    }
    int number = known.number() + 1;
    Duration wait = Duration.ZERO;
    if (number >= free) {
      int doubled = Math.min(number - free, 10);
      wait = FIRST.multipliedBy(1L << doubled);
      wait = wait.compareTo(LONGEST) > 0 ? LONGEST : wait;
    }
    tries.put(key, new Attempts(number, now, now.plus(wait), known.next()));
    return number;
  }

  private int takeBack(Key key) {
    Attempts known = tries.get(key);
    if (known == null) {
      return 0;
    }
    if (known.number() == 1) {
      tries.remove(key);
      return 0;
    }
    tries.put(key, new Attempts(known.number() - 1, known.at(), known.before(), known.before()));
    return known.number() - 1;
  }

  private static Key key(String name, String address) {
    String lower = name.toLowerCase(Locale.ROOT);
    return new Key(lower.substring(0, Math.min(LONGEST_NAME, lower.length())), network(address));
  }

  private static String network(String address) {
    if (!address.contains(":")) {
      return address;
    }
    try {
      byte[] bytes = InetAddress.ofLiteral(address.replaceAll("[\\[\\]]", "")).getAddress();
      return HexFormat.of().formatHex(Arrays.copyOf(bytes, Math.min(bytes.length, NETWORK_BYTES)));
    } catch (IllegalArgumentException odd) {
      return address;
    }
  }
}
