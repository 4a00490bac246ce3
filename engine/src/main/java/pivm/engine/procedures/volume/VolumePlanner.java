package pivm.engine.procedures.volume;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.operation.VolumeDeletion.Rank;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.volume.VolumeSurvey.Found;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.SnapshotReplication;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;

/** Plans the deletion of volumes, and says what is lost. Each instance makes one plan. */
public final class VolumePlanner {
  private final VolumeSurvey survey;
  private final Inventory inventory;
  private final Predicate<VolumeName> declared;
  private final List<Change> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();
  private final Map<Integer, List<VolumeCheck>> unusedDisks = new TreeMap<>();

  /**
   * @param inventory has the details of the {@link #guests}
   * @param declared true for the volumes that manifests name
   */
  public VolumePlanner(VolumeSurvey survey, Inventory inventory, Predicate<VolumeName> declared) {
    this.survey = survey;
    this.inventory = inventory;
    this.declared = declared;
  }

  /** Returns the guests that list one of the volumes as an unused disk. */
  public static SortedSet<Integer> guests(VolumeSurvey survey, List<VolumeName> names) {
    var guests = new TreeSet<Integer>();
    names.stream()
        .flatMap(name -> survey.find(name).stream())
        .filter(found -> new VolumeCheck(survey, found).unusedKey() != null)
        .forEach(found -> guests.add(found.name().owner()));
    return guests;
  }

  public Plan plan(List<VolumeName> names) {
    List<Found> wanted = new ArrayList<>();
    for (VolumeName name : names) {
      String problem = problem(name);
      if (problem != null) {
        obstacles.add(new Obstacle(VolumeDeletion.subject(name), problem));
      } else if (!wanted.containsAll(survey.find(name))) {
        wanted.addAll(survey.find(name));
      }
    }
    wanted.forEach(found -> add(new VolumeCheck(survey, found), wanted));
    var basis = new TreeMap<Integer, PlanBasis>();
    unusedDisks.forEach((vmid, disks) -> {
      ObservedGuest guest = Objects.requireNonNull(inventory.guest(vmid));
      basis.put(vmid, GuestBasis.of(vmid, guest));
      addUnused(guest, disks);
    });
    return Planner.assemble(
        changes, steps, obstacles, inventory.unknown(), basis, List.of("delete " + names));
  }

  private @Nullable String problem(VolumeName name) {
    Storage storage = survey.inventory().storage(name.storage());
    if (storage == null) {
      return "there is no storage " + name.storage() + ", or PIVM can't see it";
    }
    if (!storage.enabled()) {
      return "its storage is disabled; to enable it: pvesm set " + storage.id() + " --disable 0";
    }
    List<Found> found = survey.find(name);
    if (found.isEmpty()) {
      List<String> unlisted = survey.unlisted(name);
      return unlisted.isEmpty()
          ? "it doesn't exist, or PIVM can't see it; to list the volumes: pivm storages "
              + name.storage()
          : "it wasn't found, and "
              + name.storage()
              + " can't be listed on "
              + SpelledNumbers.list(unlisted);
    }
    if (found.size() > 1) {
      return "several nodes have a volume of this name; choose one of: "
          + String.join(", ", found.stream().map(one -> one.name().toString()).toList());
    }
    if (declared.test(name)) {
      return "the manifests declare it; remove it from them first";
    }
    var check = new VolumeCheck(survey, found.getFirst());
    String problem = check.problem();
    return problem == null && check.unusedKey() != null ? ofGuest(check) : problem;
  }

  private @Nullable String ofGuest(VolumeCheck check) {
    ObservedGuest guest = inventory.guest(check.found().name().owner());
    return guest == null
            || guest.snapshots() == null
            || check.ownSnapshots().stream().anyMatch(name -> SnapshotTree.of(guest, name) == null)
        ? "its guest could not be read"
        : null;
  }

  private void add(VolumeCheck check, List<Found> wanted) {
    Found found = check.found();
    VolumeName name = found.name();
    if (check.unusedKey() != null) {
      unusedDisks.computeIfAbsent(name.owner(), _ -> new ArrayList<>()).add(check);
      return;
    }
    ObservedGuest guest = survey.inventory().guest(name.owner());
    List<String> notes = new ArrayList<>(List.of(lost(found, guest)));
    if (check.isDisk() && found.storage().shared()) {
      notes.add(
          "if another cluster uses "
              + name.storage()
              + ", the disk may belong to its guest "
              + name.owner());
    }
    Rank rank = name.isBackup() && name.owner() != 0 ? rank(found, wanted, notes) : Rank.OTHER;
    VolumeDeletion deletion = deletion(found, "", GuestType.LXC, rank);
    boolean atGuest =
        found.storage().shared()
            && guest != null
            && inventory.online(guest.node())
            && found.storage().usableOn(guest.node());
    String node = guest != null && atGuest ? guest.node() : found.node();
    steps.add(
        new Step("volume/" + name, List.of(), deletion, node)
            .withLanes(Set.of("delete:" + name.storage())));
    changes.add(
        new Change(
            VolumeDeletion.KIND,
            deletion.asSubject(),
            node,
            ChangeAction.DESTROY,
            "asked",
            List.of(),
            notes,
            MarkedNote.prominent(notes)));
  }

