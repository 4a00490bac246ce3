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
import pivm.engine.manager.query.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.MaintenanceTime;
import pivm.engine.rails.WindowState;
import pivm.engine.report.DateText;
import pivm.engine.report.GuestState;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.ClusterActivity;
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
    ClusterActivity activity =
        cache.getAndRefresh(
            "activity",
            ClusterCache.SLOWLY,
            manager ->
                ClusterActivity.since(
                    now.minus(SHOWN),
                    manager.connection().proxmox(),
                    manager.context().shell(),
                    seen));
    List<RunLine> runs = runIndex.seenBy(rights);
    Map<String, CommitLine> applied =
        commits.applied(overview.view(), runs, new PlanFilter(overview.view().planned(), rights));
    List<Manual> manual =
        withUnrecorded(
            activity == null ? List.of() : manual(activity, runIndex, rights, overview.view()),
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

  /** Returns the text in which a search looks for a run. */
  private static String words(RunLine run, @Nullable CommitLine commit) {
    return run.what()
        + " "
        + run.id()
        + (commit == null ? "" : " " + commit.title() + " " + commit.by());
  }

  /** Proxmox keeps no task for most edits, so PIVM only knows them as differences from git. */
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
                by == null ? "user not recorded" : by,
                vmid,
                guest.name() + ": found changed",
                false));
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
      ClusterActivity activity, RunIndex runIndex, AccessRights rights, ClusterCache.View view) {
    @Nullable String own = view.planned().request().access().identity();
    var filter = new PlanFilter(view.planned(), rights);
    List<Manual> manual = new ArrayList<>();
    for (ActivityEntry entry : activity.entries()) {
      // If PIVM uses an API token, all changes made with that token count as PIVM's. This doesn't
      // apply to root, since anyone may have used that account.
      boolean ours =
          runIndex.startedTask(entry.task())
              || (own != null && own.contains("!") && own.equals(entry.by()));
      int vmid = entry.vmid();
      if (!ours && new Visibility(rights).seesGuest(vmid)) {
        String prefix = entry.subject().isEmpty() ? "" : entry.subject() + ": ";
        manual.add(
            new Manual(
                entry.at(),
                entry.by(),
                vmid,
                filter.text(prefix + entry.description()),
                entry.failed()));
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
