package pivm.engine.run.activity;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.Actor;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.history.DriftLog.Field;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Finds the users who changed settings that differ from git, by asking {@link LastChange}. */
public final class ChangeAuthors {
  private final Store store;
  private final IntFunction<List<ObservedChange>> observed;

  /**
   * @param observed returns a guest's observed changes, newest first
   */
  public ChangeAuthors(Store store, IntFunction<List<ObservedChange>> observed) {
    this.store = store;
    this.observed = observed;
  }

  /**
   * Looks up who changed each field in the {@link DriftLog}, and records the result there.
   *
   * @param inventory has the guests' current values
   */
  public void record(Inventory inventory, List<ActivityEntry> entries) {
    var log = new DriftLog(store);
    SortedMap<Field, Instant> since = log.since();
    since
        .keySet()
        .removeIf(field -> {
          ObservedGuest guest = inventory.guest(field.vmid());
          return guest != null && guest.config() == null;
        });
    log.authors(new TreeSet<>(since.keySet()), found(since, entries, inventory));
  }

  private SortedMap<Field, String> found(
      SortedMap<Field, Instant> since, List<ActivityEntry> entries, Inventory inventory) {
    Map<Integer, List<ActivityEntry>> byGuest =
        entries.stream().collect(Collectors.groupingBy(ActivityEntry::vmid));
    Map<Integer, List<OwnChange>> own = new HashMap<>();
    var history = new History(store);
    var found = new TreeMap<Field, String>();
    since.forEach((field, first) -> {
      ObservedGuest guest = inventory.guest(field.vmid());
      List<ActivityEntry> logged = byGuest.getOrDefault(field.vmid(), List.of());
      List<ObservedChange> changes = observed.apply(field.vmid());
      if (guest == null) {
        return;
      }
      String name = field.name(guest.type());
      List<OwnChange> runs = own.computeIfAbsent(field.vmid(), vmid -> OwnChange.of(history, vmid));
      LastChange last = LastChange.of(guest, name, true, runs, logged, changes);
      LastChange.Manual manual = last.manual();
      if (manual == null) {
        actedBy(last.run(), name).ifPresent(user -> found.put(field, user));
      } else if (manual.by().size() == 1
          && (name.equals(field.path()) || setPart(manual, guest, field, first))) {
        found.put(field, manual.by().getFirst());
      }
    });
    return found;
  }

  /** A person's rollback or switch of the power can leave a guest different from its entry. */
  private static Optional<String> actedBy(@Nullable OwnChange change, String field) {
    return Optional.ofNullable(change)
        .filter(one ->
            one.done()
                && (one.action() == OwnChange.Action.ROLLED_BACK
                    || (field.equals("power") && one.of(field) != null)))
        .map(one -> one.run().started())
        .map(start -> Actor.parse(start.actor()) instanceof Actor.Human(String user) ? user : null);
  }

  /** An edit sends all parts of a value, including those that somebody else has set. */
  private static boolean setPart(
      LastChange.Manual manual, ObservedGuest guest, Field field, Instant first) {
    String name = field.name(guest.type());
    String before = manual.before();
    return before == null
        ? manual.at() != null && !manual.at().isAfter(first)
        : !Objects.equals(
            part(guest, name, before, field.path()),
            part(guest, name, guest.value(name), field.path()));
  }

  private static @Nullable String part(
      ObservedGuest guest, String name, @Nullable String value, String path) {
    GuestKey key = GuestKeys.of(guest.type()).find(name);
    return key == null || value == null
        ? value
        : ValueComparison.normalParts(key, value).get(path.substring(path.indexOf('.') + 1));
  }
}
