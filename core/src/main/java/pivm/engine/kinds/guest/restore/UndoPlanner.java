package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.adopt.FullEntry;
import pivm.engine.kinds.guest.compare.AdoptedFields;
import pivm.engine.kinds.guest.compare.WithheldValues;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.ImageOffers;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.restore.UsableBackups;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKeys;

/**
 * Plans how to undo the changes that a run made to guests. Each guest is planned against a manifest
 * entry that declares its current state, except that the fields that the run changed have their
 * previous values. An undo therefore only reverts the run's own changes and keeps later ones.
 */
public final class UndoPlanner {
  private static final List<String> STORAGE = List.of("storage");

  private final Inventory inventory;
  private final DesiredState declared;
  private final PlanOptions options;
  private final KnownKeys keys;
  private final RestorePlanner.BackupConfigReader reader;
  private final boolean manual;
  private final List<DesiredGuest> wanted = new ArrayList<>();
  private final Map<Integer, ImageOffers.Offer> images = new TreeMap<>();
  private final Map<Integer, SortedMap<String, String>> furtherHa = new TreeMap<>();
  private final SortedMap<Integer, SortedSet<String>> addedParts = new TreeMap<>();

  /** The guests that ran before, are off, and have to be started by HA. */
  private final List<ObservedGuest> offUnderHa = new ArrayList<>();

  private final List<Plan> plans = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();
  private final List<UndoRemainder> remains = new ArrayList<>();
  private final List<EntryEdit> edits = new ArrayList<>();

  /**
   * The plan of an undo.
   *
   * @param remains changes that can't be undone
   * @param edits the matching edits to the manifests
   */
  public record Result(Plan plan, List<UndoRemainder> remains, List<EntryEdit> edits) {
    public Result {
      remains = List.copyOf(remains);
      edits = List.copyOf(edits);
    }
  }

  private UndoPlanner(
      Inventory inventory,
      DesiredState declared,
      PlanOptions options,
      KnownKeys keys,
      RestorePlanner.BackupConfigReader reader,
      boolean manual) {
    this.manual = manual;
    this.inventory = inventory;
    this.declared = declared;
    this.options = options;
    this.keys = keys;
    this.reader = reader;
  }

  /**
   * @param manual true if the changes were made in Proxmox, so that entries may never have had them
   */
  public static Result plan(
      Iterable<GuestRunChanges> done,
      boolean manual,
      Inventory inventory,
      DesiredState declared,
      PlanOptions options,
      KnownKeys keys,
      RestorePlanner.BackupConfigReader reader) {
    var undo = new UndoPlanner(inventory, declared, options, keys, reader, manual);
    done.forEach(undo::add);
    return undo.back();
  }

  /**
   * True if an undo is known to change nothing, because none of the values that were set is left.
   *
   * @param agrees true if the entry has the guest's present values
   */
  public static boolean isOverwritten(
      GuestRunChanges done, ObservedGuest now, @Nullable DesiredGuest entry, boolean agrees) {
    GuestConfig config = now.config();
    if (config == null
        || done.made()
        || now.type() != done.type()
        || !config.pending().isEmpty()
        || !done.fields().keySet().stream()
            .allMatch(path ->
                path.matches("power|node|pool") || GuestKeys.of(now.type()).find(path) != null)) {
      return false;
    }
    FormerGuest was = FormerGuest.of(now, config, done, entry != null, entry, _ -> false, () -> "");
    return done.fields().keySet().stream()
            .allMatch(path -> Objects.equals(was.guest().value(path), now.value(path)))
        && (agrees || was.remains().size() >= done.fields().size());
  }

