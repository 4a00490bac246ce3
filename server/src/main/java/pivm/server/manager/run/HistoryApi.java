package pivm.server.manager.run;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.observed.Timeline;
import pivm.engine.manager.observed.TimelineRow;
import pivm.engine.manager.observed.TimelineUndos;
import pivm.engine.manager.query.UndoRights;
import pivm.engine.manager.query.Visibility;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.MaintenanceTime;
import pivm.engine.rails.WindowState;
import pivm.engine.report.DateText;
import pivm.engine.report.GuestState;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.store.observed.ChangeLog;
import pivm.proxmox.TimeSource;
import pivm.server.manager.GuestOverview;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.CommitIndex;
import pivm.server.manager.cache.RunIndex;
import pivm.server.manager.plan.PlanFilter;
import pivm.server.service.CommitLine;
import pivm.server.service.GuestLine;
import pivm.server.service.HistorySearch;
import pivm.server.service.HistoryView;
import pivm.server.service.HistoryView.Manual;
import pivm.server.service.HistoryView.Span;
import pivm.server.service.RunLine;

/** Provides the cluster's history, which consists of PIVM's runs and changes made outside PIVM. */
public final class HistoryApi {
  /** The period covered by the chart. */
  static final Duration SHOWN = Duration.ofDays(10);

  /** A recorded change explains a difference that PIVM notices this soon after it. */
  private static final Duration NOTICED_WITHIN = Duration.ofHours(1);

  private static final String NOBODY = "user not recorded";
  private static final int MOST_MANUAL = 300;
  private static final int MOST_WINDOWS = 40;

  private final ClusterCache cache;
  private final CommitIndex commits;
  private final TimeSource time;

  public HistoryApi(ClusterCache cache, CommitIndex commits, TimeSource time) {
    this.cache = cache;
    this.commits = commits;
    this.time = time;
  }

  public HistoryView history(
      GuestOverview overview, RunIndex runIndex, AccessRights rights, HistorySearch search) {
    Inventory seen = overview.view().planned().inventory();
    Instant now = time.now();
    ReadChanges read = changes(overview.view(), seen);
    Timeline activity = read == null ? null : read.timeline();
    List<RunLine> runs = runIndex.seenBy(rights);
    Map<String, CommitLine> applied =
        commits.applied(overview.view(), runs, new PlanFilter(overview.view().planned(), rights));
    List<Manual> manual =
        withUnrecorded(
            read == null ? List.of() : manual(read, runIndex, rights, overview.view()),
            overview,
            rights);
    var people = new TreeSet<String>();
    runs.forEach(run -> people.addAll(run.people()));
    manual.forEach(one -> people.add(one.by()));
    Instant since = search.days() == 0 ? Instant.MIN : now.minus(Duration.ofDays(search.days()));
    var filter = new SearchFilter(search, since, overview.view().dates());
    return new HistoryView(
        search,
        List.copyOf(people),
        runs.stream()
            .filter(
                run -> filter.fits(run.at(), run.people(), words(run, applied.get(run.commit()))))
            .toList(),
        applied,
        manual.stream()
            .filter(one -> filter.fits(one.at(), List.of(one.by()), one.what()))
            .limit(MOST_MANUAL)
            .toList(),
        activity == null,
        activity == null || !rights.everything() ? List.of() : activity.gaps(),
        windows(overview.view().planned().request().policy().maintenanceWindow(), now));
  }

  /**
   * @param version that of the record which it was read from
   */
  private record ReadChanges(Timeline timeline, TimelineUndos undos, String version) {}

  /** Returns null until the first reading has ended. */
  private @Nullable ReadChanges changes(ClusterCache.View view, Inventory seen) {
    var log = new ChangeLog(view.store());
    ClusterCache.Reading<ReadChanges> reading =
        manager -> {
          Instant since = time.now().minus(SHOWN);
          manager.changes().keepCurrent(seen);
          String version = log.version();
          Timeline timeline = manager.changes().timeline(since, seen);
          return new ReadChanges(
              timeline, TimelineUndos.of(timeline, manager.undoneSince(since)), version);
        };
    ReadChanges read = cache.getAndRefresh("activity", ClusterCache.SLOWLY, reading);
    return read == null || read.version().equals(log.version())
        ? read
        : cache.getAndRefresh("activity", Duration.ZERO, reading);
  }

