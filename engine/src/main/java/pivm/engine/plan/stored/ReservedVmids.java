package pivm.engine.plan.stored;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** The VMIDs that no guest has, but that a command has handed out or a stored plan uses. */
public record ReservedVmids(Store store) {
  public static final Duration USUAL_TIME = Duration.ofMinutes(15);

  /**
   * How long a VMID stays reserved for a proposal. A commit can't be applied if two merged
   * proposals use the same VMID.
   */
  public static final Duration MERGING = Duration.ofDays(14);

  private static final String DOCUMENT = "given-ids";

  public Set<Integer> all(Instant now) {
    Set<Integer> all = planned();
    given(store.read(DOCUMENT), now).keySet().forEach(id -> all.add(Integer.valueOf(id)));
    return all;
  }

  /**
   * A removed guest's VMID counts too, because a new guest could be mistaken for the removed one.
   */
  private Set<Integer> planned() {
    var planned = new TreeSet<Integer>();
    for (PlanRecord plan : new PlanRecords(store).assistantPlans()) {
      boolean open =
          plan.state() == PlanRecord.State.OPEN || plan.state() == PlanRecord.State.PROPOSED;
      plan.orders().stream()
          .flatMap(order -> order.edits().stream())
          .filter(edit -> edit.removesGuests() || (edit.createsGuest() && open))
          .forEach(edit -> planned.addAll(edit.guests()));
    }
    return planned;
  }

  private static SortedMap<String, Instant> given(Json stored, Instant now) {
    SortedMap<String, Instant> given = RecordCodec.COMMON.map(Instant.class, stored);
    given.values().removeIf(at -> !at.plus(USUAL_TIME).isAfter(now));
    return given;
  }

  /** Reserves the lowest VMID that is neither used nor reserved. */
  public int take(NextIdRange range, Set<Integer> used, Instant now, Duration duration) {
    Set<Integer> taken = planned();
    taken.addAll(used);
    var id = new AtomicInteger();
    store.change(
        DOCUMENT,
        before -> {
          SortedMap<String, Instant> given = given(before, now);
          id.set(
              range.lowest(
                  one -> !taken.contains(one) && !given.containsKey(Integer.toString(one))));
          given.put(id.toString(), now.plus(duration).minus(USUAL_TIME));
          return RecordCodec.COMMON.json(given);
        });
    return id.get();
  }

  /** Frees a VMID that was taken for a guest that never came to be. */
  public void release(int vmid, Instant now) {
    store.change(
        DOCUMENT,
        before -> {
          SortedMap<String, Instant> given = given(before, now);
          given.remove(Integer.toString(vmid));
          return RecordCodec.COMMON.json(given);
        });
  }
}
