package pivm.engine.model.inside;

import java.util.List;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * What the next look inside a guest is compared with. Overviews don't need it.
 *
 * @param subject tells the guest from a later one with its VMID
 * @param worked the services and Docker containers that have worked, the latest first, with spaces
 *     between them. As one text, a thousand guests' are quick to read
 */
public record InsideMemory(String subject, String worked, List<FillHistory> fills) {
  public static InsideMemory none(ObservedGuest guest) {
    return new InsideMemory(guest.subject(), "", List.of());
  }

  /** True if the guest's health check has passed before. */
  public boolean hasPassed() {
    return List.of(worked.split(" ")).contains(InsideTrouble.CHECK);
  }
}
