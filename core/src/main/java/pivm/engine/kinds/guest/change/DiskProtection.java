package pivm.engine.kinds.guest.change;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Handles the {@code protection} flag. Proxmox refuses to remove disks from a protected guest, and
 * to change any disk of a protected container (qemu-server, src/PVE/API2/Qemu.pm {@code
 * update_vm_api}; pve-container, src/PVE/LXC/Config.pm {@code update_pct_config}), even if the same
 * call turns the protection off.
 */
record DiskProtection(DesiredGuest desired, GuestConfig config) {
  private static final String KEY = "protection";

  /**
   * Returns why the protection blocks these changes; empty if they aren't blocked, or if the
   * manifest turns the protection off.
   */
  Optional<Obstacle> problem(List<KeyDifference> differences) {
    return blocks(differences) && !givenUp(differences)
        ? Optional.of(
            new Obstacle(
                desired.asSubject(),
                desired.subject()
                    + " is protected (protection: 1), so Proxmox refuses to remove its disks (or to change a container's disks); set \"protection\": 0 and apply that"
                    + " first"))
        : Optional.empty();
  }

  private boolean blocks(List<KeyDifference> differences) {
    return BooleanText.isOn(config.value(KEY)) && differences.stream().anyMatch(this::touchesDisk);
  }

  private boolean touchesDisk(KeyDifference difference) {
    return switch (difference) {
      case KeyDifference.Set set ->
          desired.type() == GuestType.LXC && DiskSetting.isDisk(GuestType.LXC, set.key());
      case KeyDifference.Keep _, KeyDifference.Options _ -> desired.type() == GuestType.LXC;
      case KeyDifference.Purge _ -> true;
      case KeyDifference.Delete delete -> DiskSetting.isDisk(desired.type(), delete.key());
      default -> false;
    };
  }

  private static boolean givenUp(List<KeyDifference> differences) {
    return differences.stream()
        .anyMatch(difference ->
            switch (difference) {
              case KeyDifference.Set set -> set.key().equals(KEY);
              case KeyDifference.Delete delete -> delete.key().equals(KEY);
              default -> false;
            });
  }

  /** If necessary, turns the protection off in a separate call that precedes all other calls. */
  void giveUpFirst(List<KeyDifference> differences, StepChain chain, ChangeEffect effect) {
    if (!blocks(differences) || !givenUp(differences)) {
      return;
    }
    var set = new TreeMap<String, Setting>();
    var delete = new TreeSet<String>();
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Set change && change.key().equals(KEY)) {
        set.put(KEY, change.setting());
      } else if (difference instanceof KeyDifference.Delete change && change.key().equals(KEY)) {
        delete.add(KEY);
      }
    }
    chain.add(
        "unprotect", new Operation.Configure(desired.type(), desired.vmid(), set, delete), effect);
  }

  /**
   * Removes the protection flag from a later call if an earlier call has already turned the
   * protection off.
   */
  void withoutGivenUp(
      List<KeyDifference> differences, Map<String, Setting> set, Set<String> delete) {
    if (blocks(differences)) {
      set.remove(KEY);
      delete.remove(KEY);
    }
  }

  /** Takes a new protection out of a call if it would make Proxmox refuse a later one. */
  SortedMap<String, Setting> postponed(List<KeyDifference> differences, Map<String, Setting> set) {
    var last = new TreeMap<String, Setting>();
    if (set.get(KEY) instanceof Setting.Value value
        && BooleanText.isOn(value.text())
        && differences.stream()
            .filter(
                one -> one instanceof KeyDifference.Purge || one instanceof KeyDifference.Options)
            .anyMatch(this::touchesDisk)) {
      set.remove(KEY);
      last.put(KEY, value);
    }
    return last;
  }
}
