package pivm.engine.answers;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.observed.ClusterChanges;
import pivm.engine.store.observed.ChangeLog;

/**
 * Reads the whole cluster if that is due, so that the timeline has what was changed in Proxmox. The
 * answer is false if that has failed.
 *
 * @param seen a fresh inventory; null if there is none
 */
public record CatchUp(Occasion occasion, @Nullable Inventory seen) implements Query<Boolean> {
  /** Takes the reading that later changes are compared with. */
  public static final CatchUp FIRST = new CatchUp(Occasion.FIRST, null);

  /** For a person's command: only reads if that is quick. */
  public static final CatchUp IF_CHEAP = new CatchUp(Occasion.COMMAND, null);

  /** Who reads, which decides whether it is due. */
  public enum Occasion {
    FIRST,
    COMMAND,
    /** A timer or the server. */
    WATCH,
    /**
     * The git agent. On a node it takes the drift timer's place. Elsewhere it may follow hundreds
     * of clusters, so it only continues a record that somebody has begun.
     */
    AGENT
  }

  /** For timers and the server, which also look up authors before Proxmox's logs lose them. */
  public static CatchUp ifDue(@Nullable Inventory seen) {
    return new CatchUp(Occasion.WATCH, seen);
  }

  @Override
  public Boolean answer(ClusterSession cluster, Visibility viewer) {
    ClusterChanges changes = cluster.changes();
    ClusterConnection connection = cluster.connection();
    boolean installed = connection.files() != null && !AccessState.ROOT.equals(connection.user());
    return ClusterChanges.quietly(() -> {
      if (occasion == Occasion.FIRST || occasion == Occasion.COMMAND) {
        if (occasion == Occasion.FIRST || changes.isCheapAndDue()) {
          changes.readAll();
        }
        return;
      }
      Instant last = changes.lastFullReading();
      if ((occasion == Occasion.WATCH || installed || last != null)
          && changes.isDue(seen == null ? changes.listed() : seen)) {
        Inventory all = changes.readAll();
        if (last != null
            && !new ChangeLog(cluster.context().store()).since(last).changes().isEmpty()) {
          TimelineReader.of(cluster, all).since(last);
        }
      }
    });
  }
}