  private Result back() {
    edits.addAll(FormerNeeds.following(edits, declared));
    if (!wanted.isEmpty()) {
      plans.add(
          new Planner(List.of(new GuestPlanner()))
              .plan(
                  new DesiredState(wanted),
                  inventory,
                  WithheldValues.asking(
                      wanted,
                      inventory,
                      options
                          .with(new ImageOffers("", images))
                          .with(GuestMatches.own(wanted))
                          .with(options.before().withParts(addedParts))))
              .asked());
    }
    if (!obstacles.isEmpty() || plans.isEmpty()) {
      plans.add(Planner.withoutBasis(List.of(), List.of(), obstacles, inventory.unknown(), "undo"));
    }
    Plan plan = plans.size() == 1 ? plans.getFirst() : Planner.together(plans);
    for (ObservedGuest guest : offUnderHa) {
      plan = HaRestart.in(plan, guest, inventory);
    }
    List<Step> steps =
        plan.steps().stream().map(this::withFurtherHa).map(this::inFormerFormat).toList();
    return new Result(
        steps.equals(plan.steps()) ? plan : Planner.revised(plan, plan.changes(), steps),
        remains,
        edits);
  }

  private Step withFurtherHa(Step step) {
    SortedMap<String, String> further = furtherHa.get(step.vmid());
    return further != null && step.operation() instanceof Operation.SetHa set && !set.exists()
        ? step.with(new Operation.SetHa(set.type(), set.vmid(), set.ha(), false, further))
        : step;
  }

  /**
   * A disk moves back in the format that it had. The journal lacks that, but the move has left the
   * old volume behind as an unused disk.
   */
  private Step inFormerFormat(Step step) {
    ObservedGuest guest = inventory.guest(step.vmid());
    GuestConfig config = guest == null ? null : guest.config();
    if (guest == null
        || config == null
        || !(step.operation() instanceof Operation.MoveDisk move)
        || move.format() == null) {
      return step;
    }
    List<String> formats =
        GuestDisk.withUnused(config).stream()
            .filter(disk -> GuestDisk.isUnused(disk.key()) && move.storage().equals(disk.storage()))
            .map(GuestDisk::format)
            .distinct()
            .toList();
    if (formats.size() > 1) {
      remains.add(
          new UndoRemainder(
              guest.subject(),
              move.disk() + " comes back as " + move.format() + ": its former format isn't known",
              ""));
    }
    return formats.size() == 1
        ? step.with(
            new Operation.MoveDisk(
                move.type(), move.vmid(), move.disk(), move.storage(), formats.getFirst()))
        : step;
  }

  private void add(GuestRunChanges done) {
    ObservedGuest now = inventory.guest(done.vmid());
    if (now == null) {
      if (!inventory.wouldShow(done.vmid())) {
        obstacle(done.asSubject(), "PIVM can't tell whether it exists");
      } else if (done.destroyed() && !done.made()) {
        remains.add(new UndoRemainder(done.subject(), "it was destroyed", restore(done)));
      } else if (!done.made()) {
        remains.add(new UndoRemainder(done.subject(), "it is gone", restore(done)));
      }
    } else if (done.destroyed()) {
      if (done.made()) {
        remains.add(
            new UndoRemainder(
                now.subject(),
                "it was restored or re-created and is left unchanged",
                restore(done)));
      } else {
        remains.add(
            new UndoRemainder(
                now.subject(),
                "the original guest was destroyed or partly overwritten, so the guest that now has this VMID is left unchanged",
                restore(done)));
      }
    } else if (done.made()) {
      destroy(now, done);
    } else {
      FieldChange image = done.fields().get(Origin.Image.FIELD);
      if (image != null && !Objects.equals(image.from(), image.to())) {
        previousImage(now, image);
      }
      String unread = options.files().unread(now.vmid());
      if (unread != null) {
        obstacle(now.asSubject(), unread);
        return;
      }
      GuestConfig config = options.files().completed(now).config();
      change(
          config == null
              ? now
              : now.withConfig(
                  ImageMark.without(
                      RawLines.in(config, RawLines.own(config)), done.fields().keySet())),
          done.without(Origin.Image.FIELD));
      ImageMark mark =
          config == null || image != null ? null : ImageMark.in(config.next(ImageMark.ENV));
      if (mark != null) {
        edits.replaceAll(edit -> edit.vmid() == now.vmid() ? following(mark, edit) : edit);
      }
    }
  }

