package pivm.engine.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.ManifestParts.Part;

/**
 * The manifests without their unapplied edits, which is what PIVM commits. It starts from the
 * present texts, and gives each part that isn't in effect its committed text.
 */
public final class AppliedTexts {
  /** Each attempt reads the manifests. The remaining parts stay uncommitted. */
  private static final int MOST_ATTEMPTS = 200;

  private final ManifestParts parts = new ManifestParts();
  private final Map<String, String> committed;
  private final EarlierTexts.Judge judge;
  private final FieldSet changed;
  private final FieldSet unapplied;
  private final Predicate<Part> own;
  private Map<String, String> texts;
  private int attempts;

  /**
   * @param withPasswords the parts that were left out because they seem to hold a password
   */
  public record Result(Map<String, String> texts, List<Part> withPasswords) {}

  /**
   * @param changed the fields that both versions declare differently
   * @param unapplied those of them that aren't in effect
   * @param untouched the texts before PIVM's own edits; null if all manifests were applied, so that
   *     comments and other parts that no plan shows count as applied too
   */
  public AppliedTexts(
      Map<String, String> committed,
      Map<String, String> now,
      FieldSet changed,
      FieldSet unapplied,
      @Nullable Map<String, String> untouched,
      EarlierTexts.Judge judge) {
    this.committed = committed;
    this.texts = now;
    this.changed = changed;
    this.unapplied = unapplied;
    this.own = part -> untouched == null || parts.differs(part, untouched, now);
    this.judge = judge;
  }

  /**
   * Returns null if the applied edits aren't valid without the others.
   *
   * @param privateFiles the files that other users can't read
   */
  public @Nullable Result separate(Set<String> privateFiles) {
    List<Part> secret = HiddenPasswords.gained(committed, texts, privateFiles);
    leaveOut(secret);
    List<Part> waiting = new ArrayList<>();
    List<Part> mixed = new ArrayList<>();
    for (Part part : parts.changed(committed, texts)) {
      Set<Integer> guests = Set.copyOf(part.vmids());
      FieldSet fields = changed.only(one -> guests.contains(one.vmid()));
      if (!fields.isEmpty() && !fields.any(one -> !unapplied.covers(one))) {
        waiting.add(part);
      } else if (fields.isEmpty() || fields.any(unapplied::touches) || !own.test(part)) {
        mixed.add(part);
      }
    }
    leaveOut(waiting);
    // A profile can only go after the entries that use it.
    mixed.sort(Comparator.comparing(part -> !part.isGuestEntry()));
    mixed.forEach(this::decide);
    leaveOut(unusedFiles());
    FieldSet taken = judge.between(committed, texts);
    return taken == null || taken.any(unapplied::touches) ? null : new Result(texts, secret);
  }

  private void decide(Part part) {
    if (unapplied.isEmpty() && own.test(part)) {
      return;
    }
    if (++attempts > MOST_ATTEMPTS) {
      leaveOut(List.of(part));
      return;
    }
    FieldSet effect = judge.between(texts, parts.with(texts, committed, List.of(part)));
    boolean waits = effect != null && effect.any(unapplied::touches);
    boolean applied = effect == null || effect.any(one -> !unapplied.covers(one));
    List<Part> inner = parts.split(part, committed, texts);
    if (applied && !inner.isEmpty() && (waits || effect == null)) {
      inner.forEach(this::decide);
    } else if (waits || !(applied || own.test(part))) {
      leaveOut(List.of(part));
    }
  }

  private void leaveOut(List<Part> some) {
    texts = parts.with(texts, committed, some);
  }

  /** Returns the new files, such as hooks, that only unapplied edits name. */
  private List<Part> unusedFiles() {
    return texts.keySet().stream()
        .filter(file -> !ManifestParts.isManifest(file) && !committed.containsKey(file))
        .filter(file -> texts.values().stream().noneMatch(text -> text.contains(file + "\"")))
        .map(file -> new Part(file, List.of()))
        .toList();
  }

  /** Returns a third version, such as git's index, with the changes between two others. */
  public static Map<String, String> merged(
      Map<String, String> third, Map<String, String> from, Map<String, String> to) {
    var parts = new ManifestParts();
    return parts.with(
        third,
        to,
        parts.smallestChanged(from, to).stream()
            .filter(part -> !parts.differs(part, from, third))
            .toList());
  }
}
