package pivm.server.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.manager.query.BackupCoverage;
import pivm.engine.model.action.Action;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.backup.JobContent;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.backup.RehearsedCopy;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.report.BackupText;
import pivm.engine.report.DateText;
import pivm.engine.report.RehearsalText;
import pivm.proxmox.GuestType;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.plan.PageRequests;
import pivm.server.service.AccessRefused;
import pivm.server.service.BackupsView;
import pivm.server.service.PageRequest;
import pivm.server.service.RehearsalView;
import pivm.server.service.RehearsalView.Inclusion;

/** Provides the data for the backups page: gaps in backup coverage, rehearsals and backup jobs. */
record BackupsApi(ClusterCache cache) {
  private static final String KEY = "backup coverage";

  /** Listing the backups of a large storage takes seconds. */
  private static final Duration FRESH = Duration.ofMinutes(1);

  /** Returns the last reading without waiting, or null if there is none yet. */
  static @Nullable BackupStatus known(ClusterCache cache, ClusterCache.View view) {
    return cache.getAndRefresh(
        KEY,
        ClusterCache.SLOWLY,
        manager -> BackupCoverage.recent(manager, view.planned().inventory()));
  }

  BackupsView backups(AccessRights rights) {
    ClusterCache.View view = cache.view();
    DateText dates = view.dates();
    BackupStatus status = status(view, rights);
    List<BackupsView.Gap> gaps =
        Stream.of(BackupGap.values())
            .map(gap ->
                new BackupsView.Gap(
                    gap,
                    status.having(gap).stream().map(one -> row(gap, one, view, rights)).toList()))
            .filter(gap -> !gap.rows().isEmpty())
            .toList();
    List<JobContent> jobs = Objects.requireNonNullElse(status.jobs(), List.of());
    return new BackupsView(
        headline(status, gaps, dates),
        lead(status, dates),
        gaps,
        bars(status),
        status.guests().size(),
        (int) status.guests().values().stream().filter(one -> one.proven() != null).count(),
        status.in(GuestBackup.State.UNKNOWN).size(),
        jobs.stream().map(job -> new BackupsView.Job(job.job().id(), BackupText.job(job))).toList(),
        jobs.stream()
            .filter(job -> job.job().enabled())
            .max(Comparator.comparingInt(job -> job.guests().size()))
            .map(job -> job.job().id())
            .orElse(""));
  }

  private BackupStatus status(ClusterCache.View view, AccessRights rights) {
    return cache
        .get(KEY, FRESH, manager -> BackupCoverage.recent(manager, view.planned().inventory()))
        .seenBy(rights);
  }

  /**
   * @throws AccessRefused if there is no rehearsal that the user may see
   */
  RehearsalView rehearsal(AccessRights rights, int vmid) {
    ClusterCache.View view = cache.view();
    BackupStatus status = status(view, rights);
    GuestBackup guest = status.guests().get(vmid);
    RehearsalResult result = guest == null ? null : guest.rehearsal();
    if (guest == null || result == null) {
      throw new AccessRefused(
          false,
          "Guest "
              + vmid
              + " hasn't been rehearsed, or you don't have permission to see its backups.");
    }
    RehearsedCopy copy = result.copy();
    ObservedGuest left = copy == null ? null : view.planned().inventory().guest(copy.vmid());
    GuestBackup.Backup last = guest.last();
    boolean edits =
        !view.commit().isEmpty()
            && view.planned().desired().guest(vmid) != null
            && ProposalApi.may(rights, vmid);
    return new RehearsalView(
        BackupText.name(guest),
        result,
        last != null && last.volume().equals(result.backup()) ? last.at() : null,
        (int)
            status.rehearsals().stream().filter(one -> one.passed() && one.vmid() != vmid).count(),
        copy == null
            ? List.of()
            : copy.lacking().stream().map(key -> lacking(key, guest.guest(), edits)).toList(),
        left != null && left.rehearsalCopy() && left.name().equals(guest.guest().name()),
        PageRequests.may(new PageRequest(Action.REHEARSE, vmid), rights));
  }

