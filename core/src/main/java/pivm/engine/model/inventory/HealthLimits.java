package pivm.engine.model.inventory;

import java.time.Duration;
import pivm.engine.model.inside.AcceptedTroubles;
import pivm.engine.model.settings.RailPolicy;
import pivm.proxmox.GuestType;

/**
 * The limits above which the health check reports a risk. Shares are fractions between 0 and 1.
 *
 * @param cpu CPU usage of a node
 * @param memoryUsed share of a node's memory in use
 * @param memoryPromised share of a node's memory that is committed to guests
 * @param storage usage of a storage
 * @param task duration after which a running task counts as stuck
 * @param rails decides whether more guests can start on a node
 */
public record HealthLimits(
    double cpu,
    double memoryUsed,
    double memoryPromised,
    double storage,
    Duration task,
    RailPolicy rails,
    AcceptedTroubles accepted) {

  /** Never true for a VM: its cache counts as used, so a healthy one may look full. */
  public boolean isMemoryFull(ObservedGuest guest) {
    return guest.type() == GuestType.LXC
        && guest.maxMemory() > 0
        && guest.usedMemory() >= memoryUsed * guest.maxMemory();
  }
}
