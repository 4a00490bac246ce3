package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a guest's fields have their current values, as {@code pivm why} does.
 *
 * @param fields empty while they are being looked up
 * @param unknown what could not be looked up
 * @param pending true while they are being looked up
 */
public record ReasonsView(List<FieldReason> fields, List<String> unknown, boolean pending) {

  /**
   * The reason for one value.
   *
   * @param place the manifest line that declares it; empty if there is none
   * @param commit the commit that introduced the value; null if there is none
   * @param run the last run that set it; null if there is none
   * @param manual a later change made outside PIVM; null if none is known
   */
  public record FieldReason(
      String field,
      String place,
      @Nullable CommitLine commit,
      @Nullable SettingRun run,
      @Nullable ManualChange manual) {}

  /**
   * A run that set a value.
   *
   * @param by who started it
   */
  public record SettingRun(
      String id, String shortId, Instant at, String by, List<String> approvedBy) {}

  /**
   * The author of a manual change.
   *
   * @param at null if not recorded
   * @param by the user, or several users if Proxmox's records are ambiguous; empty if not recorded
   */
  public record ManualChange(@Nullable Instant at, List<String> by) {}

  /** Returns the reason for a field; null if it isn't known. */
  public @Nullable FieldReason of(String field) {
    return fields.stream().filter(one -> one.field().equals(field)).findFirst().orElse(null);
  }
}