  private static RehearsalView.LackingDisk lacking(String key, ObservedGuest guest, boolean edits) {
    GuestDisk disk =
        GuestDisk.of(guest).stream().filter(one -> one.key().equals(key)).findFirst().orElse(null);
    if (disk == null) {
      return new RehearsalView.LackingDisk(key, "", Inclusion.UNKNOWN, false);
    }
    Long size = disk.size();
    Inclusion state =
        disk.inBackup()
            ? Inclusion.INCLUDED
            : disk.isPath() && guest.type() == GuestType.LXC
                ? Inclusion.IMPOSSIBLE
                : Inclusion.EXCLUDED;
    return new RehearsalView.LackingDisk(
        key,
        size == null ? "" : SpelledNumbers.size(size),
        state,
        edits && state == Inclusion.EXCLUDED);
  }

  private static String headline(BackupStatus status, List<BackupsView.Gap> gaps, DateText dates) {
    String first =
        status.rehearsals().isEmpty()
            ? new BackupText(dates).summary(status)
            : RehearsalText.summary(status.rehearsals());
    return first
        + gaps.stream()
            .filter(gap -> gap.kind() == BackupGap.NO_JOB || gap.kind() == BackupGap.OVERDUE)
            .findFirst()
            .map(gap -> " " + BackupText.gap(gap.kind(), gap.rows().size()) + ".")
            .orElse("");
  }

  private static String lead(BackupStatus status, DateText dates) {
    return status.rehearsals().stream()
        .map(RehearsalResult::at)
        .min(Comparator.naturalOrder())
        .map(oldest ->
            "These are the results of each guest’s last rehearsal. Rehearsals run on a copy with no network access. The oldest rehearsal is from "
                + dates.day(oldest)
                + ". "
                + new BackupText(dates).summary(status))
        .orElse(
            "A rehearsal tests a backup: it restores the backup to a copy with no network access, checks the copy and then removes it.");
  }

  private static List<BackupsView.Bar> bars(BackupStatus status) {
    List<BackupsView.Bar> bars = new ArrayList<>();
    for (GuestBackup one : status.guests().values()) {
      RehearsalResult last = one.rehearsal();
      if (last != null && last.passed()) {
        bars.add(new BackupsView.Bar(BackupText.name(one), last.restoring(), last.starting()));
      }
    }
    bars.sort(
        Comparator.comparing((BackupsView.Bar bar) -> bar.restoring().plus(bar.starting()))
            .reversed());
    return bars;
  }

  private static BackupsView.Row row(
      BackupGap gap, GuestBackup one, ClusterCache.View view, AccessRights rights) {
    ObservedGuest guest = one.guest();
    var text = new BackupText(view.dates());
    String facts =
        switch (gap) {
          case FAILED_REHEARSAL -> ": " + Objects.requireNonNull(one.rehearsal()).reason();
          case NO_JOB, UNPROVEN -> one.last() == null ? "" : ", last backup " + text.last(one);
          case OVERDUE -> ", last backup " + text.last(one) + ", " + text.state(one);
          case NO_BACKUP_YET, DAMAGED, NO_DISKS, UNUSABLE_STORAGE, OWN_STORAGE, PRUNED_EARLY ->
              one.flaws().containsKey(gap) ? ": " + one.flaws().get(gap) : "";
        };
    boolean may =
        switch (gap) {
          case NO_JOB ->
              !view.commit().isEmpty()
                  && view.planned().desired().guest(guest.vmid()) != null
                  && ClusterCollections.BACKUP_JOBS.toChange("").holds(rights);
          case NO_DISKS, UNUSABLE_STORAGE, OWN_STORAGE, PRUNED_EARLY -> false;
          case OVERDUE, DAMAGED, NO_BACKUP_YET ->
              PageRequests.may(new PageRequest(Action.BACK_UP, guest.vmid()), rights);
          case FAILED_REHEARSAL, UNPROVEN ->
              PageRequests.may(new PageRequest(Action.REHEARSE, guest.vmid()), rights);
        };
    return new BackupsView.Row(
        guest.vmid(),
        BackupText.name(one),
        guest.type().manifestName() + " " + guest.vmid() + " on " + guest.node() + facts,
        may);
  }
}