  /** An entry that declared its image's own value would override the next image's. */
  private static EntryEdit following(ImageMark mark, EntryEdit edit) {
    String own = edit.path().size() == 2 ? mark.values().get(edit.path().getLast()) : null;
    return own != null && Json.of(own).equals(edit.value())
        ? new EntryEdit(edit.vmid(), edit.path(), Json.Null.NULL)
        : edit;
  }

  /**
   * Unless the run has changed the tag, the entry is pinned, so that the newer image stays away.
   */
  private void previousImage(ObservedGuest now, FieldChange change) {
    ImageReference before = change.from() == null ? null : ImageReference.parse(change.from());
    ImageReference present = ImageMark.imageOf(now.config());
    if (Objects.equals(before, present)) {
      return;
    }
    if (!(options.images().of(now.vmid()) instanceof ImageOffers.Previous previous)
        || !Objects.equals(before, previous.image())) {
      remains.add(
          new UndoRemainder(
              now.subject(),
              "it keeps its image: its root disk from before the run is gone",
              before == null
                  ? ""
                  : "pivm guest set "
                      + now.vmid()
                      + " template="
                      + ImageReference.PREFIX
                      + before.text()));
      return;
    }
    images.put(now.vmid(), previous);
    DesiredGuest entry = declared.guest(now.vmid());
    if (entry != null && entry.origin() instanceof Origin.Image(ImageReference named, _)) {
      if (before == null
          && previous.settings().stream().anyMatch(name -> wouldRemove(entry, name))) {
        remains.add(
            new UndoRemainder(
                now.subject(),
                "its entry still names the image, since it would otherwise remove the old one's entrypoint or variables; the update waits for approval again",
                ""));
        return;
      }
      String template =
          before == null
              ? "EXISTING"
              : ImageReference.PREFIX
                  + (named.pinned() || named.tagged().equals(before.tagged())
                      ? before.text()
                      : before.tagged());
      edits.add(new EntryEdit(now.vmid(), List.of("template"), Json.of(template)));
    }
  }

  /** True if the entry, once it names no image, removes this one of {@link ImageMark#settings}. */
  private static boolean wouldRemove(DesiredGuest entry, String setting) {
    String key = ImageMark.isVariable(setting) ? ImageMark.ENV : setting;
    return !ImageMark.RAW_KEYS.contains(key)
        && (entry.settings().containsKey(key) || entry.others() == DesiredGuest.Others.REMOVE)
        && !ImageMark.settings(Setting.values(entry.settings())).containsKey(setting);
  }

  private static boolean isRunByHa(ObservedGuest guest) {
    return guest.ha() != null && guest.ha().keepsRunning();
  }

  private void obstacle(Subject subject, String why) {
    obstacles.add(new Obstacle(subject, why));
  }

  /**
   * Judges a volume that the guest's config doesn't name. Without a list of volumes, its own count
   * as gone, since Proxmox would have kept them as unused disks.
   */
  private boolean isGone(String volume, ObservedGuest guest) {
    Storage storage = inventory.storages().get(volume.split(":", 2)[0]);
    if (storage != null && storage.volume(volume, guest.node()) != null) {
      return false;
    }
    int owner = new VolumeName(volume, "").diskOwner();
    if (owner == 0) {
      return storage != null && storage.listedOn(guest.node()) != null;
    }
    return owner == guest.vmid() || (storage != null && storage.lists(owner, guest.node()));
  }

  private String restore(GuestRunChanges done) {
    int vmid = done.vmid();
    Storage.Volume newest =
        UsableBackups.newest(
            KnownBackups.of(vmid, inventory)
                .filter(volume -> BackupName.mayHold(done.type(), volume.id())));
    if (newest == null) {
      return "no backup of it was found";
    }
    Plan restore =
        new RestorePlanner(vmid, RestoreOptions.LATEST.from(newest.id()))
            .plan(declared, inventory, options, reader);
    String command = RestoreAdvice.command(vmid, newest.id());
    if (restore.obstacles().isEmpty()) {
      return command;
    }
    return command + " would be refused: " + restore.obstacles().getFirst().message();
  }

