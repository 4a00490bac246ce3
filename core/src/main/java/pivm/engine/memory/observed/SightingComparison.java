package pivm.engine.memory.observed;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.LastSeen.Known;
import pivm.engine.memory.observed.LastSeen.Values;
import pivm.engine.memory.observed.ObservedChange.Action;
import pivm.engine.memory.observed.ObservedChange.Field;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.identity.SameGuest;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The rule for observed changes. A field has changed if two readings had it, the later one began
 * after the earlier one, the values differ, and no run in between explains that.
 */
public final class SightingComparison {
  private final LastSeen last;
  private final Times times;
  private final Evidence evidence;
  private final List<ObservedChange> changes = new ArrayList<>();
  private @Nullable List<String> justEnded;
  private boolean differs;
  private boolean outdated;

  /**
   * @param afterRun true if this process has just ended a run, whose values then count as Proxmox
   *     has stored them
   */
  public record Times(Instant began, Instant ended, Instant now, boolean afterRun) {}

  /** What is only looked up once something differs. */
  public interface Evidence {
    /** Returns at least the writes since a time, oldest first. */
    List<OwnWrite> writes(Instant since);

    GuestTasks tasks(int vmid, Instant since);

    /** True if the reader would see the object, if it still existed. */
    boolean wouldShow(ObjectKey object, Map<String, String> values);
  }

  /**
   * @param differs true if a known value was replaced, whoever has changed it
   * @param outdated true if differences were ignored, because another reading may be newer
   */
  public record Result(
      LastSeen last, List<ObservedChange> changes, boolean differs, boolean outdated) {}

  private SightingComparison(LastSeen last, Times times, Evidence evidence) {
    this.last =
        new LastSeen(
            last.salt(),
            new TreeMap<>(last.objects()),
            new TreeMap<>(last.lists()),
            last.changed());
    this.times = times;
    this.evidence = evidence;
  }

  public static Result of(LastSeen last, Sighting sighting, Times times, Evidence evidence) {
    return new SightingComparison(last, times, evidence).with(sighting);
  }

  private Result with(Sighting sighting) {
    var missing = new TreeMap<>(last.objects());
    for (Sighting.Seen seen : sighting.objects()) {
      missing.remove(seen.key());
      if (!seen.parts().isEmpty()) {
        compare(seen.key(), recorded(seen));
      }
    }
    missing.forEach((key, old) -> {
      if (sighting.lists().containsKey(key.list())) {
        boolean own = isOwn(key, main(old), existence(old, false));
        if ((own || evidence.wouldShow(key, old.values())) && accepts(main(old).at())) {
          remove(key, old, own, main(old).at());
        }
      }
    });
    sighting
        .lists()
        .forEach((list, complete) -> {
          if (complete && !outdated) {
            last.lists().merge(list, times.began(), (old, now) -> isLater(old) ? old : now);
          }
        });
    return new Result(
        new LastSeen(
            last.salt(), last.objects(), last.lists(), differs ? times.ended() : last.changed()),
        changes,
        differs,
        outdated);
  }

  private Known recorded(Sighting.Seen seen) {
    var parts = new EnumMap<ObjectPart, Values>(ObjectPart.class);
    seen.parts()
        .forEach((part, values) ->
            parts.put(
                part,
                new Values(
                    RecordedValues.of(seen.key(), part, values, last.salt()),
                    times.began(),
                    List.of())));
    return new Known(seen.name(), parts);
  }

