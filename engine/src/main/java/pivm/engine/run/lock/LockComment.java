package pivm.engine.run.lock;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The comment of the cluster lock's pools. Its text is a stored format that managers of other
 * versions read: don't reword it.
 */
final class LockComment {
  private static final Pattern HOLDER = Pattern.compile("Holder: ([\\w.@!+, -]{1,120}), mark ");
  private static final Pattern PROCESS = Pattern.compile(", process (\\d{1,10}), mark ");
  private static final Pattern UNTIL = Pattern.compile(", until ([\\d-]+T[\\d:]+Z)");

  static String write(String holder, String mark, Instant until) {
    return "PIVM is changing this cluster, and its other managers wait. Removed at the end."
        + " Holder: "
        + holder
        + ", mark "
        + mark
        + ", until "
        + until.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns null if the comment names no holder. */
  static @Nullable String holder(String comment) {
    Matcher found = HOLDER.matcher(comment);
    return found.find() ? found.group(1) : null;
  }

  /** Returns the time at which the lock expires; null if the comment names none. */
  static @Nullable Instant until(String comment) {
    Matcher found = UNTIL.matcher(comment);
    return found.find() ? Instant.parse(found.group(1)) : null;
  }

  /** True if the holder's process exists. Only meaningful on the holder's machine. */
  static boolean isAlive(String comment, Instant now) {
    Matcher process = PROCESS.matcher(comment);
    Instant until = until(comment);
    return until != null
        && until.isAfter(now)
        && (!process.find() || ProcessHandle.of(Long.parseLong(process.group(1))).isPresent());
  }

  private LockComment() {}
}
