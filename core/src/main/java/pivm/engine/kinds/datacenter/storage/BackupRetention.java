package pivm.engine.kinds.datacenter.storage;

import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.backup.Retention;

/**
 * Reviews a change of {@code prune-backups} for the backups that a plan's consequences don't cover:
 * those that people make by hand, which follow the storage's retention, and those of guests that
 * PIVM can't see.
 */
public final class BackupRetention {

  /** Requires approval if the next backup could delete older backups that are kept today. */
  public static void review(ObjectDifference change, ObjectReview review) {
    if (!change.changes(Retention.FIELD)) {
      return;
    }
    // Without a value of its own, the object follows a setting elsewhere, which could be anything.
    Retention before = Retention.read(change.before().get(Retention.FIELD));
    Retention after = Retention.read(change.after().get(Retention.FIELD));
    if (after == null || !after.keepsAsMany(before == null ? Retention.KEEP_ALL : before)) {
      review.risk(
          "let the next backups delete older ones ({})",
          Retention.FIELD + " " + change.after().getOrDefault(Retention.FIELD, "not set"));
    }
  }

  private BackupRetention() {}
}
