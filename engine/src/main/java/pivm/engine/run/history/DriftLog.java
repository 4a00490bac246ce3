package pivm.engine.run.history;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Records the time at which each field was first seen to differ from git. Proxmox doesn't store
 * this.
 */
public final class DriftLog {
  private static final String DOCUMENT = "drift";
  private static final String CHECKS_DOCUMENT = "drift-looks";
  private static final Duration A_DAY = Duration.ofDays(1);

  /**
   * A field of a guest.
   *
   * @param path empty for the guest as a whole
   */
  public record Field(int vmid, String path) implements Comparable<Field> {
    static Field of(String text) {
      int space = text.indexOf(' ');
      return new Field(Integer.parseInt(text.substring(0, space)), text.substring(space + 1));
    }

    @Override
    public int compareTo(Field other) {
      return vmid == other.vmid ? path.compareTo(other.path) : Integer.compare(vmid, other.vmid);
    }

    @Override
    public String toString() {
      return vmid + " " + path;
    }
  }

  /**
   * The history of a field.
   *
   * @param since time at which a difference was first seen; null if there is no difference
   * @param corrected time at which PIVM reset it automatically; null if it never did
   * @param by the user who changed it; empty if unknown, null if not looked up yet
   * @param good time at which it was last seen as declared; null if it was never checked before
   */
  private record FieldHistory(
      @Nullable Instant since,
      @Nullable Instant corrected,
      @Nullable String by,
      @Nullable Instant good) {}

  private final Store store;

  public DriftLog(Store store) {
    this.store = store;
  }

  /** Returns the fields that a plan would change. */
  public static SortedSet<Field> fields(Plan plan) {
    var fields = new TreeSet<Field>();
    for (Change change : plan.changes()) {
      if (change.vmid() == null) {
        continue;
      }
      if (change.fields().isEmpty()) {
        fields.add(new Field(change.vmid(), ""));
      }
      for (FieldChange field : change.fields()) {
        // If the change is only pending, Proxmox already has the declared value and applies it at
        // the next start.
        boolean waits =
            field.effect() == ChangeEffect.PENDING && change.action() == ChangeAction.PENDING;
        if (!waits && !field.isLeft()) {
          fields.add(new Field(change.vmid(), field.path()));
        }
      }
    }
    return fields;
  }

  /**
   * Records the current differences.
   *
   * @param compared the guests that were compared
   * @return the time since which each field has differed
   */
  public SortedMap<Field, Instant> seen(
      SortedSet<Field> differ, SortedSet<Integer> compared, Instant now) {
    var since = new TreeMap<Field, Instant>();
    SortedMap<Integer, Instant> looked = checkTimes(store.read(CHECKS_DOCUMENT));
    change(known -> {
      var after = new TreeMap<>(known);
      known.forEach((field, one) -> {
        if (compared.contains(field.vmid()) && !differ.contains(field)) {
          boolean recent = one.corrected() != null && one.corrected().plus(A_DAY).isAfter(now);
          after.remove(field);
          if (recent) {
            after.put(field, new FieldHistory(null, one.corrected(), null, null));
          }
        }
      });
      for (Field field : differ) {
        FieldHistory before = known.get(field);
        Instant first = before == null || before.since() == null ? now : before.since();
        Instant corrected = before == null ? null : before.corrected();
        after.put(
            field,
            before == null || before.since() == null
                ? new FieldHistory(now, corrected, null, looked.get(field.vmid()))
                : new FieldHistory(first, corrected, before.by(), before.good()));
        since.put(field, first);
      }
      return after;
    });
    looked(compared, now);
    return Collections.unmodifiableSortedMap(since);
  }

  /**
   * Records that guests were compared. Fields without a recorded difference matched their
   * declarations at that time.
   */
  public void looked(SortedSet<Integer> compared, Instant now) {
    if (compared.isEmpty()) {
      return;
    }
    store.change(
        CHECKS_DOCUMENT,
        before -> {
          SortedMap<Integer, Instant> checkTimes = checkTimes(before);
          compared.forEach(vmid -> checkTimes.put(vmid, now));
          var together = new TreeMap<Instant, List<Integer>>();
          checkTimes.forEach(
              (vmid, at) -> together.computeIfAbsent(at, _ -> new ArrayList<>()).add(vmid));
          return RecordCodec.COMMON.json(together);
        });
  }

