package pivm.engine.model.manifest;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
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

  /**
   * Returns the VMIDs and names that mean some guests. A name that another entry declares is that
   * guest's.
   *
   * @param names the guests' names in Proxmox, by VMID
   */
  public Set<String> wordsFor(Map<Integer, String> names) {
    var words = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    names.forEach((vmid, name) -> {
      DesiredGuest entry = guest(vmid);
      words.add(entry == null || entry.hostname() == null ? name : entry.hostname());
      words.add(vmid.toString());
    });
    guests.stream()
        .filter(other -> !names.containsKey(other.vmid()))
        .flatMap(other -> Stream.ofNullable(other.hostname()))
        .forEach(words::remove);
    return words;
  }
}
