package pivm.engine.model.plan;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Work;
import pivm.proxmox.GuestType;

/**
 * Identifies what is done and what is lost. An approval is valid as long as the fingerprint stays
 * the same.
 *
 * <p>It is made from data, never from sentences. An operation counts with the members that the
 * journal stores, under their stored names. A member that is null, false, 0 or an empty collection
 * doesn't count, so an operation can gain a member without invalidating approvals.
 *
 * @param text the version and the hash, as they are stored: {@code 1:5f0c…}
 */
public record Fingerprint(String text) {
  /** Raise this if the same plan gets another hash, and migrate the stored answers. */
  private static final String VERSION = "1:";

  private static final int BYTES = 8;

  /** Marks a member that approvals don't cover: wording, or a choice that may vary. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Omitted {}

  /** Marks a map whose keys are covered by approvals, while its values may vary. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface KeysOnly {}

  /** Identifies a step. The node of a guest doesn't count, because steps follow their guest. */
  public static Fingerprint of(Step step) {
    var hash = new TextDigest().add(step.id()).add(step.onGuest() ? "" : step.node());
    add(hash.add(JournalNames.of(step.operation())), step.operation());
    return of(hash);
  }

  /** Identifies a set of steps, in any order. */
  public static Fingerprint of(Collection<Step> steps) {
    var hash = new TextDigest();
    steps.stream().map(step -> of(step).text).sorted().forEach(hash::add);
    return of(hash);
  }

  /**
   * Identifies what a question asks for.
   *
   * @param changes the changes that are shown with the question. Their values and {@link
   *     Change#facts} count, but not their notes
   * @param losses the actions that the question names
   */
  public static Fingerprint ofQuestion(
      Collection<Step> steps, List<Change> changes, List<DestructiveAction> losses) {
    var hash = new TextDigest().add(of(steps).text);
    for (Change change : changes) {
      add(hash.add(change.action().name()), change.about().address());
      add(hash, change.fields());
      add(hash, change.facts());
    }
    losses.forEach(loss -> add(hash.add(loss.kind().name()), loss.facts()));
    return of(hash);
  }

  /** Returns a fingerprint that also covers the given data, such as a guest's identity. */
  public Fingerprint and(Collection<?> facts) {
    var hash = new TextDigest().add(text);
    add(hash, facts);
    return of(hash);
  }

  private static Fingerprint of(TextDigest hash) {
    return new Fingerprint(VERSION + hash.hex(BYTES));
  }

  private static void add(TextDigest hash, @Nullable Object value) {
    switch (value) {
      case null -> hash.add("null");
      case Setting.Value(String text) -> add(hash, text);
      case Setting.Secret(var secret) ->
          hash.add("secret").add(secret + (secret.version() == 0 ? "" : " " + secret.version()));
      case Setting.Unset _ -> hash.add("unset");
      case ObjectKind kind -> add(hash, kind.word());
      case GuestType type -> add(hash, type.apiName());
      case Enum<?> constant -> add(hash, constant.name());
      case Duration time -> add(hash, time.toSeconds());
      case Record inner -> add(hash, members(inner));
      case Map<?, ?> map -> {
        var sorted = new TreeMap<String, @Nullable Object>();
        map.forEach((key, one) -> sorted.put(String.valueOf(key), one));
        hash.add("{" + map.size());
        sorted.forEach((key, one) -> add(hash.add(key), one));
      }
      case Set<?> set -> add(hash, set.stream().map(Fingerprint::ofValue).sorted().toList());
      case Collection<?> all -> {
        hash.add("[" + all.size());
        all.forEach(one -> add(hash, one));
      }
      default -> hash.add("=" + value);
    }
  }

  private static String ofValue(Object value) {
    var hash = new TextDigest();
    add(hash, value);
    return hash.hex(BYTES);
  }

  private static Map<String, Object> members(Record value) {
    var members = new TreeMap<String, Object>();
    for (RecordComponent component : value.getClass().getRecordComponents()) {
      Object member = read(component, value);
      if (member == null
          || isDefault(component, member)
          || component.isAnnotationPresent(Omitted.class)) {
        continue;
      }
      if (member instanceof Record part && List.of(Work.journalParts()).contains(part.getClass())) {
        members.putAll(members(part));
      } else {
        members.put(
            JournalNames.of(component),
            member instanceof Map<?, ?> map && component.isAnnotationPresent(KeysOnly.class)
                ? map.keySet()
                : member);
      }
    }
    return members;
  }

  /** True for the value that a member gets if a stored operation doesn't have it. */
  static boolean isDefault(RecordComponent component, @Nullable Object value) {
    return switch (value) {
      case null -> true;
      case Boolean flag -> component.getType().isPrimitive() && !flag;
      case Number number -> component.getType().isPrimitive() && number.doubleValue() == 0;
      case Collection<?> all -> all.isEmpty();
      case Map<?, ?> map -> map.isEmpty();
      default -> false;
    };
  }

  static @Nullable Object read(RecordComponent component, Record value) {
    try {
      return component.getAccessor().invoke(value);
    } catch (ReflectiveOperationException hidden) {
      throw new IllegalArgumentException("cannot read " + component.getName(), hidden);
    }
  }
}
