package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.boot.Logins;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.GuestLikeness;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.backup.BackupFirst;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.BackupTerms;
import pivm.engine.report.DateText;
import pivm.engine.report.NameList;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.RunOptionNotes;
import pivm.engine.report.plan.ServicesText;
import pivm.engine.report.plan.SideText;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.OsType;

/**
 * Builds the remarks below a change in a plan. Of the text that comes from inside a guest, they
 * only contain the names of services.
 */
record ChangeRemarks(PlanningResult planned, PlanReport shown) {
  private static final int MOST_KEYS = 3;
  private static final int MOST_GUESTS = 8;

  /** Returns the remarks, indented. */
  List<String> of(Change change) {
    Integer vmid = change.vmid();
    List<String> remarks = new ArrayList<>();
    if (vmid == null) {
      remarks.addAll(change.notesWithout(MarkedNote.Mark.EMPTY));

    } else {
      List<Step> steps =
          planned.reviewed().plan().steps().stream().filter(step -> step.vmid() == vmid).toList();
      if (change.action() == ChangeAction.CREATE
          || steps.stream().anyMatch(ChangeRemarks::makesGuest)) {
        remarks.addAll(change.notes());
        remarks.addAll(keys(vmid));
      } else if (change.fields().stream()
          .anyMatch(
              one -> FirewallDiff.has(one) || one.path().startsWith(FileRole.CLOUD_INIT_KEY))) {
        // These say why rules or cloud-init files have no effect.
        change
            .notes()
            .forEach(note -> remarks.add(UntrustedText.withNames(note, planned.inventory())));
      } else {
        boolean rollsBack =
            steps.stream().anyMatch(step -> step.operation() instanceof Operation.Rollback);
        change.marked().stream()
            .filter(note ->
                note.marks().contains(MarkedNote.Mark.MANUAL_CHANGE)
                    || (rollsBack && note.marks().contains(MarkedNote.Mark.PROMINENT)))
            .forEach(note -> remarks.add(note.text()));
      }
      String backup = restored(change);
      if (backup != null && change.action() == ChangeAction.CHANGE) {
        // These say how large a requested backup is, and that it is protected.
        remarks.addAll(change.notes());
      }
      if (change.action() == ChangeAction.CREATE && backup == null) {
        remarks.addAll(undeclared(vmid));
      }
      if (steps.stream()
          .anyMatch(step ->
              step.operation() instanceof Operation.Migrate
                  && step.effect() == ChangeEffect.LIVE)) {
        remarks.add("it keeps running");
      }
      remarks.addAll(RunOptionNotes.of(change, steps));
      Preflight check = planned.preflights().get(vmid);
      if (check != null && change.action() == ChangeAction.DESTROY) {
        if (backup != null) {
          remarks.add(restoreHint(backup, check));
        }
        remarks.addAll(snapshots(check));
      }
      Operation.Backup last =
          steps.stream()
              .map(Step::operation)
              .filter(Operation.Backup.class::isInstance)
              .map(Operation.Backup.class::cast)
              .findFirst()
              .orElse(null);
      ObservedGuest replaced = planned.inventory().guest(vmid);
      if (last != null && replaced != null && change.action() == ChangeAction.DESTROY) {
        remarks.add(
            "its current state is backed up first, to "
                + BackupTerms.of(last, replaced, planned.request()).briefly());
      } else if (check != null && change.action() == ChangeAction.DESTROY) {
        remarks.addAll(losses(check, offeredBackup(vmid)));
      }
      if (check != null
          && change.action() == ChangeAction.DESTROY
          && check.after(steps).goesToo() instanceof Reading.Known(var all)
          && !all.isEmpty()) {
        remarks.add("also destroyed: " + NameList.some(all, MOST_GUESTS));
      }
    }
    if (change.action() != ChangeAction.GONE) {
      remarks.addAll(SideText.notes(planned.plan().comparison(), change));
    }
    remarks.addAll(services(change));
    return remarks.stream()
        .map(one -> "  " + UntrustedText.sentence(one, planned.inventory()))
        .toList();
  }

  /**
   * Reports which guests get PIVM's safety snapshot, and which guests lose an earlier safety
   * snapshot.
   */
  List<String> safetySnapshots() {
    var names = new TreeSet<String>();
    var taken = new TreeSet<Integer>();
    var deleted = new TreeSet<Integer>();
    for (Step step : planned.reviewed().plan().steps()) {
      switch (step.operation()) {
        case Operation.TakeSnapshot take when OwnSnapshot.isLastingName(take.name()) -> {
          taken.add(take.vmid());
          names.add(take.name());
        }
        case Operation.DeleteSnapshot delete when OwnSnapshot.isLastingName(delete.name()) ->
            deleted.add(delete.vmid());
        default -> {}
      }
    }
    List<String> parts = new ArrayList<>();
    if (!taken.isEmpty()) {
      parts.add("to be taken of " + guests(taken));
    }
    if (!deleted.isEmpty()) {
      parts.add("the earlier one of " + guests(deleted) + " is deleted");
    }
    return parts.isEmpty()
        ? List.of()
        : List.of(
            "safety snapshot "
                + (names.isEmpty() ? OwnSnapshot.NAME : String.join(" or ", names))
                + ": "
                + String.join("; ", parts));
  }