  /**
   * Destroys a guest that the run created. If the VMID now belongs to a different guest, that guest
   * is left alone.
   */
  private void destroy(ObservedGuest now, GuestRunChanges done) {
    boolean other =
        now.type() != done.type() || (!done.name().isEmpty() && !done.name().equals(now.name()));
    if (other) {
      remains.add(
          new UndoRemainder(
              now.subject(),
              "it is not removed: the run created "
                  + done.subject()
                  + " "
                  + done.name()
                  + ", but this may be a different guest",
              "pivm guest remove " + now.vmid()));
      return;
    }
    int owner = DiskKeeper.ownerVmid(now);
    if (owner != 0 && (now.config() == null || !DataDisks.all(now).isEmpty())) {
      remains.add(
          new UndoRemainder(
              now.subject(),
              "it is not removed: it holds the data disks of guest " + owner,
              "pivm resume"));
      return;
    }
    Plan plan = new GuestActionPlanner.Destroy().plan(now, inventory);
    boolean hasEntry = declared.guest(now.vmid()) != null;
    if (hasEntry && done.broughtBack()) {
      plan =
          Planner.revised(
              plan, plan.changes(), plan.steps().stream().map(UndoPlanner::lostAgain).toList());
    } else if (hasEntry) {
      edits.add(new EntryEdit(now.vmid(), List.of(), null));
    }
    plans.add(plan);
  }

  /** The entry stays, but the next apply must not make an empty guest from it. */
  private static Step lostAgain(Step step) {
    return step.operation() instanceof Operation.Destroy destroy
        ? step.with(new Operation.Destroy(destroy.type(), destroy.vmid(), destroy.keepJobs(), true))
        : step;
  }

  private void change(ObservedGuest now, GuestRunChanges done) {
    GuestConfig config = now.config();
    if (config == null || now.type() != done.type()) {
      obstacle(
          now.asSubject(),
          config == null
              ? "its configuration could not be read"
              : "the run changed "
                  + done.subject()
                  + ", but its VMID now belongs to a different guest");
      return;
    }
    DesiredGuest entry = declared.guest(now.vmid());
    FormerGuest was =
        FormerGuest.of(
            now,
            config,
            done,
            entry != null,
            null,
            volume -> isGone(volume, now),
            () -> restore(done));
    GuestRunChanges followed = manual && entry != null ? AdoptedFields.of(done, entry) : done;
    // Otherwise, the next apply would replace a later manual change by the undone value.
    FormerGuest inEntry =
        entry == null || (was.remains().isEmpty() && followed.equals(done))
            ? was
            : FormerGuest.of(
                now,
                config,
                followed,
                true,
                entry,
                volume -> isGone(volume, now),
                () -> restore(done));
    ObservedGuest keeper = DiskKeeper.of(now.vmid(), inventory);
    remains.addAll(
        keeper == null || keeper.config() == null || DataDisks.all(keeper).isEmpty()
            ? was.remainsBeside(followed.equals(done) ? inEntry : was)
            : List.of(
                new UndoRemainder(
                    now.subject(),
                    "its data disks are parked in " + keeper.subject(),
                    "pivm resume")));
    if (was.guest().running() && !now.running() && (isRunByHa(now) || isRunByHa(was.guest()))) {
      offUnderHa.add(was.guest());
    }
    furtherHa.put(now.vmid(), FormerGuest.furtherHa(done));
    var former = FullEntry.of(was.guest(), inventory);
    if (entry != null && entry.power() != DesiredGuest.Power.ABSENT) {
      var left =
          FormerGuest.of(
                  inEntry.guest(),
                  inEntry.config(),
                  followed.reversed(),
                  true,
                  null,
                  _ -> false,
                  () -> "")
              .guest();
      edits.addAll(
          FormerEntry.edits(
              entry,
              FullEntry.of(left, inventory),
              FullEntry.of(inEntry.guest(), inventory),
              was.attached()));
    }
    FullEntry present = FullEntry.of(now.withConfig(beforeRemovals(config, done)), inventory);
    // An interrupted undo has set the former values, but not restarted the guest.
    boolean waits =
        done.restarted()
            && done.fields().values().stream()
                .anyMatch(one -> waiting(now).contains(FieldSelection.key(one.path())));
    if (waits
        || !present.equals(former)
        || !was.attached().isEmpty()
        || images.containsKey(now.vmid())) {
      DesiredGuest back = read(now, planned(now, was, done, present, former));
      if (back != null) {
        wanted.add(back);
        addedParts.put(now.vmid(), was.partsAddedIn(config));
      }
    }
  }

