package pivm.engine.procedures.guestupdate;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.procedures.guestupdate.ContainerProbe.ProbeResult;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;

/** Checks whether a guest can be patched. */
record PatchEligibility(
    ContainerUpdates manifest, Inventory inventory, SortedMap<Integer, ProbeResult> probes) {
  static final String WINDOWS = "Windows isn't supported: use Windows Update";

  boolean isWindows(ObservedGuest guest) {
    ProbeResult probeResult = probes.get(guest.vmid());
    String declared = guest.config() == null ? null : guest.config().value("ostype");
    return probeResult instanceof ProbeResult.Windows
        || (!(probeResult instanceof ProbeResult.Running) && OsType.isWindows(declared));
  }

  /**
   * Returns why the guest can't be patched; null if it can.
   *
   * @param hasCommand true if its entry has an update command, which needs no package manager
   */
  @Nullable String obstacle(ObservedGuest guest, boolean hasCommand) {
    if (!inventory.online(guest.node())) {
      return "its node " + guest.node() + " is offline";
    }
    GuestConfig config = guest.config();
    if (guest.type() == GuestType.QEMU && config != null && !GuestAgent.on(config)) {
      return "its guest agent is disabled; add \"options\": {\"agent\": 1}, and install"
          + " qemu-guest-agent in the VM";
    }
    return switch (guest.power()) {
      case RUNNING -> unsupported(probes.get(guest.vmid()), hasCommand);
      case STOPPED -> whileStopped(guest);
      case SUSPENDED -> "it is suspended";
      case UNKNOWN -> "its power state is unknown";
    };
  }

  /** True if PIVM can't tell whether the guest needs patching. */
  boolean isUnknown(ObservedGuest guest) {
    return !inventory.online(guest.node())
        || guest.power() == PowerState.UNKNOWN
        || probes.get(guest.vmid()) instanceof ProbeResult.Unknown;
  }

  private @Nullable String whileStopped(ObservedGuest guest) {
    if (!manifest.startStopped()) {
      return "it is stopped (stopped: skip)";
    }
    return guest.ha() == null ? null : "it is stopped, and HA controls its power";
  }

  private static @Nullable String unsupported(@Nullable ProbeResult result, boolean hasCommand) {
    return switch (result) {
      case ProbeResult.Running running ->
          running.manager().equals("none") && !hasCommand
              ? "unsupported system: " + running.name()
              : null;
      case ProbeResult.Windows _ -> WINDOWS;
      case ProbeResult.Unknown(String reason) -> "it can't be queried: " + reason;
      // If PIVM has no access to the guest, the permissions rail explains how to grant it.
      case null -> null;
    };
  }
}
