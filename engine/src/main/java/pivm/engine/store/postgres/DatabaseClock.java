package pivm.engine.store.postgres;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import pivm.proxmox.TimeSource;

/**
 * Makes this process use the database's time, so that holds, approvals and windows mean the same to
 * all managers.
 */
final class DatabaseClock {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /** Smaller differences are left alone, so that the time doesn't jump with each measurement. */
  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  private volatile long compared = System.nanoTime() - INTERVAL_NANOS;

  void follow(Sql sql) throws SQLException {
    if (System.nanoTime() - compared < INTERVAL_NANOS) {
      return;
    }
    Instant earliest = TimeSource.system().now().minus(TOLERANCE);
    Instant theirs = read(sql);
    Instant latest = TimeSource.system().now().plus(TOLERANCE);
    // A slow answer or a paused process widens this range, and so isn't taken for a wrong clock.
    if (theirs.isBefore(earliest) || theirs.isAfter(latest)) {
      TimeSource.correctSystem(Duration.between(Instant.now(), theirs));
    } else {
      compared = System.nanoTime();
    }
  }

  static Instant read(Sql sql) throws SQLException {
    return sql.list(
            "select clock_timestamp()",
            row -> row.getObject(1, java.time.OffsetDateTime.class).toInstant())
        .getFirst();
  }
}