  /** Names the backups that the plan makes in place of snapshots, and those that it deletes. */
  List<String> safetyBackups() {
    var made = new TreeSet<Integer>();
    List<String> volumes = new ArrayList<>();
    for (Step step : planned.reviewed().plan().steps()) {
      if (step.operation() instanceof Operation.RemoveBackup old && !old.release()) {
        volumes.add(UntrustedText.value(old.volume()));
      } else if (step.operation() instanceof Operation.Backup backup
          && BackupPurpose.of(backup) == BackupPurpose.OTHER) {
        made.add(backup.vmid());
      }
    }
    List<String> lines = new ArrayList<>();
    if (!made.isEmpty()) {
      lines.add("safety backup: to be made of " + guests(made));
    }
    if (!volumes.isEmpty()) {
      lines.add("deletes the earlier safety backup " + NameList.some(volumes, MOST_GUESTS));
    }
    return lines;
  }

  private static String guests(Collection<Integer> vmids) {
    return NameList.some(vmids.stream().map(String::valueOf).toList(), MOST_GUESTS);
  }

  /** Returns the backup that a change restores; null if it isn't a restore. */
  static @Nullable String restored(Change change) {
    for (FieldChange field : change.fields()) {
      if (field.path().equals("backup")) {
        return field.to();
      }
    }
    return null;
  }

  private String restoreHint(String backup, Preflight check) {
    var dates = new DateText(ZoneId.systemDefault(), check.at(), false);
    String when =
        planned.inventory().storages().values().stream()
            .flatMap(storage -> storage.volumes().values().stream())
            .flatMap(held -> held.values().stream())
            .filter(volume -> volume.id().equals(backup) && volume.created() > 0)
            .findFirst()
            .map(volume -> " of " + dates.moment(Instant.ofEpochSecond(volume.created())))
            .orElse("");
    return "it is replaced by its backup" + when + ", and all data written since is lost";
  }

  private static List<String> snapshots(Preflight check) {
    return switch (check.snapshots()) {
      case Reading.Unreadable(String reason, _) -> List.of("any snapshots are lost too: " + reason);
      case Reading.Known(var all) ->
          all.isEmpty()
              ? List.of()
              : List.of(CountedNouns.of(all.size(), "snapshot is", "snapshots are") + " lost too");
    };
  }

  /**
   * Warns about surprising Proxmox defaults. Clones get no warnings, because they inherit their
   * values from the source guest.
   */
  private List<String> undeclared(int vmid) {
    DesiredGuest entry = planned.desired().guest(vmid);
    if (entry == null || entry.origin() instanceof Origin.Clone) {
      return List.of();
    }
    List<String> remarks = new ArrayList<>();
    if (entry.type() == GuestType.QEMU && !entry.settings().containsKey("agent")) {
      remarks.add("without options.agent=1 and qemu-guest-agent in it, PIVM can't update it");
    }
    if (OsType.isWindows(Setting.values(entry.settings()).get("ostype"))) {
      remarks.add(
          "Windows only finds VirtIO disks and cards with the drivers on the virtio-win ISO; add it as a second CD drive");
    }
    return List.copyOf(remarks);
  }

  private static boolean makesGuest(Step step) {
    return step.operation() instanceof Operation.Create;
  }

  private List<String> keys(int vmid) {
    DesiredGuest entry = planned.desired().guest(vmid);
    if (entry == null || !Logins.areMissing(entry)) {
      return List.of();
    }
    // Keeps one guest for each distinct set of SSH keys.
    SequencedMap<String, Integer> owners = new LinkedHashMap<>();
    planned
        .desired()
        .guests()
        .forEach(one -> owners.putIfAbsent(GuestLikeness.keys(one), one.vmid()));
    owners.remove("");
    String fields =
        owners.values().stream()
            .limit(MOST_KEYS)
            .map(one -> "ssh_keys=from:" + one)
            .collect(Collectors.joining(" or "));
    return owners.isEmpty() ? List.of() : List.of("to copy the keys of other guests: " + fields);
  }

  /** Returns the backup that an approval includes by default; null if there is none. */
  private BackupFirst.@Nullable Offer offeredBackup(int vmid) {
    return planned.reviewed().openConfirmations().stream()
        .filter(question -> question.guests().contains(vmid))
        .map(question -> BackupFirst.offer(question, planned.request()))
        .filter(offer -> offer != null && offer.possible())
        .findFirst()
        .orElse(null);
  }

  private List<String> losses(Preflight check, BackupFirst.@Nullable Offer offer) {
    List<String> losses = new ArrayList<>();
    losses.add(
        switch (check.backup()) {
          case Reading.Unreadable(String reason, _) -> "its backups are unknown: " + reason;
          case Reading.Known(var all) ->
              all.stream()
                  .max(Comparator.comparing(Preflight.Backup::taken))
                  .map(last ->
                      "its last backup is "
                          + SpelledTime.age(Duration.between(last.taken(), check.at()))
                          + " old"
                          + (last.certain() ? "" : ", and may be from an earlier guest"))
                  .orElse(
                      "no backup was found"
                          + (offer == null ? ", so its data will be lost permanently" : ""));
        });
    if (offer != null) {
      losses.add(
          "unless the user opts out, it is backed up first (never pruned), to " + offer.briefly());
    }
    if (check.dependents() instanceof Reading.Known(var all) && !all.isEmpty()) {
      losses.add("needed by " + String.join(", ", all));
    }
    return losses;
  }

  private List<String> services(Change change) {
    if (planned.preflights().isEmpty()) {
      return List.of();
    }
    List<Step> steps = planned.reviewed().plan().steps().stream().filter(change::includes).toList();
    return new ServicesText(shown.preflights(), UntrustedText::path).of(change, steps);
  }
}
