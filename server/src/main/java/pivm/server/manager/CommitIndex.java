package pivm.server.manager;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.gitops.proposal.Proposals;
import pivm.gitops.reason.GuestReasons.Origin;
import pivm.server.service.CommitLine;

/** Describes commits for pages. A commit never changes, so each is read once. */
final class CommitIndex {
  private static final int SHORT = 7;
  private static final int MOST = 200;

  private final Map<String, Origin> known = new ConcurrentHashMap<>();
  private volatile @Nullable Proposals repository;

  void use(Proposals followed) {
    repository = followed;
  }

  /**
   * @param sight removes the names of guests that the user may not see
   */
  CommitLine line(String id, PlanFilter sight) {
    Origin origin = origin(id);
    return origin == null ? new CommitLine(shortened(id), "", "", "", null) : line(origin, sight);
  }

  static CommitLine line(Origin origin, PlanFilter sight) {
    return new CommitLine(
        shortened(origin.id()),
        sight.text(origin.title()),
        origin.requested().isEmpty() ? origin.author() : String.join(", ", origin.requested()),
        Objects.requireNonNullElse(origin.mergedBy(), ""),
        origin.at());
  }

  private static String shortened(String id) {
    return id.substring(0, Math.min(SHORT, id.length()));
  }

  private @Nullable Origin origin(String id) {
    Proposals followed = repository;
    Origin origin = known.get(id);
    if (origin != null || followed == null) {
      return origin;
    }
    try {
      origin = followed.commit(id);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
    if (known.size() >= MOST) {
      known.clear();
    }
    if (origin != null) {
      known.put(id, origin);
    }
    return origin;
  }
}
