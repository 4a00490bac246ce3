package pivm.engine.manager.query;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Run;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.run.history.History;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The guests that were healthy before a run and must be checked again afterwards. These guests stay
 * on record until the check is complete, so that an interruption doesn't prevent the rollback.
 *
 * @param plan the id of the run's plan
 * @param since a time before the start of the run
 */
public record HealthWatch(String plan, Instant since, List<Guest> guests) {
  private static final String DOCUMENT = "health";

  /**
   * A guest to check.
   *
   * @param subject the guest's name in messages
   * @param entry hash of its entry, to detect a later change; empty if it has none
   */
  public record Guest(int vmid, String subject, String entry, GuestHealth health) {}

  public HealthWatch {
    guests = List.copyOf(guests);
  }

  /**
   * Reads the records, oldest first, because the guests of an earlier run may not have been checked
   * yet.
   */
  public static List<HealthWatch> of(Store store) {
    return of(store.read(DOCUMENT));
  }

  private static List<HealthWatch> of(Json stored) {
    List<Json.Obj> all = stored instanceof Json.Obj one ? List.of(one) : stored.objects();
    return all.stream().map(one -> RecordCodec.COMMON.read(HealthWatch.class, one)).toList();
  }

  /**
   * If a guest has become healthy again in the meantime, the record of its earlier change is
   * dropped.
   */
  public void keep(Store store) {
    Set<Integer> here = health().keySet();
    store.change(
        DOCUMENT,
        before -> {
          var all = new ArrayList<HealthWatch>();
          for (HealthWatch one : of(before)) {
            if (!one.plan.equals(plan)) {
              var others = new TreeSet<>(one.health().keySet());
              others.removeAll(here);
              all.add(one.only(others));
            }
          }
          all.add(this);
          all.removeIf(one -> one.guests.isEmpty());
          return all.isEmpty()
              ? Json.Null.NULL
              : Json.array(all.stream().map(RecordCodec.COMMON::write).toList());
        });
  }

  /** Returns the guests that still have to be checked. */
  public HealthWatch only(Collection<Integer> vmids) {
    return new HealthWatch(
        plan, since, guests.stream().filter(one -> vmids.contains(one.vmid())).toList());
  }

  public SortedMap<Integer, GuestHealth> health() {
    var health = new TreeMap<Integer, GuestHealth>();
    guests.forEach(one -> health.put(one.vmid(), one.health()));
    return health;
  }

  /** Finds the run that changed these guests; returns null if that run never started. */
  public @Nullable Run run(Store store) {
    return new History(store).ofPlan(plan, since);
  }
}
