package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Agreement.Hashes;
import pivm.engine.model.plan.ObjectValues.Differing;
import pivm.engine.model.plan.ObjectValues.Handling;

/**
 * One object, compared with its entry and its base: the side of each difference, and the next base.
 */
public final class ComparedObject {
  public static final ComparedObject NONE =
      new ComparedObject(
          new ObjectValues("", Subject.plain(""), null, null),
          Sides.NONE,
          ManualChoice.USUAL,
          FieldSelection.NONE);

  /** Begins the paths of values for the creation. Alone, it says that all of those are recorded. */
  private static final String AT_CREATION = "@";

  private final ObjectValues values;
  private final Agreement before;
  private final Sides sides;
  private final boolean unchanged;
  private final @Nullable String line;
  private final List<Difference> differences = new ArrayList<>();
  private final List<Difference> kept = new ArrayList<>();
  private final List<String> tooLate = new ArrayList<>();
  private final boolean whole;
  private final Set<String> postponed = new HashSet<>();
  private final Set<String> open = new HashSet<>();
  private final Set<String> waiting = new HashSet<>();
  private final Set<String> sent = new HashSet<>();

  ComparedObject(ObjectValues values, Sides sides, ManualChoice choice, FieldSelection requested) {
    this.values = values;
    this.sides = sides;
    this.line = sides.base().objects().get(values.key);
    this.unchanged =
        line != null && values.differing.isEmpty() && line.startsWith(values.stamp() + " ");
    this.before = unchanged ? Agreement.NONE : sides.base().agreement(values);
    for (Differing one : values.differing) {
      (one.handling() == Handling.WAITING ? waiting : open).addAll(one.paths());
      add(one, choice, requested);
    }
    this.whole = requested.isAll();
    // Under git, the commit's own plan has said so.
    if (before.fields().containsKey(AT_CREATION) && !sides.followsGit()) {
      values.atCreation.forEach((field, value) -> {
        if (!before.of(AT_CREATION + field).declared().equals(Agreement.hash(value))
            && values.whyAtCreation.apply(field) != null) {
          tooLate.add(field);
        }
      });
    }
  }

  private void add(Differing found, ManualChoice choice, FieldSelection requested) {
    FieldChange field = found.field();
    String key = FieldSelection.key(found.paths().getFirst());
    if (found.handling() == Handling.WAITING
        && requested.isAll()
        && Boolean.TRUE.equals(choice.keeps())
        && values.pending.contains(key)
        && (before.pending().contains(key) || before.isUnknown(key))) {
      postponed.add(key);
      return;
    }
    for (boolean asked : List.of(true, false)) {
      var bySide = new TreeMap<Side, List<String>>();
      for (String path : found.paths()) {
        if (asked == (requested.has(path) || !requested.parts(path).isEmpty())) {
          Side side = found.handling() == Handling.WAITING ? Side.MANIFEST : side(path);
          bySide
              .computeIfAbsent(
                  side == Side.UNKNOWN && sides.followsGit() && !asked ? Side.PROXMOX : side,
                  _ -> new ArrayList<>())
              .add(path);
        }
      }
      bySide.forEach((side, paths) -> {
        var spared =
            new Difference(
                found.about(), field.path(), field.from(), field.to(), side, true, paths);
        if (!asked || field.effect() == ChangeEffect.REPORTED) {
          differences.add(spared);
        } else if (requested.isAll()
            && found.handling() == Handling.CORRECTED
            && (choice.spares(spared) || (side != Side.MANIFEST && sides.ofRun().test(spared)))) {
          differences.add(spared);
          kept.add(spared);
        } else {
          differences.add(
              new Difference(
                  found.about(), field.path(), field.from(), field.to(), side, false, paths));
          sent.addAll(field.effect() == ChangeEffect.PENDING ? List.of() : paths);
        }
      });
    }
  }

  /** If neither value has changed, something else in the manifests has, such as {@code others}. */
  private Side side(String path) {
    if (values.own.contains(path)) {
      return Side.MANIFEST;
    }
    List<String> paths =
        Stream.concat(
                Stream.of(path),
                Stream.of(before.fields(), values.declared, values.actual)
                    .flatMap(all -> ObjectValues.partsIn(all, path)))
            .toList();
    if (paths.stream().anyMatch(before::isUnknown)) {
      return Side.UNKNOWN;
    }
    if (path.equals(Difference.EXISTENCE)) {
      return isEdited(path) || !isChanged(path)
          ? Side.MANIFEST
          : values.declared.keySet().stream()
                  .anyMatch(one -> !before.of(one).declared().isEmpty() && isEdited(one))
              ? Side.BOTH
              : Side.PROXMOX;
    }
    return !before.existed() || paths.stream().noneMatch(this::isChanged)
        ? Side.MANIFEST
        : paths.stream().anyMatch(this::isEdited) ? Side.BOTH : Side.PROXMOX;
  }

  private boolean isEdited(String path) {
    return !now(path).declared().equals(before.of(path).declared());
  }

  private boolean isChanged(String path) {
    Hashes was = before.of(path);
    String actual = now(path).actual();
    return !before.of(FieldSelection.key(path)).actual().equals(Agreement.UNKNOWN)
        && !isIn(values.unread, path)
        && !actual.equals(was.actual())
        && (actual.isEmpty() || !actual.equals(was.declared()));
  }

  private Hashes now(String path) {
    return new Hashes(
        Agreement.hash(values.declared.get(path)), Agreement.hash(values.actual.get(path)));
  }

  private static boolean isIn(Set<String> paths, String path) {
    return !paths.isEmpty() && (paths.contains(path) || paths.contains(FieldSelection.key(path)));
  }

