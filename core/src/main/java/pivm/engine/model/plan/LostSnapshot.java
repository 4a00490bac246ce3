package pivm.engine.model.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot from before an update that is deleted although it is still kept, because its guest
 * can't move with it.
 *
 * @param taken null for the snapshot that the same run takes before it updates the guest
 * @param words the guest; for an existing snapshot, also its name and what it protects
 */
public record LostSnapshot(int guest, @Nullable Instant taken, @Fingerprint.Omitted String words) {
  /** Operations store null for none, which doesn't count for a plan's id. */
  public static @Nullable List<LostSnapshot> stored(@Nullable List<LostSnapshot> lost) {
    return lost == null || lost.isEmpty() ? null : List.copyOf(lost);
  }

  /** Returns the deletions, followed by the action that causes them. */
  public static List<DestructiveAction> before(
      @Nullable List<LostSnapshot> lost, DestructiveAction cause) {
    if (lost == null) {
      return List.of(cause);
    }
    List<String> words = new ArrayList<>();
    List<String> updated = new ArrayList<>();
    lost.forEach(one -> (one.taken() == null ? updated : words).add(one.words()));
    if (!updated.isEmpty()) {
      words.add("the snapshot that this update takes of " + String.join(", ", updated));
    }
    return List.of(
        new DestructiveAction(
            DestructiveAction.Kind.DELETE_SNAPSHOT, "delete " + String.join(", ", words)),
        cause);
  }
}
