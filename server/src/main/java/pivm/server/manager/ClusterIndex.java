package pivm.server.manager;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.server.service.PastMoment;

/** The guests, commits and past runs of a cluster, prepared once for all pages. */
final class ClusterIndex {
  /** The maximum time between the end of a run and the agent recording its commit as applied. */
  private static final Duration RECORDING = Duration.ofSeconds(30);

  private final ClusterCache cache;
  private final RunTracker board;
  private final Map<Integer, String> names = new ConcurrentHashMap<>();
  private final BackgroundReadings side;
  private final CommitIndex commits;
  private volatile @Nullable GuestOverview guests;
  private volatile RunIndex runs = RunIndex.NONE;

  ClusterIndex(ClusterCache cache, BackgroundReadings side, RunTracker board) {
    this.cache = cache;
    this.board = board;
    this.side = side;
    this.commits = new CommitIndex(side);
  }

  BackgroundReadings side() {
    return side;
  }

  GuestOverview guests() {
    GuestOverview known = compared();
    return isAhead(known.view()) ? known.changing(board.started(), board.isRunning()) : known;
  }

  /**
   * True if the last run applies a newer commit than the one that the guests were compared with.
   * The run's changes would then look like manual changes.
   */
  private boolean isAhead(ClusterCache.View view) {
    String commit = board.isRecent(RECORDING) ? board.commit(view.store()) : "";
    return !view.commit().startsWith(commit) && !commits.descends(view.commit(), commit);
  }

  private GuestOverview compared() {
    ClusterCache.View view = cache.view();
    GuestOverview known = guests;
    if (known == null || !known.view().dates().equals(view.dates())) {
      known = GuestOverview.of(view, known);
      known.all().forEach(guest -> names.put(guest.vmid(), guest.name()));
      guests = known;
    }
    PastMoment past = cache.asOf();
    return past == null || past.away() == null ? known : known.unseen(past.away());
  }

  CommitIndex commits() {
    return commits;
  }

  RunIndex runs() {
    ClusterCache.View view = cache.view();
    RunIndex known = runs;
    RunIndex now = cache.keep("runs", ClusterCache.AT_ONCE, () -> RunIndex.of(view.store(), known));
    runs = now;
    return now;
  }

  /** Also finds the names of guests that have been destroyed. */
  String name(int vmid) {
    compared();
    return names.getOrDefault(vmid, "guest " + vmid);
  }
}
