package pivm.engine.procedures.rehearsal;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.CreationTimes;
import pivm.engine.observe.Observer;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Stores the last rehearsal of each guest. If PIVM runs on a cluster's nodes, all the nodes share
 * this record.
 */
public record RehearsalRecords(Store store, String document) {

  public RehearsalRecords(Store store) {
    this(store, "rehearsals");
  }

  /**
   * Returns the results of changes that were tried on copies. These results are only stored on this
   * machine.
   */
  public RehearsalRecords trials() {
    return new RehearsalRecords(store, "trials");
  }

  /** Returns the results since the given time. */
  public List<RehearsalResult> since(Instant began) {
    return last().values().stream().filter(one -> !one.at().isBefore(began)).toList();
  }

  /** Returns the last result of each guest that was ever rehearsed, by VMID. */
  public SortedMap<Integer, RehearsalResult> last() {
    var last = new TreeMap<Integer, RehearsalResult>();
    RecordCodec.COMMON
        .map(RehearsalResult.class, store.read(document))
        .values()
        .forEach(one -> last.put(one.vmid(), one));
    return last;
  }

  /**
   * Returns the last results of some guests, ignoring results that belong to earlier guests with
   * the same VMIDs.
   *
   * @param vmids guests of {@code seen}; their configurations are read if {@code seen} lacks them
   */
  public SortedMap<Integer, RehearsalResult> of(
      Collection<Integer> vmids, Inventory seen, Observer observer, Proxmox proxmox) {
    SortedMap<Integer, RehearsalResult> last = last();
    last.keySet().retainAll(Set.copyOf(vmids));
    var unread = new TreeSet<Integer>();
    var since = new TreeMap<Integer, Instant>();
    last.forEach((vmid, one) -> {
      ObservedGuest guest = seen.guest(vmid);
      if (guest != null && guest.config() == null && seen.online(guest.node())) {
        unread.add(vmid);
      }
      since.put(vmid, Objects.requireNonNullElse(one.proven(), one.at()));
    });
    Inventory detailed = unread.isEmpty() ? seen : observer.observe(last.keySet());
    Map<Integer, Instant> creationTimes = CreationTimes.read(proxmox, detailed, since);
    var own = new TreeMap<Integer, RehearsalResult>();
    last.forEach((vmid, one) -> {
      ObservedGuest guest = detailed.guest(vmid);
      RehearsalResult result = guest == null ? null : one.of(guest, creationTimes.get(vmid));
      if (result != null) {
        own.put(vmid, result);
      }
    });
    return own;
  }

  /** Returns a guest's last result without asking the cluster; null if it has none. */
  public @Nullable RehearsalResult of(ObservedGuest guest) {
    RehearsalResult last = last().get(guest.vmid());
    return last == null ? null : last.of(guest, null);
  }

  /** Replaces a guest's result. */
  public void add(RehearsalResult result) {
    String key = Integer.toString(result.vmid());
    store.change(
        document,
        all -> {
          Json old = all.asObject().get(key);
          RehearsalResult earlier =
              old.isNull() ? null : RecordCodec.COMMON.read(RehearsalResult.class, old.asObject());
          return all.asObject().with(key, RecordCodec.COMMON.write(result.after(earlier)));
        });
  }
}