  private void compare(ObjectKey key, Known now) {
    Known old = last.objects().get(key);
    if (old == null) {
      Instant listed = last.lists().get(key.list());
      if (listed == null) {
        last.objects().put(key, now);
      } else if (accepts(listed)) {
        add(key, now, listed);
      }
      return;
    }
    var parts = new EnumMap<ObjectPart, Values>(old.parts());
    var foreign = new EnumMap<ObjectPart, List<Field>>(ObjectPart.class);
    now.parts()
        .forEach((part, values) -> {
          Values before = parts.putIfAbsent(part, values);
          if (before == null) {
            return;
          }
          if (before.values().equals(values.values())) {
            parts.put(
                part,
                isLater(before.at())
                    ? before
                    : times.afterRun()
                        ? includingRuns(values)
                        : before.at().equals(values.at()) ? before : values);
          } else if (accepts(before.at())) {
            foreign.put(part, foreign(key, type(key, now), before, values));
            parts.put(part, includingRuns(values));
          }
        });
    foreign.values().removeIf(List::isEmpty);
    // A list alone may show the name of a successor, or none.
    boolean named =
        now.parts().containsKey(ObjectPart.CONFIG) || !parts.containsKey(ObjectPart.CONFIG);
    var merged = new Known(named ? now.name() : old.name(), parts);
    Fate fate = key.isGuest() ? fate(key, old, now, foreign.keySet()) : Fate.SAME;
    if (fate == Fate.REPLACED) {
      Values before = old.parts().getOrDefault(ObjectPart.CONFIG, main(old));
      remove(key, old, isOwn(key, before, existence(old, false)), before.at());
      add(key, now, before.at());
    } else {
      last.objects().put(key, merged);
      if (!foreign.isEmpty()) {
        // With the earlier identity, an undo has the same doubt.
        ObjectKey guest = ObjectKey.guest(key.vmid());
        Known owner = fate == Fate.IN_DOUBT ? old : last.objects().getOrDefault(guest, merged);
        report(key, old, merged.name(), identity(guest, owner), foreign);
      }
    }
  }

  private void report(
      ObjectKey key,
      Known old,
      String name,
      @Nullable GuestIdentity identity,
      Map<ObjectPart, List<Field>> foreign) {
    var rows = new EnumMap<ObjectPart, List<Field>>(ObjectPart.class);
    var spans = new EnumMap<ObjectPart, Instant>(ObjectPart.class);
    foreign.forEach((part, fields) -> {
      for (Field field : fields) {
        // Starting or stopping an HA guest sets its state there.
        ObjectPart row =
            part == ObjectPart.POWER || part == ObjectPart.NODE
                ? part
                : foreign.containsKey(ObjectPart.POWER)
                        && field.name().equals("ha.state")
                        && field.from() != null
                        && field.to() != null
                    ? ObjectPart.POWER
                    : ObjectPart.MAIN;
        rows.computeIfAbsent(row, _ -> new ArrayList<>()).add(field);
        spans.merge(
            row,
            old.parts().getOrDefault(part, main(old)).at(),
            BinaryOperator.minBy(Instant::compareTo));
      }
    });
    spans.forEach((row, after) ->
        report(key, name, identity, Action.CHANGED, rows.getOrDefault(row, List.of()), after));
  }

  private void report(
      ObjectKey key,
      String name,
      @Nullable GuestIdentity identity,
      Action action,
      List<Field> fields,
      Instant after) {
    changes.add(
        ObservedChange.of(
            key,
            name,
            identity == null ? null : identity.text(),
            action,
            fields.stream()
                .map(one ->
                    new Field(
                        one.name(),
                        RecordedValues.withoutHash(one.from()),
                        RecordedValues.withoutHash(one.to())))
                .toList(),
            after.isAfter(times.began()) ? times.began() : after,
            times.ended()));
  }

  private List<Field> foreign(ObjectKey key, @Nullable GuestType type, Values before, Values now) {
    var names = new TreeSet<>(before.values().keySet());
    names.addAll(now.values().keySet());
    List<Field> fields = new ArrayList<>();
    for (String name : names) {
      var field = new Field(name, before.values().get(name), now.values().get(name));
      if (!RecordedValues.differ(key, type, name, field.from(), field.to())) {
        continue;
      }
      OwnWrite write = lastWrite(key, before, field);
      if (write == null) {
        fields.add(field);
      } else if (!times.afterRun()
          && write.object().equals(key)
          && !write.until().isAfter(times.began())) {
        // Somebody may have changed it again since that run.
        write.sent().stream()
            .filter(sent ->
                sent.path().equals(name) && !RecordedValues.fits(type, name, sent.to(), field.to()))
            .forEach(sent ->
                fields.add(
                    new Field(
                        name,
                        sent.to() == null ? null : RecordedValues.masked(key, name, sent.to()),
                        field.to())));
      }
    }
    return fields;
  }

