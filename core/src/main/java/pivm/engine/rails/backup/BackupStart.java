package pivm.engine.rails.backup;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.StartCheck;
import pivm.proxmox.GuestType;

/**
 * Proxmox starts a stopped VM, paused, to back it up (qemu-server, src/PVE/VZDump/QemuServer.pm),
 * so what keeps it from starting fails its backup too. A template starts with only its drives
 * (src/PVE/QemuServer.pm {@code config_to_command}).
 */
public final class BackupStart {
  /** Explains why an obstacle to a start concerns a backup. */
  public static final String WHY = "a backup starts the VM briefly, and ";

  /** A bridge that isn't listed is worth trying. */
  private static final Set<Cause> CAUSES =
      Set.of(
          Cause.ISO,
          Cause.SNIPPET,
          Cause.DEVICE,
          Cause.CPUS,
          Cause.SETTINGS,
          Cause.VOLUME,
          Cause.STORAGE);

  private BackupStart() {}

  /** True if a backup would start the guest, which takes a disk to copy. */
  public static boolean concerns(ObservedGuest guest) {
    return guest.power() == PowerState.STOPPED && isVmWithData(guest);
  }

  private static boolean isVmWithData(ObservedGuest guest) {
    return guest.type() == GuestType.QEMU
        && GuestDisk.of(guest).stream().anyMatch(GuestDisk::inBackup);
  }

  /**
   * True if an operation is a backup, or may get one as its safeguard, which starts the guest.
   *
   * @param stopped true if an earlier step stops the guest
   */
  public static boolean mayPrecede(
      Operation operation, ObservedGuest guest, boolean stopped, Inventory inventory) {
    return (stopped ? isVmWithData(guest) : concerns(guest))
        && (operation instanceof Operation.Backup
            || operation.destroysGuest()
            || SnapshotRail.refusesSnapshots(operation)
            || (SnapshotRail.changes(operation)
                && !SnapshotAbility.forSafety(guest, inventory).possible()));
  }

  /** Returns why that start would fail; null if no reason is known. */
  public static StartCheck.@Nullable Finding obstacle(ObservedGuest guest, Inventory inventory) {
    return first(guest, inventory, guest.template() ? Set.of(Cause.ISO, Cause.STORAGE) : CAUSES);
  }

  /** Returns the finding that one of its bridges isn't listed; null if there is none. */
  public static StartCheck.@Nullable Finding missingBridge(
      ObservedGuest guest, Inventory inventory) {
    if (guest.template() || !concerns(guest)) {
      return null;
    }
    // If the VM still runs, the check takes that as a sign that its bridge may exist.
    return StartCheck.on(inventory, guest, guest.node()).ofBridges().findings().stream()
        .findFirst()
        .orElse(null);
  }

  private static StartCheck.@Nullable Finding first(
      ObservedGuest guest, Inventory inventory, Set<Cause> causes) {
    if (!concerns(guest)) {
      return null;
    }
    return StartCheck.on(inventory, guest, guest.node()).with(StartCheck.Answer.NO).stream()
        .filter(one -> causes.contains(one.cause()) && !StartCheck.isWorthTrying(one, guest, guest))
        .findFirst()
        .orElse(null);
  }
}