  /**
   * Keeps the run's keys whose removal an interrupted undo has left pending, so that it is
   * finished.
   */
  private static GuestConfig beforeRemovals(GuestConfig config, GuestRunChanges done) {
    var pending = new TreeMap<>(config.pending());
    done.fields().values().stream()
        .filter(
            field -> done.restarted() && field.from() == null && config.next(field.path()) == null)
        .forEach(field -> pending.remove(field.path()));
    return new GuestConfig(config.type(), config.values(), pending, config.digest());
  }

  /**
   * Returns the manifest entry that is used to plan the undo. This entry declares the settings to
   * be removed as unset, and lists the disks to reattach.
   */
  private String planned(
      ObservedGuest now,
      FormerGuest was,
      GuestRunChanges done,
      FullEntry present,
      FullEntry former) {
    int vmid = now.vmid();
    String text = former.text();
    for (List<String> path : present.fields().keySet()) {
      if (!former.fields().containsKey(path)) {
        text = ManifestEditor.set(text, vmid, path, Json.Null.NULL);
      }
    }
    for (var disk : was.attached().entrySet()) {
      if (disk.getKey().equals(DeclaredField.key(now.type(), STORAGE))) {
        text = ManifestEditor.unset(text, vmid, STORAGE);
      }
      text =
          ManifestEditor.set(
              text, vmid, List.of("options", disk.getKey()), Json.of(disk.getValue()));
    }
    if (!was.guest().node().equals(now.node())) {
      text = ManifestEditor.set(text, vmid, List.of("node_policy"), Json.of("pin"));
      // Unused volumes go along, and may get another storage and name.
      for (List<String> path : former.fields().keySet()) {
        if (GuestDisk.isUnused(path.getLast())
            && Objects.equals(former.fields().get(path), present.fields().get(path))) {
          text = ManifestEditor.unset(text, vmid, path);
        }
      }
    }
    DesiredGuest entry = declared.guest(vmid);
    DesiredGuest.Restart restart =
        done.restarted()
            ? DesiredGuest.Restart.ALLOWED
            : entry == null || hasOtherPending(now, done)
                ? DesiredGuest.Restart.NEVER
                : entry.restart();
    return ManifestEditor.set(text, vmid, List.of("restart"), Json.of(restart.word()));
  }

  /** The undo's entry declares these values too, but they are no reason for a restart. */
  private boolean hasOtherPending(ObservedGuest now, GuestRunChanges done) {
    List<String> own = done.fields().keySet().stream().map(FieldSelection::key).toList();
    return !own.containsAll(waiting(now));
  }

  private List<String> waiting(ObservedGuest now) {
    return PendingChange.keys(now, inventory);
  }

  private @Nullable DesiredGuest read(ObservedGuest now, String text) {
    ReadManifest<DesiredState> read = manifest(now, text);
    List<Finding> faults =
        ManifestReader.faults(read, manifest(now, FullEntry.of(now, inventory).text()));
    faults.stream().map(Finding::message).distinct().forEach(why -> obstacle(now.asSubject(), why));
    return faults.isEmpty() ? read.value().guest(now.vmid()) : null;
  }

  private ReadManifest<DesiredState> manifest(ObservedGuest guest, String text) {
    var source = new ManifestReader.Source("guest " + guest.vmid(), text);
    return ManifestReader.read(List.of(source), keys);
  }
}