  /**
   * Most guests are compared at the same moment, so each timestamp is stored only once, with a list
   * of guests.
   */
  private static SortedMap<Integer, Instant> checkTimes(Json document) {
    var times = new TreeMap<Integer, Instant>();
    document
        .asObject()
        .members()
        .forEach((at, guests) -> {
          Instant time = Instant.parse(at);
          RecordCodec.COMMON.set(Integer.class, guests).forEach(vmid -> times.put(vmid, time));
        });
    return times;
  }

  /** Records the differences in a plan. All guests with a known configuration count as compared. */
  public SortedMap<Field, Instant> seen(Plan plan, Inventory inventory, Instant now) {
    var compared = new TreeSet<Integer>();
    for (ObservedGuest guest : inventory.guests().values()) {
      if (guest.config() != null) {
        compared.add(guest.vmid());
      }
    }
    return seen(fields(plan), compared, now);
  }

  /**
   * The period in which a field was changed.
   *
   * @param after time at which it was last seen as declared; null if unknown
   * @param until time at which the difference was first seen
   */
  public record ChangePeriod(@Nullable Instant after, Instant until) {
    /** True if an event at that time could have caused the change. */
    public boolean covers(Instant moment) {
      return after != null && moment.isAfter(after) && !moment.isAfter(until);
    }
  }

  /** Returns, for each field that differs, the period in which it was changed. */
  public SortedMap<Field, ChangePeriod> changed() {
    var changed = new TreeMap<Field, ChangePeriod>();
    read(store.read(DOCUMENT))
        .forEach((field, one) -> {
          if (one.since() != null) {
            changed.put(field, new ChangePeriod(one.good(), one.since()));
          }
        });
    return changed;
  }

  /**
   * Returns the fields that differ from git, leaving out those whose author PIVM has already looked
   * up.
   */
  public SortedSet<Field> unasked() {
    var unasked = new TreeSet<Field>();
    read(store.read(DOCUMENT))
        .forEach((field, one) -> {
          if (one.since() != null && one.by() == null) {
            unasked.add(field);
          }
        });
    return unasked;
  }

  /** Returns the users who caused the differences, if they are known. */
  public SortedMap<Field, String> authors() {
    var authors = new TreeMap<Field, String>();
    read(store.read(DOCUMENT))
        .forEach((field, one) -> {
          if (one.since() != null && one.by() != null && !one.by().isEmpty()) {
            authors.put(field, one.by());
          }
        });
    return authors;
  }

  /**
   * Records the users who changed the fields.
   *
   * @param asked the fields that were looked up, whether or not a user was found
   */
  public void authors(SortedSet<Field> asked, SortedMap<Field, String> found) {
    change(known -> {
      var after = new TreeMap<>(known);
      for (Field field : asked) {
        after.computeIfPresent(
            field,
            (_, one) ->
                new FieldHistory(
                    one.since(), one.corrected(), found.getOrDefault(field, ""), one.good()));
      }
      return after;
    });
  }

  /**
   * True if the field was reset within the last day, which means that something keeps changing it.
   */
  public boolean wasCorrected(Field field, Instant now) {
    FieldHistory history = read(store.read(DOCUMENT)).get(field);
    Instant corrected = history == null ? null : history.corrected();
    return corrected != null && corrected.plus(A_DAY).isAfter(now);
  }

  /** Records that the given fields are being reset automatically. */
  public void correct(SortedSet<Field> fields, Instant now) {
    change(known -> {
      var after = new TreeMap<>(known);
      fields.forEach(field -> after.put(field, new FieldHistory(null, now, null, null)));
      return after;
    });
  }

  private void change(UnaryOperator<SortedMap<Field, FieldHistory>> change) {
    store.change(
        DOCUMENT,
        before -> {
          return RecordCodec.COMMON.json(change.apply(read(before)));
        });
  }

  private static SortedMap<Field, FieldHistory> read(Json document) {
    var known = new TreeMap<Field, FieldHistory>();
    RecordCodec.COMMON
        .map(FieldHistory.class, document)
        .forEach((name, one) -> known.put(Field.of(name), one));
    return known;
  }
}
