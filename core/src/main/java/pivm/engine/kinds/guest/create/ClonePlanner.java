package pivm.engine.kinds.guest.create;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.StorageLanes;
import pivm.engine.kinds.guest.compare.Balloon;
import pivm.engine.kinds.guest.compare.BootOrder;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.DiskFormats;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.RawLineComparison;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.GuestMemory;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.prediction.CloneConfigForecast;
import pivm.engine.rails.prediction.PredictedGuest;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Subnet;

/**
 * Plans a guest that is cloned from another one.
 *
 * @param source the source's state at the time of cloning; null if it doesn't exist
 */
record ClonePlanner(
    DesiredGuest guest, Origin.Clone origin, Inventory inventory, @Nullable ObservedGuest source) {

  List<Obstacle> problems() {
    String problem = problem();
    return problem == null ? List.of() : List.of(new Obstacle(guest.asSubject(), problem));
  }

  private @Nullable String problem() {
    if (source == null) {
      return "its template "
          + origin.source()
          + " does not exist; create it first, or use another VMID as template";
    }
    if (source.type() != guest.type()) {
      return "its template "
          + source.subject()
          + " is a different type of guest and can't be cloned to a "
          + guest.type().manifestName();
    }
    if (origin.linked() && !source.template()) {
      return "a linked clone needs a template, and "
          + source.subject()
          + " is not a template; convert it ('state': 'template'), or leave out \"clone\": \"linked\"";
    }
    String unlinkable = origin.linked() ? linkedCloneProblem(source) : null;
    if (unlinkable != null) {
      return "its template "
          + source.subject()
          + " has "
          + unlinkable
          + " on file-based storage, where Proxmox can't create linked clones of containers;"
          + " leave out \"clone\": \"linked\"";
    }
    GuestConfig config = source.config();
    return config == null ? null : uncopyable(source, config);
  }

  /**
   * Returns the snapshot that a running container is cloned from; null for any other source. A rail
   * checks that it was taken.
   */
  private @Nullable String snapshot() {
    return source != null && source.type() == GuestType.LXC && source.running()
        ? OwnSnapshot.forClone(guest.vmid())
        : null;
  }

  /** From {@code clone_vm} in src/PVE/API2 of qemu-server and pve-container. */
  private @Nullable String uncopyable(ObservedGuest template, GuestConfig config) {
    if (template.running() && config.value("tpmstate0") != null) {
      return "its template "
          + template.subject()
          + " is running, and Proxmox can't clone the TPM state of a running VM; stop it, or"
          + " convert it to a template";
    }

    for (var entry : config.values().entrySet()) {
      if (DiskSetting.isDisk(guest.type(), entry.getKey())
          && entry.getValue().matches("(?:/|(?:.*,)?(?:volume|file)=/).*")) {
        return "its template "
            + template.subject()
            + " has a path of its node as "
            + entry.getKey()
            + ", which Proxmox can't clone; remove it from the template, and declare it for each"
            + " clone";
      }
    }
    return null;
  }

  /** Container volumes that are stored as raw files don't support linked clones. */
  private @Nullable String linkedCloneProblem(ObservedGuest source) {
    GuestConfig config = source.config();
    if (guest.type() != GuestType.LXC || config == null) {
      return null;
    }
    for (var entry : config.values().entrySet()) {
      String id =
          DiskSetting.isDisk(guest.type(), entry.getKey()) && !entry.getKey().startsWith("unused")
              ? storageOf(entry.getKey(), entry.getValue())
              : null;
      Storage storage = inventory.storage(id);
      if (storage != null && DiskFormats.FILE_STORAGES.contains(storage.type())) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** Returns null if the source's node is offline. */
  @Nullable String sourceNode() {
    return source != null && inventory.online(source.node()) ? source.node() : null;
  }

  long sourceMemory() {
    Long memory = source == null ? null : GuestMemory.next(source);
    return memory == null ? 0 : memory;
  }

  /**
   * True if Proxmox itself can put the clone on another node, which it only does from and to shared
   * storage.
   */
  boolean reachesOtherNodes() {
    if (source == null || source.config() == null) {
      return false;
    }
    for (var entry : source.config().values().entrySet()) {
      if (DiskSetting.isDisk(guest.type(), entry.getKey())) {
        String id = storageOf(entry.getKey(), entry.getValue());
        Storage storage = inventory.storage(id);
        if (id != null && (storage == null || !storage.shared())) {
          return false;
        }
      }
    }
    String target = fullCopyStorage();
    Storage storage = inventory.storage(target);
    return storage == null || storage.shared();
  }

  /** Returns the way to a node that Proxmox can't clone to; null after adding why there is none. */
  private @Nullable CloneRoute route(ObservedGuest from, String node, List<Obstacle> obstacles) {
    String storage = fullCopyStorage();
    CloneRoute route = CloneRoute.of(guest.vmid(), from, node, storage, format(storage), inventory);
    String problem;
    if (origin.linked()) {
      problem =
          "a linked clone stays with its template's local volumes; leave out \"clone\": \"linked\"";
    } else if (route == null) {
      problem =
          "no local storage there has room for a %s copy that Proxmox can send to %s (ZFS only exchanges volumes with ZFS); choose another storage or format, or make a template on %s"
              .formatted(Objects.requireNonNullElse(format(storage), "raw"), storage, node);
    } else {
      List<String> problems = route.problems(from, inventory);
      if (problems.isEmpty()) {
        return route;
      }
      problem =
          "its copy couldn't migrate: "
              + String.join("; ", problems)
              + "; declare another storage for the clone, or change the template";
    }
    obstacles.add(
        new Obstacle(
            guest.asSubject(),
            "%s can't be cloned to %s: its template is on %s, and %s"
                .formatted(guest.subject(), node, from.node(), problem)));
    return null;
  }

  private @Nullable String storageOf(String name, String text) {
    DiskSetting disk = DiskSetting.read(guest.type(), name, text);
    return disk == null ? null : disk.storage();
  }

  private String rootKey() {
    return guest.type() == GuestType.LXC ? "rootfs" : "scsi0";
  }

  /** The target storage of a full clone; null to keep the source's storages. */
  private @Nullable String fullCopyStorage() {
    return !origin.linked() && guest.settings().get(rootKey()) instanceof Setting.Value(String text)
        ? storageOf(rootKey(), text)
        : null;
  }

  void steps(StepChain chain, String node, List<FieldChange> fields, List<Obstacle> obstacles) {
    String sourceNode = chain.node();
    String storage = fullCopyStorage();
    CloneRoute route =
        source == null || node.equals(sourceNode) || reachesOtherNodes()
            ? null
            : route(source, node, obstacles);
    String notes =
        guest.isTemplateWithSetup() ? Setting.values(guest.settings()).get(DueWork.KEY) : null;
    if (route != null) {
      notes = DueWork.MOVE.addedTo(notes == null ? inherited(storage).value(DueWork.KEY) : notes);
    } else if (notes == null && snapshot() != null) {
      // Otherwise it would get the description of the snapshot.
      notes = inherited(storage).value(DueWork.KEY);
    }
    chain.add(
        "clone",
        new Operation.Clone(
            guest.type(),
            guest.vmid(),
            origin.source(),
            !origin.linked(),
            guest.hostname() == null ? "" : guest.hostname(),
            node.equals(sourceNode) || route != null ? null : node,
            route == null ? storage : route.storage(),
            route == null ? format(storage) : route.format(),
            guest.pool() == null || guest.pool().isEmpty() ? null : guest.pool(),
            snapshot(),
            notes),
        ChangeEffect.NONE,
        0,
        route == null ? lanes(node, storage) : lanes(sourceNode, route.storage()));
    if (route != null) {
      chain.add(
          "migrate",
          route.move(),
          ChangeEffect.NONE,
          0,
          new StorageLanes(inventory, node).of(storage));
    }
    chain.moveTo(node);
    String description =
        (origin.linked() ? "linked clone of " : "clone of ")
            + origin.source()
            + (snapshot() == null ? "" : " at its snapshot " + snapshot());
    fields.add(new FieldChange("template", null, description));
    String passing = route != null ? notes : notes == null && snapshot() != null ? "" : null;
    applyDeclaration(chain, storage, passing, fields, obstacles);
  }

  /** The file format of a full clone; null for Proxmox's default. */
  private @Nullable String format(@Nullable String storage) {
    if (origin.linked()) {
      return null;
    }
    if (guest.settings().get(rootKey()) instanceof Setting.Value(String text)) {
      String declared = DiskSetting.parse(guest.type(), rootKey(), text).options().get("format");
      if (declared != null) {
        return declared;
      }
    }
    var formats = new DiskFormats(inventory);
    if (storage != null) {
      return formats.forCopy(guest.type(), storage);
    }
    return allOnFileStorage(formats) ? "qcow2" : null;
  }

  /** True if all disks of the source are on file-based storage. */
  private boolean allOnFileStorage(DiskFormats formats) {
    GuestConfig config = source == null ? null : source.config();
    List<String> storages =
        config == null
            ? List.of()
            : config.values().entrySet().stream()
                .filter(entry -> DiskSetting.isDisk(guest.type(), entry.getKey()))
                .map(entry -> storageOf(entry.getKey(), entry.getValue()))
                .filter(Objects::nonNull)
                .toList();
    return !storages.isEmpty()
        && storages.stream().allMatch(id -> formats.forCopy(guest.type(), id) != null);
  }

  private Set<String> lanes(String node, @Nullable String storage) {
    Set<String> lanes = new HashSet<>(new StorageLanes(inventory, node).of(storage));
    lanes.add("clone:" + origin.source());
    return lanes;
  }

  /**
   * Replaces the settings inherited from the source with the declared values.
   *
   * @param notes the description that the clone had on its way, or empty for that of a snapshot;
   *     null if it has no such description
   */
  private void applyDeclaration(
      StepChain chain,
      @Nullable String storage,
      @Nullable String notes,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    GuestConfig inherited = inherited(storage);
    var set = new TreeMap<String, Setting>();
    var delete = new TreeSet<String>();
    List<KeyDifference> rest = new ArrayList<>();
    var fullyDeclared = Base.complete(guest.vmid());
    for (KeyDifference difference :
        new GuestDiff(
                guest.filtering(inherited.values()), inherited, inventory, fullyDeclared, false)
            .differences()) {
      switch (difference) {
        case KeyDifference.Set change -> {
          if (ofUnnamedVolume(change, inherited)) {
            rest.add(optionsOf(change));
          } else if (!change.key().equals(GuestDiff.nameKey(guest.type()))) {
            set.put(change.key(), change.setting());
          }
        }
        case KeyDifference.Delete change -> delete.add(change.key());
        case KeyDifference.Impossible(String _, String message) ->
            obstacles.add(new Obstacle(guest.asSubject(), message));
        // The clone inherits its undeclared settings from the template. Since nobody added them
        // later, they are not reported.
        case KeyDifference.Reported _ -> {
          continue;
        }
        case KeyDifference.Grow _,
            KeyDifference.Keep _,
            KeyDifference.Options _,
            KeyDifference.Move _,
            KeyDifference.Purge _,
            KeyDifference.Waiting _,
            KeyDifference.NeedsStop _ ->
            rest.add(difference);
      }
      fields.addAll(difference.fields());
    }
    if (guest.settings().get("smbios1") instanceof Setting.Unset) {
      // Proxmox generates a new UUID for every cloned VM.
      delete.add("smbios1");
    }
    addSecrets(set, fields);
    if (notes != null) {
      if (guest.settings().getOrDefault(DueWork.KEY, DueWork.finished(guest, notes))
          instanceof Setting.Value own) {
        set.put(DueWork.KEY, own);
      } else {
        delete.add(DueWork.KEY);
      }
    }
    Balloon.removeFirst(guest, inherited, set, delete, chain);
    CloudInitDrive.removeFirst(guest, inherited, set, delete, chain);
    if (!set.isEmpty() || !delete.isEmpty()) {
      new BootOrder(guest, inherited)
          .configure(
              set,
              delete,
              ChangeEffect.NONE,
              0,
              new StorageLanes(inventory, chain.node()).allocated(guest.type(), set),
              chain);
    }
    disks(chain, rest);
    if (rest.stream().anyMatch(one -> one.key().equals(GuestConfig.RAW))) {
      RawLineComparison.write(guest, null, chain);
    }
  }

  /**
   * Proxmox chooses new names for the clone's volumes; the source's volumes must never be attached
   * to the clone.
   */
  private boolean ofUnnamedVolume(KeyDifference.Set change, GuestConfig inherited) {
    String present = inherited.value(change.key());
    return present != null
        && change.setting() instanceof Setting.Value(String text)
        && DiskSetting.isDisk(guest.type(), change.key())
        && DiskSetting.parse(guest.type(), change.key(), present)
            instanceof DiskSetting.Attach(String volume, Long _, var _)
        && DiskSetting.parse(guest.type(), change.key(), text)
            instanceof DiskSetting.Attach(String sent, Long _, var _)
        && sent.equals(volume);
  }

  private KeyDifference optionsOf(KeyDifference.Set change) {
    String declared =
        guest.settings().get(change.key()) instanceof Setting.Value(String text) ? text : "";
    return KeyDifference.Options.of(
        change, DiskSetting.parse(guest.type(), change.key(), declared));
  }

  private GuestConfig inherited(@Nullable String storage) {
    return new CloneConfigForecast(guest.type(), storage).of(source);
  }

  /**
   * Predicts the finished clone, so that the same plan can use it as the source of further clones.
   */
  ObservedGuest predictClone(String node) {
    return PredictedGuest.created(
        guest, node, inherited(fullCopyStorage()).values(), guest.settings());
  }

  /** Secrets can't be compared, so they are always sent to a new guest. */
  private void addSecrets(Map<String, Setting> set, List<FieldChange> fields) {
    SecretVariables.missing(guest, null)
        .forEach((key, secret) -> CreationFields.add(fields, key, secret));
    guest
        .settings()
        .forEach((name, setting) -> {
          if (setting instanceof Setting.Secret && set.put(name, setting) == null) {
            CreationFields.add(fields, name, setting);
          }
        });
  }

  private void disks(StepChain chain, List<KeyDifference> differences) {
    for (KeyDifference difference : differences) {
      if (difference
          instanceof
          KeyDifference.Move(String key, String storage, String format, ChangeEffect _, var _)) {
        chain.add(
            "move-" + key,
            new Operation.MoveDisk(guest.type(), guest.vmid(), key, storage, format),
            ChangeEffect.NONE,
            0,
            new StorageLanes(inventory, chain.node()).of(storage));
      }
      if (difference instanceof KeyDifference.Grow(String key, long bytes, ChangeEffect _, var _)) {
        chain.add(
            "grow-" + key,
            new Operation.Resize(guest.type(), guest.vmid(), key, bytes),
            ChangeEffect.NONE);
      }
    }
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Options(String key, var options, var without, _, _)) {
        chain.add(
            "options-" + key,
            new Operation.SetDiskOptions(guest.type(), guest.vmid(), key, options, without),
            ChangeEffect.NONE);
      }
    }
  }

  List<MarkedNote> notes(ObservedGuest clone) {
    List<MarkedNote> notes = new ArrayList<>(addressNotes(clone));
    if (source != null && !source.node().equals(clone.node()) && !reachesOtherNodes()) {
      notes.add(
          MarkedNote.of(
              "it is cloned on " + source.node() + ", and then migrated",
              MarkedNote.Mark.PROMINENT));
    }
    if (guest.type() == GuestType.LXC
        && !guest.creation().keySet().stream().allMatch(SecretVariables::isKey)) {
      notes.add(
          MarkedNote.of(
              "it keeps its source's logins, so ssh_keys and password have no effect",
              MarkedNote.Mark.PROMINENT));
    }
    GuestDisk system = source == null ? null : GuestDisk.system(source);
    if (guest.shortDisk() && source != null && system != null && source.value(rootKey()) == null) {
      notes.add(
          MarkedNote.of(
              "its %s (storage) is a further, empty disk; to size the template's disk, declare %s"
                  .formatted(rootKey(), system.key()),
              MarkedNote.Mark.PROMINENT));
    }
    return notes;
  }

  /** Warns about each static address that the clone inherits from its source. */
  private List<MarkedNote> addressNotes(ObservedGuest clone) {
    if (source == null || guest.power() == DesiredGuest.Power.TEMPLATE) {
      return List.of();
    }
    List<String> inherited =
        NetworkCard.of(source.config()).stream()
            .flatMap(card -> card.networks().stream())
            .map(Subnet::address)
            .toList();
    List<MarkedNote> notes = new ArrayList<>();
    for (NetworkCard card : NetworkCard.of(clone.config())) {
      String field =
          guest.type() == GuestType.LXC
              ? card.key()
              : card.key().replace("net", "cloud_init.ipconfig");
      for (Subnet network : card.networks()) {
        if (inherited.contains(network.address())) {
          notes.add(
              MarkedNote.of(
                  "warning: it starts with the static address "
                      + network.address()
                      + " of its source "
                      + source.subject()
                      + "; for another one, set "
                      + field,
                  MarkedNote.Mark.PROMINENT));
        }
      }
    }
    return List.copyOf(notes);
  }

  /**
   * Returns the declared settings, and the source's devices that the clone's node must have too.
   */
  Map<String, Setting> withInheritedDevices() {
    var settings = new TreeMap<>(guest.settings());
    inherited(fullCopyStorage())
        .values()
        .forEach((key, value) -> {
          if (key.matches("(?:net|usb|hostpci|virtiofs)\\d+")) {
            settings.putIfAbsent(key, Setting.of(value));
          }
        });
    return settings;
  }
}
