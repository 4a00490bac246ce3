package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.config.ByteSize;

/** A config key that differs from its declaration, and the change that corrects it. */
public sealed interface KeyDifference {

  /** The config key. */
  String key();

  List<FieldChange> fields();

  /** Sets the key to a value. */
  record Set(String key, Setting setting, ChangeEffect effect, List<FieldChange> fields)
      implements KeyDifference {}

  /**
   * Cancels the pending removal of a disk.
   *
   * @param text the exact current value: Proxmox only drops a pending change if the text is
   *     identical (pve-guest-common, src/PVE/AbstractConfig.pm {@code cleanup_pending})
   */
  record Keep(String key, String text, List<FieldChange> fields) implements KeyDifference {}

  /** Deletes the key. If the key is a disk, its volume is kept as {@code unusedN}. */
  record Delete(String key, ChangeEffect effect, List<FieldChange> fields)
      implements KeyDifference {}

  /**
   * Changes the options of a disk that is also moved. The value can't be prepared in advance,
   * because the volume's name changes with the move.
   *
   * @param options new options by name
   * @param without options to remove
   */
  record Options(
      String key,
      SortedMap<String, String> options,
      SortedSet<String> without,
      ChangeEffect effect,
      List<FieldChange> fields)
      implements KeyDifference {

    /** Extracts the changed options from a change that sets the disk's full value. */
    public static Options of(Set change, DiskSetting declared) {
      var without = new TreeSet<String>();
      for (FieldChange field : change.fields()) {
        if (field.to() == null) {
          without.add(field.path().substring(field.path().indexOf('.') + 1));
        }
      }
      return new Options(
          change.key(),
          new TreeMap<>(declared.options()),
          without,
          change.effect(),
          change.fields());
    }
  }

  /** An undeclared setting, which is reported and left unchanged. */
  record Reported(String key, List<FieldChange> fields) implements KeyDifference {}

  /** Grows a disk to the given number of bytes. */
  record Grow(String key, long bytes, ChangeEffect effect, List<FieldChange> fields)
      implements KeyDifference {}

  /**
   * Moves a disk to another storage.
   *
   * @param format the new file format; null to keep the current one
   */
  record Move(
      String key,
      String storage,
      @Nullable String format,
      ChangeEffect effect,
      List<FieldChange> fields)
      implements KeyDifference {}

  /** Permanently deletes an unused volume. */
  record Purge(String key, List<FieldChange> fields) implements KeyDifference {}

  /** Proxmox has the value, pending or stored, and the guest gets it when it restarts. */
  record Waiting(String key, List<FieldChange> fields) implements KeyDifference {}

  /** The change is only possible while the guest is stopped, but the guest is currently running. */
  record NeedsStop(String key, List<FieldChange> fields) implements KeyDifference {}

  /**
   * The change is impossible.
   *
   * @param message the problem, its reason and an alternative
   */
  record Impossible(String key, String message) implements KeyDifference {
    /** A disk that is larger than declared; both sizes are in bytes. */
    public static Impossible shrinking(String key, long wanted, long present) {
      return new Impossible(
          key,
          "disk %s is %s and can't be shrunk (%s declared): Proxmox can only enlarge disks; declare at least %2$s"
              .formatted(key, new ByteSize(present), new ByteSize(wanted)));
    }

    @Override
    public List<FieldChange> fields() {
      return List.of();
    }
  }

  /** Returns the most disruptive effect of the changes. */
  static ChangeEffect strongest(Iterable<FieldChange> fields) {
    ChangeEffect strongest = ChangeEffect.NONE;
    for (FieldChange field : fields) {
      strongest = field.effect().compareTo(strongest) > 0 ? field.effect() : strongest;
    }
    return strongest;
  }

  static FieldChange field(
      String path, @Nullable String from, @Nullable String to, EffectRules.Outcome outcome) {
    return new FieldChange(path, from, to, outcome.effect(), outcome.why());
  }
}
