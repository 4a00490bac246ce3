package pivm.engine.rails;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;

/**
 * A hold on a guest. PIVM leaves the guest unchanged, because applying its manifest would revert a
 * rollback or a manual change.
 *
 * @param reason a human-readable cause, such as {@code rolled back to pre_automation_backup by
 *     human:root}
 * @param entry hash of the guest's entry at that time, see {@link #entry}; a hold without an end is
 *     valid until the entry changes
 * @param until the end; null if a user has to release it
 * @param guest masked, since people who may not see a guest may see its hold; null if it didn't
 *     exist or couldn't be read
 */
public record Hold(
    int vmid,
    Instant since,
    Cause cause,
    String reason,
    String entry,
    @Nullable Instant until,
    @Nullable GuestIdentity guest) {

  /** The entry of a hold that no edit ends, because it was set with another machine's manifests. */
  public static final String ANY_ENTRY = "*";

  /** The causes of holds. */
  public enum Cause {
    /** A person has put the guest on hold. */
    HELD,
    ROLLED_BACK,
    /** The guest didn't work after a change, so the change was reverted. */
    UNHEALTHY,
    /**
     * A person has started or stopped the guest, so its power state differs from its manifest
     * entry.
     */
    SWITCHED,
    /** A person has moved the guest or undone a run, so the guest no longer matches its entry. */
    CHANGED,
    /** An action on the guest has begun, and its entry hasn't been updated yet. */
    UNFINISHED;

    /** Returns the cause with a stored name; the strictest if it is unknown. */
    public static Cause stored(@Nullable String name) {
      return Stream.of(values()).filter(one -> one.name().equals(name)).findFirst().orElse(HELD);
    }
  }

  public Hold(int vmid, Instant since, Cause cause, String reason, String entry) {
    this(vmid, since, cause, reason, entry, null);
  }

  public Hold(
      int vmid, Instant since, Cause cause, String reason, String entry, @Nullable Instant until) {
    this(vmid, since, cause, reason, entry, until, null);
  }

  public Hold on(@Nullable GuestIdentity seen) {
    return new Hold(vmid, since, cause, reason, entry, until, seen);
  }

  /**
   * True if the held guest was replaced, or neither exists nor is declared. No edit would end such
   * a hold, which would go on to bind the next guest with its VMID.
   */
  public boolean hasLostItsGuest(
      @Nullable DesiredGuest declared, Inventory seen, GuestMatches found) {
    if (seen.guest(vmid) != null) {
      return found.replacedSinceHold().contains(vmid);
    }
    // Another machine may hold a guest that it has yet to create or restore.
    boolean gone =
        SameGuest.missing(vmid, seen) == Fate.GONE && (declared != null || !isForAnyEntry());

    return gone
        && (guest == null
            ? declared == null
            : declared == null
                || !(guest.mayBeNamed(declared.hostname()) || entry.equals(entry(declared))));
  }

  /** Returns the hold as it binds other machines. */
  public Hold forAnyEntry() {
    return withEntry(ANY_ENTRY);
  }

  public Hold withEntry(String other) {
    return new Hold(vmid, since, cause, reason, other, until, guest);
  }

  public Hold endingAt(Instant end) {
    return new Hold(vmid, since, cause, reason, entry, end, guest);
  }

  public boolean isForAnyEntry() {
    return entry.equals(ANY_ENTRY);
  }

  public boolean hasExpired(Instant now) {
    return until != null && !now.isBefore(until);
  }

  /** True if {@code pivm resume} on this machine ends the hold. */
  public boolean awaitsResume() {
    return cause == Cause.UNFINISHED && !isForAnyEntry();
  }

  /** Describes the hold, as the rest of a sentence that starts with the guest. */
  public String finding() {
    return "has been on hold since "
        + since.truncatedTo(ChronoUnit.SECONDS)
        + (until == null ? "" : ", until " + until.truncatedTo(ChronoUnit.SECONDS))
        + " ("
        + reason
        + ")";
  }

  /** Adds what the hold means, and how to end it. */
  public String explanation() {
    return finding()
        + ", so changes and updates skip it. "
        + (awaitsResume()
            ? "If that was interrupted: pivm resume"
            : "To end the hold: pivm guest release " + vmid);
  }

  /**
   * True if the verdict blocks a step because of a hold. Such a verdict doesn't indicate a problem
   * with the guest.
   */
  public static boolean isBlocking(Verdict verdict) {
    return verdict.isBlocked() && verdict.rail() == Rail.HOLD;
  }

  /**
   * True if the hold only prevents PIVM from reverting a manual change. A command that names the
   * guest explicitly can still change the guest.
   */
  public boolean isManualChange() {
    return cause == Cause.SWITCHED || cause == Cause.CHANGED || cause == Cause.UNFINISHED;
  }

  /**
   * True if the hold only keeps the guest in a power state that differs from its manifest entry.
   */
  public boolean keepsPower() {
    return cause == Cause.SWITCHED;
  }

  /** False if the next start, stop or move of the guest may end or replace the hold. */
  public boolean outlastsActions() {
    return cause != Cause.SWITCHED && cause != Cause.UNFINISHED;
  }

  /**
   * True if the hold is still valid for the current entry. A hold with an end time lasts until that
   * time, even if the entry changes.
   */
  public boolean isActive(DesiredGuest guest, Instant now) {
    return until == null ? isForAnyEntry() || entry.equals(entry(guest)) : now.isBefore(until);
  }

  /**
   * Returns a hash of everything that an entry declares. The hash doesn't depend on the entry's
   * position in the file.
   */
  public static String entry(DesiredGuest guest) {
    return TextDigest.of(guest.text(), 16);
  }
}
