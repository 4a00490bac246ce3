package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * What a planner tells {@link Sides} about one object: both sides' values, and the fields that
 * differ.
 */
public final class ObjectValues {
  final String key;
  final Subject about;
  final SortedMap<String, String> declared;
  final SortedMap<String, String> actual;
  final List<Differing> differing = new ArrayList<>();
  final Set<String> unread = new HashSet<>();
  final Set<String> pending = new HashSet<>();
  final Set<String> own = new HashSet<>();
  Map<String, String> atCreation = Map.of();
  Function<String, @Nullable String> whyAtCreation = _ -> null;
  private @Nullable Stamp stamp;
  @Nullable Agreement assumed;

  /** What a plan for the whole entry does about a difference. */
  public enum Handling {
    /** It is corrected, unless it is a change in Proxmox that is kept. */
    CORRECTED,
    /** It is planned in every folder. */
    ENFORCED,
    /** Proxmox has the declared value, and applies it at the next restart. */
    WAITING
  }

  record Differing(Subject about, FieldChange field, List<String> paths, Handling handling) {}

  /**
   * @param key the object's {@linkplain Base#key key in the base}
   * @param declared the values as {@link FieldSelection} lists them; null if it must not exist
   * @param actual all values that are set, declared or not; null if it doesn't exist
   */
  public ObjectValues(
      String key,
      Subject about,
      @Nullable Map<String, String> declared,
      @Nullable Map<String, String> actual) {
    this.key = key;
    this.about = about;
    this.declared = withExistence(declared);
    this.actual = withExistence(actual);
    this.actual.values().removeIf(String::isEmpty);
    if ((declared == null) != (actual == null)) {
      differs(
          new FieldChange(
              Difference.EXISTENCE,
              this.actual.get(Difference.EXISTENCE),
              this.declared.get(Difference.EXISTENCE)));
    }
  }

  private static SortedMap<String, String> withExistence(@Nullable Map<String, String> values) {
    var all = new TreeMap<>(values == null ? Map.<String, String>of() : values);
    all.put(Difference.EXISTENCE, values == null ? Difference.ABSENT : Difference.PRESENT);
    return all;
  }

  public @Nullable String declared(String path) {
    return declared.get(path);
  }

  /** Adds a field that has the same path in plans as in the values. */
  public void differs(FieldChange field) {
    List<String> parts = differingParts(field.path());
    differs(about, field, parts.isEmpty() ? List.of(field.path()) : parts, Handling.CORRECTED);
  }

  public void differs(Subject object, FieldChange field, List<String> paths, Handling handling) {
    differing.add(new Differing(object, field, paths, handling));
  }

  /** Returns the paths of a key's parts that differ; none unless both sides have the key. */
  public List<String> differingParts(String name) {
    if (!FieldSelection.SET.equals(declared.get(name))
        || !FieldSelection.SET.equals(actual.get(name))) {
      return List.of();
    }
    return Stream.concat(partsIn(declared, name), partsIn(actual, name))
        .distinct()
        .filter(path -> !declared.getOrDefault(path, "").equals(actual.getOrDefault(path, "")))
        .toList();
  }

  static Stream<String> partsIn(SortedMap<String, ?> values, String name) {
    // '/' is the character after '.'.
    return name.contains(".")
        ? Stream.empty()
        : values.subMap(name + ".", name + "/").keySet().stream();
  }

  /** Leaves the base of a key alone, since its value can't be read. */
  public void unread(String name) {
    unread.add(name);
  }

  /** Names a key that gets another value at the next restart. */
  public void pending(String name) {
    pending.add(name);
  }

  /** Names a difference that is the manifest's whatever the base says, such as unfinished work. */
  public void own(String path) {
    own.add(path);
  }

  /**
   * Names the declared values that the object only gets at its creation, and keeps no trace of.
   *
   * @param why see {@link EffectTable#atCreation}
   */
  public void atCreation(Map<String, String> values, Function<String, @Nullable String> why) {
    atCreation = new LinkedHashMap<>(values);
    atCreation.put("", "");
    whyAtCreation = why;
  }

  /** Lets later plans skip the object for as long as it has this {@link Stamp}. */
  public ObjectValues stamped(Stamp values) {
    stamp = values;
    return this;
  }

  /** Plans the differences so far in every folder. */
  public ObjectValues enforced() {
    differing.replaceAll(
        one -> new Differing(one.about(), one.field(), one.paths(), Handling.ENFORCED));
    return this;
  }

  /**
   * Takes the place of a missing base.
   *
   * @param changed tells which side has changed a path
   */
  public void assume(Function<String, Side> changed) {
    var fields = new TreeMap<String, Agreement.Hashes>();
    Stream.concat(declared.keySet().stream(), actual.keySet().stream())
        .forEach(path -> {
          String wanted = Agreement.hash(declared.get(path));
          String present = Agreement.hash(actual.get(path));
          fields.put(
              path,
              switch (changed.apply(path)) {
                case MANIFEST -> new Agreement.Hashes(wanted.isEmpty() ? "" : present, present);
                case PROXMOX -> new Agreement.Hashes(wanted, wanted);
                case BOTH, UNKNOWN -> Agreement.Hashes.NEVER_AGREED;
              });
        });
    assumed = new Agreement(fields, new TreeSet<>());
  }

  /** An object that differs has no stamp. */
  String stamp() {
    return !differing.isEmpty()
        ? "-"
        : (stamp != null ? stamp : new Stamp().add(declared).add(actual)).text();
  }

  boolean existenceDiffers() {
    return !Objects.equals(declared.get(Difference.EXISTENCE), actual.get(Difference.EXISTENCE));
  }
}
