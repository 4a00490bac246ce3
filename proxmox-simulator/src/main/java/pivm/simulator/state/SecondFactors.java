package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A user's second factors, and the lockouts caused by failed attempts (proxmox-tfa,
 * src/api/mod.rs). If the user has no second factor, the password is sufficient.
 */
public final class SecondFactors {
  private static final String TOTP = "totp:";
  private static final String RECOVERY = "recovery:";

  /** Number of consecutive wrong TOTP codes after which only a recovery key is accepted. */
  private static final int MOST_CODES = 8;

  /**
   * Number of consecutive wrong answers after which all second factors are rejected for an hour.
   */
  private static final int MOST_ANSWERS = 100;

  private static final long LOCKED_SECONDS = 3600;

  private final Set<String> codes = new TreeSet<>();
  private final Set<String> used = new TreeSet<>();
  private final List<@Nullable String> keys = new ArrayList<>();
  private final Set<String> passkeys = new TreeSet<>();
  private int wrongCodes;
  private int wrongAnswers;
  private boolean codesLocked;
  private long lockedUntil;

  /**
   * Adds a valid answer.
   *
   * @param answer {@code totp:123456}, the current code of an app; {@code recovery:KEY}; {@code
   *     webauthn:…}
   */
  public void add(String answer) {
    if (answer.startsWith(TOTP)) {
      codes.add(answer);
    } else if (answer.startsWith(RECOVERY)) {
      keys.add(answer);
    } else {
      passkeys.add(answer);
    }
  }

  /** Returns the valid answers. */
  public List<String> answers() {
    List<String> all = new ArrayList<>(codes);
    keys.stream().filter(Objects::nonNull).forEach(all::add);
    all.addAll(passkeys);
    return all;
  }

  public boolean isEmpty() {
    return codes.isEmpty() && keys.isEmpty() && passkeys.isEmpty();
  }

  /**
   * Returns true if TOTP codes are rejected until the user enters a recovery key, or until an
   * administrator lifts the lock.
   */
  public boolean codesLocked() {
    return codesLocked;
  }

  /** Returns the types of the user's second factors. */
  public List<String> kinds() {
    List<String> kinds = new ArrayList<>();
    if (!keys.isEmpty()) {
      kinds.add("recovery");
    }
    if (!codes.isEmpty()) {
      kinds.add("totp");
    }
    passkeys.forEach(_ -> kinds.add("webauthn"));
    return kinds;
  }

  /**
   * Returns the accepted factors as JSON. Recovery keys are listed even after they have been used
   * up, so that the account stays protected.
   */
  String challenge() {
    List<String> asked = new ArrayList<>();
    if (!codes.isEmpty()) {
      asked.add("\"totp\":true");
    }
    if (!keys.isEmpty()) {
      List<Integer> left =
          IntStream.range(0, keys.size()).filter(at -> keys.get(at) != null).boxed().toList();
      asked.add("\"recovery\":" + left);
    }
    if (!passkeys.isEmpty()) {
      asked.add("\"webauthn\":{}");
    }
    return ("{" + String.join(",", asked) + "}").replace(" ", "");
  }

  boolean accepts(String answer, long nowSeconds) {
    boolean code = answer.startsWith(TOTP);
    if (nowSeconds < lockedUntil || (code && codesLocked)) {
      return false;
    }
    if (code ? codes.contains(answer) && used.add(answer) : isOther(answer)) {
      wrongAnswers = 0;
      wrongCodes = code ? 0 : wrongCodes;
      return true;
    }
    wrongAnswers++;
    wrongCodes += code ? 1 : 0;
    codesLocked |= wrongCodes >= MOST_CODES;
    if (wrongAnswers >= MOST_ANSWERS) {
      lockedUntil = nowSeconds + LOCKED_SECONDS;
    }
    return false;
  }

  private boolean isOther(String answer) {
    int at = keys.indexOf(answer);
    if (at < 0) {
      return passkeys.contains(answer);
    }
    keys.set(at, null);
    unlock();
    return true;
  }

  /** Removes all locks; returns true if anything was locked. */
  public boolean unlock() {
    boolean locked = codesLocked || lockedUntil > 0;
    codesLocked = false;
    lockedUntil = 0;
    wrongCodes = 0;
    wrongAnswers = 0;
    return locked;
  }
}
