package pivm.engine.model.manifest;

import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The declared guests, sorted by VMID.
 *
 * @param promises only read for the plans that could break one
 */
public record DesiredState(List<DesiredGuest> guests, Promises promises) {
  public DesiredState(List<DesiredGuest> guests) {
    this(guests, Promises.NONE);
  }

  public DesiredState {
    guests =
        guests.stream().sorted((one, other) -> Integer.compare(one.vmid(), other.vmid())).toList();
  }

  /** Finds a guest's entry; null if not found. */
  public @Nullable DesiredGuest guest(int vmid) {
    int low = 0;
    int high = guests.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      DesiredGuest guest = guests.get(middle);
      if (guest.vmid() == vmid) {
        return guest;
      }
      if (guest.vmid() < vmid) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return null;
  }

  /** Returns the entries of the given guests; all entries if none are given. */
  public DesiredState only(SortedSet<Integer> vmids) {
    return vmids.isEmpty()
        ? this
        : new DesiredState(
            guests.stream().filter(guest -> vmids.contains(guest.vmid())).toList(), promises);
  }
}
