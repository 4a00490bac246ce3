package pivm.engine.answers.kind;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.CountedNouns;

/**
 * The edits that declare existing objects of one kind.
 *
 * @param noun the name of one object
 * @param text their entries as a manifest of their own
 * @param leftOut what isn't declared, each with its reason
 * @param complete false if something that was asked for is among that
 */
public record Adoption(
    ResourceKind<?> kind,
    String noun,
    List<String> ids,
    List<? extends ManifestChange> changes,
    Supplier<String> text,
    List<String> leftOut,
    boolean complete) {
  /** How far existing entries follow the cluster. */
  public enum Depth {
    /** They stay as they are. */
    NEW,
    /** They get their objects' values. */
    VALUES,
    /** They also say whether their objects exist. */
    EXISTENCE
  }

  /**
   * What to declare.
   *
   * @param id empty for all objects
   * @param named false if the kind was only selected with all others
   * @param newcomers the guests that get their first entries at the same time
   * @param minimal true if those entries only have names and sizes
   */
  public record Scope(
      Inventory inventory,
      String id,
      Depth depth,
      boolean named,
      List<ObservedGuest> newcomers,
      boolean minimal) {
    boolean has(String other) {
      return id.isEmpty() || id.equals(other);
    }
  }

  static List<String> lines(List<UnreadPart> unread, List<UnreadPart> leftOut) {
    return Stream.concat(unread.stream(), leftOut.stream())
        .map(part -> part.subject() + ": " + part.reason())
        .toList();
  }

  /** {@code 3 interfaces}. */
  public String count() {
    return CountedNouns.of(ids.size(), noun);
  }

  public static Query.Brief<Adoption> of(ResourceKind<?> kind, Scope scope) {
    return (cluster, _) -> KindContract.of(kind).adopt(cluster, scope);
  }
}