  public List<Difference> differences() {
    return Collections.unmodifiableList(differences);
  }

  /** Returns the differences that only stay because the folder keeps changes made in Proxmox. */
  public List<Difference> kept() {
    return Collections.unmodifiableList(kept);
  }

  /** Returns the edits that only a new object would get. An apply for the whole entry ends that. */
  Stream<Comparison.TooLate> tooLate() {
    return tooLate.stream()
        .filter(_ -> whole)
        .map(field ->
            new Comparison.TooLate(
                values.about, field, String.valueOf(values.whyAtCreation.apply(field))));
  }

  boolean asksReverts() {
    return sides.asksReverts();
  }

  /** Returns the fields that were taken out of the entry, but that the object keeps. */
  public List<String> withdrawn() {
    return differences.stream()
        .filter(one ->
            one.spared()
                && one.side() == Side.MANIFEST
                && !values.declared.containsKey(one.field())
                && !before.of(one.field()).declared().isEmpty())
        .map(Difference::field)
        .toList();
  }

  /** True if only the {@link #rest} of the entry may be planned. */
  public boolean keepsSome() {
    return !kept.isEmpty() || !postponed.isEmpty();
  }

  /** Returns the differences whose declared values Proxmox has, and applies at the next restart. */
  Stream<Difference> waiting() {
    return differences.stream()
        .filter(one -> waiting.containsAll(one.paths()) && Collections.disjoint(open, one.paths()));
  }

  public boolean keeps(String path) {
    return kept.stream().anyMatch(one -> one.paths().contains(path));
  }

  /** Returns all fields of the entry and its object, except those that are kept. */
  public FieldSelection rest() {
    var paths = new TreeSet<String>();
    Stream.of(values.declared.keySet(), values.actual.keySet())
        .flatMap(Set::stream)
        .forEach(path -> paths.add(FieldSelection.key(path)));
    differences.stream().filter(one -> !one.spared()).forEach(one -> paths.addAll(one.paths()));
    kept.forEach(one -> one.paths().forEach(path -> paths.remove(FieldSelection.key(path))));
    paths.removeAll(postponed);
    return FieldSelection.of(paths);
  }

  boolean isUnchanged() {
    return unchanged;
  }

  String key() {
    return values.key;
  }

  Address address() {
    return values.about.address();
  }

  /** True if no other command has recorded the object since it was compared. */
  boolean isBasedOn(@Nullable String stored) {
    return Objects.equals(line, stored);
  }

  /**
   * Returns the object's next line in the base.
   *
   * @param applied true if the plan's steps for it have succeeded
   * @param told true after an apply, whose plan has named the edits that come too late
   */
  String next(boolean applied, boolean told) {
    if (unchanged) {
      return Objects.requireNonNull(line);
    }
    if (values.existenceDiffers()) {
      return withExistence(applied).line("-");
    }
    var fields = new TreeMap<String, Hashes>();
    for (Set<String> paths :
        List.of(
            before.fields().keySet(),
            values.declared.keySet(),
            values.actual.keySet(),
            values.unread,
            open)) {
      paths.forEach(path -> fields.computeIfAbsent(path, _ -> next(path, applied)));
    }
    fields.values().removeIf(one -> one.declared().isEmpty() && one.actual().isEmpty());
    var pending = new TreeSet<>(before.pending());
    pending.addAll(postponed);
    for (Difference one : differences) {
      String key = FieldSelection.key(one.paths().getFirst());
      if (applied && !one.spared()) {
        pending.remove(key);
      } else if (one.side() != Side.MANIFEST) {
        pending.add(key);
      }
    }
    pending.retainAll(values.pending);
    List<String> untold = told && whole ? List.of() : tooLate;
    values.atCreation.forEach((field, value) -> {
      String path = AT_CREATION + field;
      String hash = untold.contains(field) ? before.of(path).declared() : Agreement.hash(value);
      fields.put(path, new Hashes(hash, hash));
    });
    return new Agreement(fields, pending).line(untold.isEmpty() ? values.stamp() : "-");
  }

  private Hashes next(String path, boolean applied) {
    Hashes was = before.isUnknown(path) ? Hashes.NEVER_AGREED : before.of(path);
    Hashes now = now(path);
    if (isIn(values.unread, path)) {
      return before.fields().containsKey(FieldSelection.key(path))
          ? was
          : new Hashes(now.declared().isEmpty() ? "" : was.declared(), Agreement.UNKNOWN);
    }
    boolean differs = isIn(open, path);
    if (differs && !(applied && isIn(sent, path))) {
      return before.existed() || before.isUnknown(path)
          ? was
          : new Hashes(was.declared(), now.actual());
    }
    // A part that was taken out of the entry is remembered until it is gone. An applied field keeps
    // its old actual value, so it remains an edit if it hasn't taken effect.
    return now.declared().isEmpty() && (differs || isIn(waiting, path))
        ? new Hashes(was.declared(), now.actual())
        : now;
  }

  private Agreement withExistence(boolean applied) {
    var fields = new TreeMap<String, Hashes>();
    Hashes existence = now(Difference.EXISTENCE);
    if (applied && !sent.isEmpty()) {
      for (String path : values.declared.keySet()) {
        String hash = now(path).declared();
        fields.put(path, new Hashes(hash, isIn(values.unread, path) ? Agreement.UNKNOWN : hash));
      }
      fields.put(Difference.EXISTENCE, existence);
    } else {
      fields.putAll(values.own.contains(Difference.EXISTENCE) ? Map.of() : before.fields());
      fields.putIfAbsent(Difference.EXISTENCE, new Hashes("", existence.actual()));
    }
    return new Agreement(fields, new TreeSet<>());
  }
}
