package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectValues;
import pivm.engine.model.plan.Side;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Stamp;

/** Compares the objects of a collection and their entries with the base. */
final class ObjectSides {
  private static final String IDS = "ids.";

  private final ClusterCollection row;
  private final Sides sides;
  private final RequestedObjects requested;

  ObjectSides(Sides sides, RequestedObjects requested) {
    this.row = requested.row();
    this.sides = sides;
    this.requested = requested;
  }

  String key(String id) {
    return Base.key(row.word(), id);
  }

  /**
   * @param seen null if the object doesn't exist
   * @param implied true if the entry only follows from those of guests
   */
  ComparedObject compare(
      DesiredObject entry, @Nullable SortedMap<String, String> seen, boolean implied) {
    var stamp =
        new Stamp()
            .add(entry.settings())
            .add(entry.absent() ? null : "")
            .add(seen == null ? null : "");
    var actual = new TreeMap<>(seen == null ? Map.<String, String>of() : seen);
    actual.keySet().removeIf(name -> !row.fields().containsKey(name) || isUnread(entry, name));
    if (sides.knows(key(entry.id()), stamp.add(actual))) {
      return ComparedObject.NONE;
    }
    return sides.compare(
        () -> {
          var values =
              new ObjectValues(
                  key(entry.id()),
                  row.asSubject(entry.id()),
                  entry.absent() ? null : requested.settings(entry),
                  seen == null ? null : requested.values(actual));
          if (seen != null && !entry.absent()) {
            fields(entry, seen, values);
          } else if (seen != null && implied) {
            // Either a person has added it in Proxmox, or its guest's entry has begun to list them.
            values.assume(_ -> Side.UNKNOWN);
          }
          return values.stamped(stamp);
        },
        requested.withExistence(entry.id()));
  }

  private boolean isUnread(DesiredObject entry, String name) {
    return !entry.settings().containsKey(name)
        && (row.details.contains(name) || row.changesByItself.contains(name));
  }

  private void fields(DesiredObject entry, SortedMap<String, String> seen, ObjectValues values) {
    row.fields().keySet().stream().filter(name -> isUnread(entry, name)).forEach(values::unread);
    entry.settings().keySet().stream().filter(row.outcomes::contains).forEach(values::own);
    entry
        .settings()
        .forEach((name, setting) -> {
          CollectionField field = row.field(name);
          if (!ObjectDifference.isMet(field, setting, seen)
              && !ObjectDifference.isAccepted(row, name, entry.settings(), seen)) {
            values.differs(
                new FieldChange(
                    name,
                    field.shown(seen.getOrDefault(name, field.unset())),
                    field.shown(Objects.toString(entry.value(name), ""))));
          }
        });
  }

  /** Returns the entry without what is kept; null to leave the object alone. */
  @Nullable DesiredObject rest(
      DesiredObject entry, @Nullable SortedMap<String, String> seen, ComparedObject compared) {
    if (seen == null || entry.absent()) {
      return null;
    }
    Set<String> kept = compared.kept().stream().map(Difference::field).collect(Collectors.toSet());
    FieldSelection rest = compared.rest();
    var settings = new TreeMap<>(entry.settings());
    kept.forEach(name ->
        settings.computeIfPresent(
            name, (_, setting) -> requested.partly(name, setting, rest.parts(name), seen)));
    return new DesiredObject(entry.place(), entry.id(), false, settings);
  }

  /**
   * Tells the objects that are new in Proxmox from those whose entries were deleted.
   *
   * @param removed true for an undeclared object that the manifest wants removed
   */
  ComparedObject undeclared(Set<String> all, Set<String> undeclared, Predicate<String> removed) {
    return sides.compare(
        () -> {
          var values =
              new ObjectValues(
                  key(""),
                  row.asSubject(),
                  Map.of(),
                  all.stream().collect(Collectors.toMap(id -> IDS + id, _ -> FieldSelection.SET)));
          for (String id : undeclared) {
            values.differs(
                row.asSubject(id),
                new FieldChange(
                    Difference.EXISTENCE,
                    Difference.PRESENT,
                    null,
                    removed.test(id) ? ChangeEffect.NONE : ChangeEffect.REPORTED,
                    ""),
                List.of(IDS + id),
                ObjectValues.Handling.CORRECTED);
          }
          return values;
        },
        requested.fields().hasAll(row.kind())
            ? FieldSelection.ALL
            : FieldSelection.of(
                undeclared.stream().filter(requested::mayRemove).map(id -> IDS + id).toList()));
  }

  static boolean keeps(ComparedObject undeclared, String id) {
    return undeclared.keeps(IDS + id);
  }
}