  private @Nullable OwnWrite lastWrite(ObjectKey key, Values before, Field field) {
    for (OwnWrite write : evidence.writes(before.at()).reversed()) {
      if (!write.until().isBefore(before.at())
          && !before.runs().contains(write.run().id())
          && write.effects().test(key, field)) {
        return write;
      }
    }
    return null;
  }

  private boolean isOwn(ObjectKey key, Values before, Field field) {
    return lastWrite(key, before, field) != null;
  }

  private Values includingRuns(Values values) {
    if (justEnded == null) {
      justEnded =
          evidence.writes(times.began()).stream()
              .filter(write -> write.until().equals(times.began()) && write.run().ended() != null)
              .map(write -> write.run().id())
              .distinct()
              .toList();
    }
    return new Values(values.values(), values.at(), justEnded);
  }

  private void add(ObjectKey key, Known now, Instant after) {
    if (!isOwn(key, new Values(Map.of(), after, List.of()), existence(now, true))) {
      report(
          key,
          now.name(),
          identity(key, now),
          Action.ADDED,
          now.values().entrySet().stream()
              .map(one -> new Field(one.getKey(), null, one.getValue()))
              .toList(),
          after);
    }
    now.parts().replaceAll((_, values) -> includingRuns(values));
    last.objects().put(key, now);
  }

  private void remove(ObjectKey key, Known old, boolean own, Instant after) {
    if (!own) {
      report(
          key,
          old.name(),
          identity(key, old),
          Action.REMOVED,
          old.values().entrySet().stream()
              .map(one -> new Field(one.getKey(), one.getValue(), null))
              .toList(),
          after);
    }
    last.objects().remove(key);
    if (key.isGuest()) {
      last.objects().remove(ObjectKey.of(FirewallScope.guest(key.vmid())));
    }
  }

  private static Field existence(Known object, boolean added) {
    Map<String, String> values = main(object).values();
    String guests = values.getOrDefault("vmid", values.getOrDefault("resources", ""));
    return new Field(OwnWrite.EXISTENCE, added ? null : guests, added ? guests : null);
  }

  private Fate fate(ObjectKey key, Known old, Known now, Set<ObjectPart> changed) {
    if (changed.contains(ObjectPart.MAIN)) {
      return Fate.REPLACED;
    }
    GuestIdentity earlier = changed.contains(ObjectPart.CONFIG) ? identity(key, old) : null;
    GuestIdentity present = earlier == null ? null : identity(key, now);
    if (earlier == null || present == null || earlier.sameMarks(present)) {
      return Fate.SAME;
    }
    Fate fate =
        SameGuest.judge(
                earlier,
                present,
                evidence.tasks(key.vmid(), Objects.requireNonNull(earlier.seen())))
            .fate();
    return fate == Fate.IN_DOUBT && !earlier.mayBeNamed(present.name()) ? Fate.REPLACED : fate;
  }

  private static @Nullable GuestIdentity identity(ObjectKey key, Known object) {
    Values config = object.parts().get(ObjectPart.CONFIG);
    GuestType type = type(key, object);
    return config == null || type == null
        ? null
        : GuestIdentity.of(GuestConfig.of(type, new TreeMap<>(config.values())), config.at());
  }

  private static @Nullable GuestType type(ObjectKey key, Known object) {
    return !key.isGuest()
        ? null
        : main(object).values().containsValue(GuestType.QEMU.apiName())
            ? GuestType.QEMU
            : GuestType.LXC;
  }

  private static Values main(Known object) {
    return Objects.requireNonNull(object.parts().get(ObjectPart.MAIN));
  }

  /**
   * Notes a difference, and returns false if it may only mean that this reading is the older one.
   */
  private boolean accepts(Instant known) {
    boolean newer = !isLater(known) && !isLater(last.changed());
    differs |= newer;
    outdated |= !newer;
    return newer;
  }

  /** A time in the future means that the clock has been set back. */
  private boolean isLater(Instant time) {
    return time.isAfter(times.began()) && !time.isAfter(times.now());
  }
}
