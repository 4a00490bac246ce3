package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.ByteSize;

/**
 * Compares a disk volume's storage and size.
 *
 * @param running true if the guest will be running when the changes are made
 */
record VolumeComparison(GuestType type, DiskFormats formats, boolean running) {

  /**
   * @param present the volume after the next stop
   * @param held the current volume
   * @return a modifiable list of the differences
   */
  List<KeyDifference> of(
      String name, DiskSetting declared, DiskSetting.Attach present, DiskSetting.Attach held) {
    List<KeyDifference> differences = new ArrayList<>();
    move(name, declared, present, differences);
    resize(name, declared, held, differences);
    return differences;
  }

  /**
   * Adjusts pending options of a disk that is also moved or grown, because the pending value still
   * refers to the old volume. For a disk that is grown, the value is updated with the new size. For
   * a moved disk, the options are set after the move and without the volume's name; otherwise the
   * guest would get its old volume back at the next stop.
   */
  List<KeyDifference> withoutOld(
      DiskSetting declared, List<KeyDifference> options, List<KeyDifference> ofVolume) {
    List<KeyDifference> remaining = new ArrayList<>();
    for (KeyDifference option : options) {
      if (!(option instanceof KeyDifference.Set set)) {
        remaining.add(option);
        continue;
      }
      boolean moves = ofVolume.stream().anyMatch(KeyDifference.Move.class::isInstance);
      remaining.add(
          set.effect() == ChangeEffect.PENDING && moves
              ? KeyDifference.Options.of(set, declared)
              : grown(set, ofVolume));
    }
    return remaining;
  }

  private KeyDifference grown(KeyDifference.Set set, List<KeyDifference> ofVolume) {
    for (KeyDifference difference : ofVolume) {
      if (difference instanceof KeyDifference.Grow grow
          && set.setting() instanceof Setting.Value(String text)
          && DiskSetting.parse(type, set.key(), text)
              instanceof DiskSetting.Attach(String volume, Long _, var options)) {
        return new KeyDifference.Set(
            set.key(),
            Setting.of(new DiskSetting.Attach(volume, grow.bytes(), options).text()),
            set.effect(),
            set.fields());
      }
    }
    return set;
  }

  private void move(
      String name, DiskSetting declared, DiskSetting.Attach present, List<KeyDifference> found) {
    String from = present.storage();
    String to = declared.storage();
    if (declared instanceof DiskSetting.Attach || to == null || to.equals(from)) {
      return;
    }
    if (running && !EffectRules.movesLive(type, name)) {
      String why =
          type == GuestType.LXC
              ? "a container's volume can only be moved while the container is stopped"
              : "the TPM state can only be moved while the VM is stopped";
      found.add(
          new KeyDifference.NeedsStop(
              name,
              List.of(new FieldChange(name + ".storage", from, to, ChangeEffect.PENDING, why))));
      return;
    }
    String format = declared.options().get("format");
    if (format != null && !formats.allows(to, format, true)) {
      found.add(
          new KeyDifference.Impossible(
              name,
              name
                  + " is declared as "
                  + format
                  + ", but Proxmox would make it raw on "
                  + to
                  + "; leave format out, or choose another storage"));
      return;
    }
    ChangeEffect effect = running ? ChangeEffect.LIVE : ChangeEffect.NONE;
    String why = "the original volume is kept as unusedN";
    found.add(
        new KeyDifference.Move(
            name,
            to,
            format(name, declared),
            effect,
            List.of(new FieldChange(name + ".storage", from, to, effect, why))));
  }

  /**
   * A TPM state volume uses the raw format unless another format was chosen when it was created.
   */
  private @Nullable String format(String name, DiskSetting declared) {
    return name.equals("tpmstate0")
        ? null
        : declared.options().getOrDefault("format", formats.forCopy(type, declared.storage()));
  }

  private void resize(
      String name, DiskSetting declared, DiskSetting.Attach present, List<KeyDifference> found) {
    Long wanted = declared.bytes();
    Long currentBytes = present.bytes();
    if (wanted == null || currentBytes == null || DiskSetting.isFirmware(name)) {
      return;
    }
    // Proxmox rounds a size such as 0.1 GiB: for a container, down to whole MiB.
    if (wanted % Size.MIB != 0 && Math.abs(wanted - currentBytes) < Size.MIB) {
      return;
    }
    if (wanted < currentBytes) {
      found.add(KeyDifference.Impossible.shrinking(name, wanted, currentBytes));
    } else if (wanted > currentBytes) {
      ChangeEffect effect = running ? ChangeEffect.LIVE : ChangeEffect.NONE;
      found.add(
          new KeyDifference.Grow(
              name,
              wanted,
              effect,
              List.of(
                  new FieldChange(name + ".size", size(currentBytes), size(wanted), effect, ""))));
    }
  }

  private static String size(long bytes) {
    return new ByteSize(bytes).toString();
  }
}
