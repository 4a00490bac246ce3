package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a file or a folder has changed through a guest's snapshots and backups.
 *
 * @param versions newest first
 * @param restores true if the user can write one back now
 * @param unread sentences on what wasn't read
 */
public record VersionsView(
    Instant at, String path, List<Version> versions, boolean restores, List<String> unread) {

  /**
   * @param source a snapshot's name or a backup's volume; only for a {@link Comparison}
   * @param byItself see {@link InsideView.Asked}
   */
  public record Asked(int vmid, String path, String source, boolean byItself) {}

  /**
   * Consecutive snapshots and backups in which the path is the same.
   *
   * @param source the newest of them
   * @param content its size, or what it is instead of a file
   * @param againstNow how it compares with the guest; may be empty
   * @param restorable false if it is missing, or the guest is known to have it
   */
  public record Version(
      String source,
      boolean snapshot,
      Instant taken,
      int older,
      String content,
      String againstNow,
      boolean restorable) {}

  /**
   * What a restore in place would replace, with likely secrets masked.
   *
   * @param source {@code snapshot nightly}
   * @param restore null if the guest has all of it already
   */
  public record Comparison(
      String source,
      List<Difference> differences,
      List<String> remarks,
      @Nullable PageRequest restore) {}

  /**
   * @param lines each with {@code -} or {@code +}
   */
  public record Difference(String path, String summary, List<String> lines) {}
}
