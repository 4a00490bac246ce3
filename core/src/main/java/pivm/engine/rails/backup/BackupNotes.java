package pivm.engine.rails.backup;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.OwnSnapshot;

/**
 * The notes of a backup that is a {@link SafetyCopy}.
 *
 * @param guest the guest's identity, since a VMID can be reused
 * @param config the hash of the guest's configuration
 */
public record BackupNotes(String guest, String config, CopyPurpose purpose) {
  private static final String MARK = OwnSnapshot.MARK + OwnSnapshot.NAME;
  private static final Pattern FORM =
      Pattern.compile(
          MARK
              + "(?:,| of) guest (\\w+), config (\\w*)(?:, before ("
              + CopyPurpose.anyWords()
              + "))?\\s*");

  /** Returns null for any other notes. A backup whose notes a user has edited is the user's. */
  public static @Nullable BackupNotes parse(@Nullable String notes) {
    Matcher parts = FORM.matcher(Objects.requireNonNullElse(notes, ""));
    return parts.matches()
        ? new BackupNotes(parts.group(1), parts.group(2), CopyPurpose.parse(parts.group(3)))
        : null;
  }

  public String text() {
    return MARK
        + (purpose.isUpdate() ? " of" : ",")
        + " guest "
        + guest
        + ", config "
        + config
        + (purpose == CopyPurpose.UNKNOWN ? "" : ", before " + purpose.words());
  }

  public BackupNotes with(CopyPurpose other) {
    return new BackupNotes(guest, config, other);
  }
}
