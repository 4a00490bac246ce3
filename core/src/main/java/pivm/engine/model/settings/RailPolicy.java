package pivm.engine.model.settings;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The configurable limits of the safety rails. No rail can be disabled.
 *
 * @param ramHeadroomPercent 20 to 90
 * @param requireBackupBeforeDestroy true to block the destruction of a guest without a recent
 *     backup, false to only report it
 * @param fallbackBackupMaxAge maximum age of a PIVM backup that is used in place of a snapshot
 * @param backupStorage storage for PIVM's backups; null for that of the guest's job
 * @param keepUpdateSnapshot how long the snapshot or backup from before an update is kept, whatever
 *     follows
 * @param blastSharePercent share of the managed guests that a run may restart or change without
 *     approval
 * @param blastMinimum number of guests that a run may always change, regardless of the share
 * @param maxFailures number of failed steps after which a run stops
 * @param lockWait time limit for waiting until a guest is unlocked
 * @param withoutBackup true if a person wants one command to make no safety backups. This is never
 *     a setting, and each guest still needs that person's approval
 */
public record RailPolicy(
    int ramHeadroomPercent,
    RamBasis ramBasis,
    Foreign foreign,
    boolean requireBackupBeforeDestroy,
    Duration recentBackup,
    Duration fallbackBackupMaxAge,
    @Nullable String backupStorage,
    int blastSharePercent,
    int blastMinimum,
    int maxFailures,
    Duration lockWait,
    @Nullable MaintenanceWindow maintenanceWindow,
    Duration keepUpdateSnapshot,
    boolean withoutBackup) {

  /** The calculation of committed memory. */
  public enum RamBasis {
    /**
     * Counts either the memory in use or the configured memory of the running guests, whichever is
     * larger.
     */
    COMMITTED,
    /** Only the memory in use. */
    USED;

    /** Returns the memory that counts as allocated on a node. */
    public long promised(long used, long configured) {
      return this == USED ? used : Math.max(used, configured);
    }
  }

  /** The policy for guests that aren't in any manifest. */
  public enum Foreign {
    IGNORE,
    WARN,
    BLOCK
  }

  /**
   * The period during which disruptive changes are allowed.
   *
   * @param calendar a systemd calendar expression for its start
   */
  public record MaintenanceWindow(String calendar, Duration duration) {}

  public RailPolicy {
    if (ramHeadroomPercent < 20 || ramHeadroomPercent > 90) {
      throw new IllegalArgumentException(
          "rails.ramHeadroomPercent is " + ramHeadroomPercent + "; it must be 20 to 90");
    }
  }

  public RailPolicy skippingBackups(boolean skip) {
    return new RailPolicy(
        ramHeadroomPercent,
        ramBasis,
        foreign,
        requireBackupBeforeDestroy,
        recentBackup,
        fallbackBackupMaxAge,
        backupStorage,
        blastSharePercent,
        blastMinimum,
        maxFailures,
        lockWait,
        maintenanceWindow,
        keepUpdateSnapshot,
        skip);
  }

  /** True if this allocation leaves as much of a node's memory free as is required. */
  public boolean leavesHeadroom(long promised, long total) {
    return Math.multiplyExact(promised, 100L)
        <= Math.multiplyExact(total, 100L - ramHeadroomPercent);
  }

  public static RailPolicy defaults() {
    return new RailPolicy(
        20,
        RamBasis.COMMITTED,
        Foreign.WARN,
        false,
        Duration.ofDays(7),
        Duration.ofHours(24),
        null,
        30,
        3,
        5,
        Duration.ofMinutes(2),
        null,
        Duration.ofDays(7),
        false);
  }
}
