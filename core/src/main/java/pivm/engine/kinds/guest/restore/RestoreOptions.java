package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;

/**
 * The options for a restore.
 *
 * @param backup the backup's volume; null for the latest one
 * @param storage the storage for the disks; null to use their previous storages
 * @param until only backups made up to this time are considered; null to consider all
 * @param as the VMID or name of a new guest, or {@link #NEXT}; null to replace the guest
 * @param node null to use the guest's own node, or a node that can read the backup
 * @param live true to start a VM while its data is being restored; otherwise null, so that the
 *     field isn't stored
 * @param start true to start the replaced guest again if it was running; otherwise null
 * @param skipFiles true to restore a container without the files that can't be unpacked; otherwise
 *     null
 * @param evenIfOff true if {@code start} also applies to a guest that was off; otherwise null
 * @param rollback true if it is a rollback, which puts the guest on hold; otherwise null
 */
public record RestoreOptions(
    @Nullable String backup,
    @Nullable String storage,
    @Nullable Instant until,
    @Nullable String as,
    @Nullable String node,
    @Nullable Boolean live,
    @Nullable Boolean start,
    @Nullable Boolean skipFiles,
    @Nullable Boolean evenIfOff,
    @Nullable Boolean rollback) {

  /** The option that sets {@link #skipFiles}, named as in Proxmox. */
  public static final String SKIP_FILES = "ignore-unpack-errors";

  /** The options for replacing a guest with its latest backup. */
  public static final RestoreOptions LATEST = of(null, null);

  /**
   * The value of {@code as} that requests the next free VMID and a name derived from the
   * original's.
   */
  public static final String NEXT = "next";

  /**
   * @throws IllegalArgumentException if the choices contradict each other, or {@code as} is invalid
   */
  public RestoreOptions {
    live = Boolean.TRUE.equals(live) ? Boolean.TRUE : null;
    start = Boolean.TRUE.equals(start) ? Boolean.TRUE : null;
    skipFiles = Boolean.TRUE.equals(skipFiles) ? Boolean.TRUE : null;
    evenIfOff = Boolean.TRUE.equals(evenIfOff) ? start : null;
    if (start != null && as != null) {
      throw new IllegalArgumentException("a copy is never started automatically");
    }
    if (backup != null && until != null) {
      throw new IllegalArgumentException("choose the backup by volume or by date, not both");
    }
    if (as != null
        && !as.matches("[1-9]\\d{2,8}|(?!\\d+$)\\p{Alnum}([\\p{Alnum}.-]*\\p{Alnum})?")) {
      throw new IllegalArgumentException(
          as
              + " is neither a VMID (100 or more) nor a name made up of letters, digits, dots and dashes");
    }
  }

  public RestoreOptions(
      @Nullable String backup,
      @Nullable String storage,
      @Nullable Instant until,
      @Nullable String as,
      @Nullable String node,
      @Nullable Boolean live) {
    this(backup, storage, until, as, node, live, null, null, null, null);
  }

  /** Returns the options for a rollback to a backup, after which a running guest runs again. */
  public static RestoreOptions rollingBackTo(String backup) {
    return new RestoreOptions(backup, null, null, null, null, null, true, null, null, true);
  }

  public static RestoreOptions of(@Nullable String backup, @Nullable String storage) {
    return new RestoreOptions(backup, storage, null, null, null, null);
  }

  public boolean isLive() {
    return live != null;
  }

  /** Returns the VMID given in {@code as}; null if there is none. */
  public @Nullable Integer newVmid() {
    return as != null && as.matches("\\d+") ? Integer.valueOf(as) : null;
  }

  /** Returns the name given in {@code as}; null if there is none. */
  @Nullable String newName() {
    return newVmid() != null || NEXT.equalsIgnoreCase(as) ? null : as;
  }

  /** Returns the same options, but for restoring the backup as a new guest. */
  public RestoreOptions asCopy() {
    return new RestoreOptions(
        backup, storage, until, as == null ? NEXT : as, node, live, null, skipFiles, null, null);
  }

  /** Returns the same options, but starts the replaced guest again if it was running. */
  public RestoreOptions startingAgain() {
    return new RestoreOptions(
        backup, storage, until, as, node, live, true, skipFiles, evenIfOff, rollback);
  }

  public RestoreOptions startingEvenIfOff() {
    return new RestoreOptions(
        backup, storage, until, as, node, live, true, skipFiles, true, rollback);
  }

  /** Returns the same options for a given backup. */
  public RestoreOptions from(String volume) {
    return new RestoreOptions(
        volume, storage, null, as, node, live, start, skipFiles, evenIfOff, rollback);
  }

  /** Adds the parameters for these options that don't depend on the backup. */
  void addTo(Map<String, Setting> parameters, GuestType type) {
    if (isLive()) {
      parameters.put(RestorePlanner.LIVE, Setting.of("1"));
    }
    if (skipFiles != null && type == GuestType.LXC) {
      parameters.put(SKIP_FILES, Setting.of("1"));
    }
  }

  /** Returns the same options, but leaving out the files that can't be unpacked. */
  public RestoreOptions skippingFiles() {
    return new RestoreOptions(
        backup, storage, until, as, node, live, start, true, evenIfOff, rollback);
  }
}
