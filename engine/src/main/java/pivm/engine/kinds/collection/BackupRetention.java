package pivm.engine.kinds.collection;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reviews changes of {@code prune-backups}, which storages and backup jobs both have. */
final class BackupRetention {
  private static final String FIELD = "prune-backups";

  /**
   * Requires approval if the next backup could delete older backups that the current setting keeps.
   */
  static void review(ObjectDifference change, ObjectReview review) {
    if (change.changes(FIELD)
        && !keepsAsMany(change.before().get(FIELD), change.after().get(FIELD))) {
      review.risk(
          "let the next backups delete older ones ({})",
          FIELD + " " + change.after().getOrDefault(FIELD, "not set"));
    }
  }

  /**
   * If no retention is set, the storage's or node's setting applies, and that setting could have
   * any value.
   */
  private static boolean keepsAsMany(@Nullable String before, @Nullable String after) {
    if (after == null) {
      return false;
    }
    Map<String, String> then = CollectionField.parts(after);
    return "1".equals(then.get("keep-all"))
        || (before != null
            && CollectionField.parts(before).entrySet().stream()
                .allMatch(one -> count(then.get(one.getKey())) >= count(one.getValue())));
  }

  private static int count(@Nullable String text) {
    return text != null && text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
  }

  private BackupRetention() {}
}
