package pivm.server.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.GuestSearch;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.action.Action;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.Shortage;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.SlowGuestReader;
import pivm.engine.report.BackupText;
import pivm.engine.report.LoadText;
import pivm.engine.report.NameList;
import pivm.server.manager.cache.BackgroundReadings;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.manager.plan.GuestOffers;
import pivm.server.service.ChangeLine;
import pivm.server.service.LoadView;
import pivm.server.service.Overview.Fact;
import pivm.server.service.Overview.GuestMark;
import pivm.server.service.Overview.Remedy;
import pivm.server.service.ShortageCause;

/**
 * The slow guests and missing backups that a user may see. They are read in the background, once
 * for all users.
 */
public final class GuestRisks {
  private static final int MOST_NAMED = 3;

  /** More signs than this would hide the map. */
  private static final int MOST_MARKED = 100;

  private static final int SECONDS_BETWEEN_LOADS = 120;

  /** Reading the load takes two calls for each node, so large clusters are read less often. */
  private static final int SECONDS_FOR_EACH_NODE = 20;

  private final ClusterCache.View view;
  private final AccessRights rights;
  private final List<Fact> facts = new ArrayList<>();
  private final List<GuestMark> marks = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();

  private GuestRisks(ClusterCache.View view, AccessRights rights) {
    this.view = view;
    this.rights = rights;
  }

  /**
   * @param timeout how long to wait for each first reading
   * @param listed the other risks, which these don't repeat
   * @param latest the changes that may explain a slow guest; only called if there is one
   */
  static GuestRisks of(
      ClusterCache.View view,
      ClusterIndex index,
      AccessRights rights,
      Duration timeout,
      ClusterRisks.Found listed,
      Supplier<List<ChangeLine>> latest) {
    var risks = new GuestRisks(view, rights);
    risks.markFullDisks();
    risks.addLoad(load(view, index.side(), timeout), latest);
    risks.addBackups(backups(view, index, timeout), listed.failedBackups());
    return risks;
  }

  /** Returns all guests' backups, whoever may see them; null before the first reading. */
  static @Nullable BackupStatus backups(
      ClusterCache.View view, ClusterIndex index, Duration timeout) {
    Inventory seen = view.planned().inventory();
    // Backups are read again after each run, which may have made one or changed a job.
    List<?> basis = Arrays.asList(index.runs(view).last(AccessRights.all()), seen.guests().size());
    return index.side().value(view, BackupCoverage.class, basis, timeout, BackupsApi.reading(view));
  }

  /** True if a destroyed guest is known to have a backup that the user may see. */
  public static boolean hasBackup(
      ClusterCache.View view, ClusterIndex index, AccessRights rights, int destroyed) {
    BackupStatus all = backups(view, index, Duration.ZERO);
    return all != null
        && all.destroyed().stream()
            .anyMatch(one ->
                one.vmid() == destroyed
                    && new Visibility(rights).seesBackup(destroyed, one.volume()));
  }

  /** Returns the slow guests, whoever may see them; null before the first reading. */
  static SlowGuestReader.@Nullable Result load(
      ClusterCache.View view, BackgroundReadings side, Duration timeout) {
    Inventory seen = view.planned().inventory();
    long period =
        view.dates().now().getEpochSecond()
            / Math.max(SECONDS_BETWEEN_LOADS, SECONDS_FOR_EACH_NODE * seen.nodes().size());
    return side.value(
        view,
        SlowGuestReader.class,
        period,
        timeout,
        manager -> manager.ask(new GuestSearch.Slow(seen)));
  }

  static boolean areRecent(BackgroundReadings side) {
    return side.isRecent(SlowGuestReader.class) && side.isRecent(BackupCoverage.class);
  }

  List<Fact> facts() {
    return facts;
  }

  List<GuestMark> marks() {
    return marks;
  }

  List<String> unchecked() {
    return unchecked;
  }

  /** {@link ClusterRisks} has the sentences about these. */
  private void markFullDisks() {
    view.planned().inventory().guests().values().stream()
        .filter(one -> one.diskFull() && new Visibility(rights).seesGuest(one.vmid()))
        .forEach(one -> marks.add(new GuestMark(one.vmid(), GuestMark.Kind.FULL)));
  }

  private void addLoad(SlowGuestReader.@Nullable Result load, Supplier<List<ChangeLine>> latest) {
    if (load == null) {
      unchecked.add("The guests’ load hasn’t been read yet.");
      return;
    }
    var visibility = new Visibility(rights);
    Inventory seen = view.planned().inventory();
    List<ChangeLine> changes = load.slow().isEmpty() ? List.of() : latest.get();
    load.slow()
        .forEach((vmid, one) -> {
          ObservedGuest guest = seen.guest(vmid);
          if (guest != null
              && guest.running()
              && seen.online(guest.node())
              && visibility.seesGuest(vmid)) {
            facts.add(slow(guest, one.shortages().getFirst(), changes));
            marks.add(new GuestMark(vmid, GuestMark.Kind.SLOW));
          }
        });
    long unread = load.unchecked().stream().filter(visibility::seesGuest).count();
    if (unread > 0) {
      unchecked.add("The load of " + CountedNouns.of(unread, "guest") + " wasn’t read.");
    }
  }

  private Fact slow(ObservedGuest guest, Shortage worst, List<ChangeLine> changes) {
    ShortageCause cause = ShortageCause.of(guest.vmid(), LoadView.Scarcity.of(worst), changes);
    return Fact.headed(
        TroubleFacts.name(guest) + " " + LoadText.brief(worst.figure()),
        new LoadText(view.dates()).sentence(worst) + (cause == null ? "" : " " + cause.sentence()),
        "/guests/" + guest.vmid(),
        cause == null ? List.of() : cause.remedies());
  }

  private List<Remedy> remedies(BackupGap gap, List<GuestBackup> guests) {
    return BackupsApi.remedy(gap) == Action.BACK_UP
        ? new GuestOffers(view, rights)
            .remedy(
                "Back up now",
                Action.BACK_UP,
                guests.stream().map(one -> one.guest().vmid()).toList())
        : List.of();
  }

  private static String names(List<GuestBackup> guests) {
    return NameList.some(guests.stream().map(BackupText::name).toList(), MOST_NAMED);
  }

  private void addBackups(@Nullable BackupStatus all, Set<Integer> failed) {
    if (all == null) {
      unchecked.add("The backups haven’t been read yet.");
      return;
    }
    BackupStatus status = all.seenBy(rights);
    for (BackupGap gap : EnumSet.complementOf(EnumSet.of(BackupGap.UNPROVEN))) {
      List<GuestBackup> guests = status.having(gap);
      if (guests.size() <= MOST_MARKED) {
        guests.forEach(one -> marks.add(new GuestMark(one.guest().vmid(), GuestMark.Kind.BACKUP)));
      }
      boolean follows =
          (gap == BackupGap.OVERDUE || gap == BackupGap.NO_BACKUP_YET)
              && guests.stream().allMatch(one -> failed.contains(one.guest().vmid()));
      if (!guests.isEmpty() && !follows) {
        facts.add(
            Fact.headed(
                BackupText.gap(gap, guests.size()),
                names(guests)
                    + (new Visibility(rights).seesEverything() ? BackupText.cause(gap, guests) : "")
                    + ".",
                "/backups",
                remedies(gap, guests)));
      }
    }
    int unknown = status.in(GuestBackup.State.UNKNOWN).size();
    if (unknown > 0) {
      unchecked.add(
          "The backups or jobs of " + CountedNouns.of(unknown, "guest") + " can’t be read.");
    }
  }
}
