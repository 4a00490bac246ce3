package pivm.engine.run.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Side;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.store.observed.ChangeLog;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * Lists the fields that differ from the manifests now, and those that the git agent has just reset.
 * A difference has the time and author of its observed change. An edit, or a change before the
 * first reading, has none, and dates from the first plan that had it.
 */
public final class DriftLog {
  private static final String DOCUMENT = "drift";

  private static final int DIGITS = 6;
  private static final Duration A_DAY = Duration.ofDays(1);
  private static final Duration RECENT = Duration.ofDays(30);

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

    /** Returns the name under which the history knows it: {@code net0} for {@code net0.tag}. */
    public String name(GuestType type) {
      return DeclaredField.recorded(type, path);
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
   * @param value a hash of the value that the user was looked up for; null if it isn't known
   */
  private record FieldHistory(
      @Nullable Instant since,
      @Nullable Instant corrected,
      @Nullable String by,
      @Nullable String value) {}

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
      SortedSet<Field> differ, SortedSet<Integer> compared, Inventory inventory, Instant now) {
    return seen(differ, compared, inventory, now, Map.of());
  }

  private SortedMap<Field, Instant> seen(
      SortedSet<Field> differ,
      SortedSet<Integer> compared,
      Inventory inventory,
      Instant now,
      Map<Field, Instant> observed) {
    var since = new TreeMap<Field, Instant>();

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
        Instant first =
            before == null || before.since() == null
                ? observed.getOrDefault(field, now)
                : before.since();
        Instant corrected = before == null ? null : before.corrected();
        String value = value(field, inventory);
        // Whoever set an earlier value isn't the author of this one.
        String by = before != null && value.equals(before.value()) ? before.by() : null;
        after.put(field, new FieldHistory(first, corrected, by, value));
        since.put(field, first);
      }
      return after;
    });
    return Collections.unmodifiableSortedMap(since);
  }

  private static String value(Field field, Inventory inventory) {
    ObservedGuest guest = inventory.guest(field.vmid());
    return TextDigest.of(
        guest == null ? "" : String.valueOf(guest.value(field.name(guest.type()))), DIGITS);
  }

  /** Records the differences in a plan. All guests with a known configuration count as compared. */
  public SortedMap<Field, Instant> seen(Plan plan, Inventory inventory, Instant now) {
    var compared = new TreeSet<Integer>();
    for (ObservedGuest guest : inventory.guests().values()) {
      if (guest.config() != null) {
        compared.add(guest.vmid());
      }
    }
    return seen(fields(plan), compared, inventory, now, observed(plan, inventory, now));
  }

  /** Returns when the new differences that come from Proxmox were recorded. */
  private Map<Field, Instant> observed(Plan plan, Inventory inventory, Instant now) {
    var fresh = new TreeSet<Field>();
    plan.differences().stream()
        .filter(one -> one.side() == Side.PROXMOX)
        .forEach(one -> fresh.add(new Field(one.about().address().vmid(), one.field())));
    if (!fresh.isEmpty()) {
      fresh.retainAll(fields(plan));
      fresh.removeAll(differing());
    }
    if (fresh.isEmpty()) {
      return Map.of();
    }
    Map<Field, Instant> times = new HashMap<>();
    for (ObservedChange change :
        new ChangeLog(store)
            .of(
                fresh.stream().map(one -> ObjectKey.guest(one.vmid())).toList(),
                now.minus(RECENT))) {
      ObservedGuest guest = inventory.guest(change.object().vmid());
      fresh.stream()
          .filter(one ->
              guest != null
                  && one.vmid() == guest.vmid()
                  && change.field(one.name(guest.type())) != null)
          .forEach(one -> times.putIfAbsent(one, change.seen()));
    }
    return Collections.unmodifiableMap(times);
  }

  /** Returns the fields that differ from git. */
  public SortedSet<Field> differing() {
    return new TreeSet<>(since().keySet());
  }

  /** Returns the time at which each of these fields was first seen to differ. */
  public SortedMap<Field, Instant> since() {
    var since = new TreeMap<Field, Instant>();
    read(store.read(DOCUMENT))
        .forEach((field, one) -> {
          if (one.since() != null) {
            since.put(field, one.since());
          }
        });
    return since;
  }

  /** True if PIVM has yet to look up the author of a difference. */
  public boolean hasUnasked() {
    return read(store.read(DOCUMENT)).values().stream()
        .anyMatch(one -> one.since() != null && one.by() == null);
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
                    one.since(), one.corrected(), found.getOrDefault(field, ""), one.value()));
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
          SortedMap<Field, FieldHistory> known = read(before);
          SortedMap<Field, FieldHistory> after = change.apply(known);
          return after.equals(known) ? before : RecordCodec.COMMON.json(after);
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