  /** Returns the text in which a search looks for a run. */
  private static String words(RunLine run, @Nullable CommitLine commit) {
    return run.what()
        + " "
        + run.id()
        + (commit == null ? "" : " " + commit.title() + " " + commit.by());
  }

  /** An edit before the first reading is only known as a difference from git. */
  private static List<Manual> withUnrecorded(
      List<Manual> recorded, GuestOverview overview, AccessRights rights) {
    Map<Integer, Instant> latest = new HashMap<>();
    recorded.forEach(one ->
        latest.merge(one.vmid(), one.at(), (first, next) -> first.isAfter(next) ? first : next));
    List<Manual> all = new ArrayList<>(recorded);
    for (GuestLine guest : overview.all()) {
      int vmid = guest.vmid();
      Instant since = overview.since().get(vmid);
      if (since == null
          || guest.state() != GuestState.DIFFERS
          || !overview.view().next().manual().contains(vmid)
          || !new Visibility(rights).seesGuest(vmid)) {
        continue;
      }
      String by = overview.by().get(vmid);
      Instant known = latest.get(vmid);
      if (known == null || (by == null && known.isBefore(since.minus(NOTICED_WITHIN)))) {
        all.add(
            new Manual(
                since,
                by == null ? NOBODY : by,
                vmid,
                guest.name() + ": found changed",
                false,
                ""));
      }
    }
    all.sort(Comparator.comparing(Manual::at).reversed());
    return all;
  }

  /** Matches entries against a search. */
  private record SearchFilter(HistorySearch search, Instant since, DateText dates) {
    boolean fits(Instant at, List<String> by, String description) {
      if (at.isBefore(since) || (!search.by().isEmpty() && !by.contains(search.by()))) {
        return false;
      }
      String day = at.atZone(dates.zone()).toLocalDate() + " " + dates.day(at);
      String text = (String.join(" ", by) + " " + description + " " + day).toLowerCase(Locale.ROOT);
      return List.of(search.words().toLowerCase(Locale.ROOT).strip().split("\\s+")).stream()
          .allMatch(text::contains);
    }
  }

  private static List<Manual> manual(
      ReadChanges read, RunIndex runIndex, AccessRights rights, ClusterCache.View view) {
    @Nullable String own = view.planned().request().access().identity();
    var filter = new PlanFilter(view.planned(), rights);
    List<Manual> manual = new ArrayList<>();
    for (TimelineRow row : read.timeline().seenBy(rights)) {
      // If PIVM uses an API token, what is only logged for that token counts as PIVM's. This
      // doesn't apply to root, since anyone may have used that account.
      ActivityEntry entry = row.logged();
      ObservedChange observed = row.observed();
      boolean ours =
          row.run() != null
              || (observed == null
                  && entry != null
                  && (row.elsewhere()
                      || runIndex.startedTask(entry.task())
                      || (own != null && own.contains("!") && own.equals(entry.by()))));
      if (!ours) {
        String when = row.when(view.dates());
        manual.add(
            new Manual(
                row.at(),
                row.by().isEmpty() ? NOBODY : row.who(),
                row.earlier() ? 0 : row.vmid(),
                filter.text(row.sentence())
                    + (when.equals(view.dates().moment(row.at())) ? "" : " (" + when + ")")
                    + filter.text(read.undos().noteWithReason(row)),
                row.failed(),
                read.undos().isOpen(row) && new UndoRights(rights).allow(observed)
                    ? row.id()
                    : ""));
      }
    }
    return manual;
  }

  /**
   * Returns the maintenance windows from the start of the displayed period until the end of today.
   */
  static List<Span> windows(RailPolicy.@Nullable MaintenanceWindow window, Instant now) {
    Collection<Span> spans = new ArrayList<>();
    if (window == null) {
      return List.of();
    }
    Instant at = now.minus(SHOWN).minus(Duration.ofDays(1));
    Instant end = now.plus(Duration.ofDays(1));
    while (spans.size() < MOST_WINDOWS) {
      WindowState next = MaintenanceTime.at(window, at, ZoneId.systemDefault());
      Instant opens = next.opens();
      if (opens == null || opens.isAfter(end)) {
        break;
      }
      spans.add(new Span(opens, opens.plus(window.duration())));
      at = opens;
    }
    return List.copyOf(spans);
  }
}