  private static VolumeDeletion deletion(Found found, String key, GuestType type, Rank rank) {
    Storage.Volume volume = found.volume();
    return new VolumeDeletion(
        volume.id(),
        key,
        type,
        volume.size(),
        volume.created(),
        volume.guarded(),
        found.storage().shared(),
        rank);
  }

  private static String lost(Found found, @Nullable ObservedGuest guest) {
    int owner = found.name().owner();
    String of =
        owner == 0
            ? ""
            : guest == null
                ? " of guest " + owner + ", which isn't in this cluster"
                : " of " + guest.subject();
    return "this can't be undone: "
        + SpelledNumbers.size(found.volume().size())
        + of
        + (found.name().isBackup()
            ? ", backed up at " + Instant.ofEpochSecond(found.volume().created())
            : "")
        + (BackupPurpose.of(found.volume().notes()).precedesLoss()
            ? "; PIVM made it before data was destroyed, so it may be the only copy of that data"
            : "");
  }

  private static boolean isOfVm(Found backup) {
    return backup.name().file().matches("(vzdump-qemu-|vm/).*");
  }

  /** Compares a backup with those that remain, and notes what the guest is left with. */
  private Rank rank(Found backup, List<Found> wanted, List<String> notes) {
    List<Storage.Volume> left =
        survey.all(_ -> true).stream()
            .filter(
                one -> one.volume().usableBackup() && one.name().owner() == backup.name().owner())
            .filter(one -> isOfVm(one) == isOfVm(backup))
            // Another node or storage may show the same file.
            .filter(one ->
                wanted.stream().noneMatch(gone -> gone.name().file().equals(one.name().file())))
            .map(Found::volume)
            .sorted(Comparator.comparingLong(Storage.Volume::created))
            .toList();
    if (left.isEmpty()) {
      notes.add("no other backup of that guest is known to remain");
      return Rank.LAST;
    }
    notes.add(
        CountedNouns.of(left.size(), "backup remains", "backups remain")
            + ", the newest from "
            + Instant.ofEpochSecond(left.getLast().created()));
    return left.getLast().created() < backup.volume().created() ? Rank.NEWEST : Rank.OTHER;
  }

  /**
   * Proxmox refuses to delete an unused disk that a snapshot needs, such as the safety snapshot
   * from before a move.
   */
  private void addUnused(ObservedGuest guest, List<VolumeCheck> disks) {
    String job = SnapshotReplication.keeping(guest, inventory);
    if (job != null && disks.stream().anyMatch(one -> !one.ownSnapshots().isEmpty())) {
      obstacles.add(SnapshotReplication.obstacle(job, guest, inventory));
      return;
    }
    var chain = new StepChain(guest.vmid(), guest.node());
    List<FieldChange> fields = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (String snapshot :
        disks.stream().flatMap(one -> one.ownSnapshots().stream()).distinct().toList()) {
      Snapshot held = Objects.requireNonNull(SnapshotTree.of(guest, snapshot));
      boolean scheduled = ScheduledSnapshot.is(guest.vmid(), held);
      chain.add(
          scheduled ? ScheduledSteps.REMOVE : "delete-snapshot",
          new Operation.DeleteSnapshot(guest.type(), guest.vmid(), snapshot, false),
          guest.running() && !SnapshotAbility.pausing(guest, snapshot, survey.inventory()).isEmpty()
              ? ChangeEffect.PAUSE
              : ChangeEffect.NONE);
      String note =
          scheduled
              ? "scheduled snapshots need the disk, so they are deleted first"
              : (OwnSnapshot.is(held) ? "PIVM's safety snapshot " : "the snapshot ")
                  + snapshot
                  + " needs the disk, so it is deleted first";
      if (!notes.contains(note)) {
        notes.add(note);
      }
    }
    for (VolumeCheck disk : disks) {
      VolumeUses.Use use = Objects.requireNonNull(disk.unusedKey());
      chain.add(
          "delete-" + use.key(),
          deletion(disk.found(), use.key(), guest.type(), Rank.OTHER),
          ChangeEffect.NONE);
      fields.add(
          new FieldChange(use.key(), use.volume(), null, ChangeEffect.NONE, "deleted for good"));
      notes.add(
          "this can't be undone: "
              + SpelledNumbers.size(disk.found().volume().size())
              + " in "
              + use.key()
              + ", and backups leave out unused disks");
    }
    steps.addAll(chain.steps());
    changes.add(
        Change.of(guest, ChangeAction.CHANGE, "asked", fields, notes, MarkedNote.prominent(notes)));
  }
}
