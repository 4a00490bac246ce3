package pivm.engine.kinds.guest.adopt;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.PartialValue;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.model.manifest.read.FileDigests;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Updates the manifest entry of a declared guest to match the guest. Only differing fields are
 * written; the rest of the manifest keeps its formatting.
 */
public final class EntryUpdate {

  /**
   * A value may also come from a default in the manifest, in which case removing it from the entry
   * is not enough. The update therefore runs in rounds: each round checks the result and writes the
   * fields that still differ.
   */
  private static final int ROUNDS = 3;

  private static final String CLOUD_INIT = "cloud_init";
  private static final List<String> ENABLE = List.of(CLOUD_INIT, "enable");

  /** Is among the changes if the guest's new notes seem to hold a password. */
  public static final String NOTES_IGNORED = "description is now ignored";

  private final ImportedFields.OfObject adopted;
  private final ObservedGuest guest;
  private final Inventory inventory;
  private final KnownKeys keys;
  private final ManifestContext.NamedFiles files;
  private final Json.Obj present;
  private final @Nullable Origin meant;

  /**
   * @param changed the updated fields: {@code memory 4096 → 6144}
   * @param left fields that still differ because a manifest can't express them
   */
  public record Result(String text, List<String> changed, List<String> left) {
    public Result with(String field) {
      return new Result(text, Stream.concat(changed.stream(), Stream.of(field)).toList(), left);
    }
  }

  /**
   * Variant for an entry that may name files, and only takes some fields.
   *
   * @param meant what the entry's template means if it is a name; null if that isn't known
   */
  public EntryUpdate(
      ObservedGuest guest,
      Inventory inventory,
      KnownKeys keys,
      ManifestContext.NamedFiles files,
      ImportedFields.OfObject adopted,
      @Nullable Origin meant) {
    this.meant = meant;
    this.adopted = adopted;
    this.files = files;
    this.guest = guest;
    this.inventory = afterRestart(guest, inventory);
    this.keys = keys;
    this.present =
        GuestImport.forManifest(guest, inventory.cluster(), GuestImport.Form.COMPLETE, true).json();
  }

  /**
   * If a value is pending in Proxmox, the entry declares that value, so the comparison treats
   * pending values as already applied.
   */
  private static Inventory afterRestart(ObservedGuest guest, Inventory inventory) {
    GuestConfig config = guest.config();
    if (config == null || config.pending().isEmpty()) {
      return inventory;
    }
    var guests = new TreeMap<>(inventory.guests());
    guests.put(guest.vmid(), guest.withConfig(config.afterStop()));
    return inventory.withGuests(guests);
  }

  /**
   * Returns the updated manifest.
   *
   * @throws IllegalArgumentException if the text doesn't declare the guest
   */
  public Result in(String manifest) {
    String text = manifest;
    SequencedSet<String> changed = new LinkedHashSet<>();
    if (entry(text).power() == DesiredGuest.Power.ABSENT && adopted.wanted().isAll()) {
      text = revived(text);
      changed.add("state absent → " + present.text("state", "present"));
    }
    if (entry(text).type() != guest.type()) {
      // The entry describes another guest, so none of its fields is overwritten.
      return new Result(text, List.of(), List.of("type"));
    }
    for (int round = 0; round < ROUNDS; round++) {
      // Between two edits of a round, the entry may be invalid.
      DesiredGuest entry = entry(text);
      for (FieldChange field : differing(entry)) {
        if (Notes.seemToHoldPassword(field.path(), guest.value(Notes.KEY))) {
          text = ignoringNotes(text, entry);
          changed.add(NOTES_IGNORED);
          continue;
        }
        String edited = write(text, entry, field, round > 0);
        if (!edited.equals(text)) {
          changed.add(field.path() + " " + shown(field.to()) + " → " + shown(field.from()));
          text = edited;
        }
      }
    }
    List<String> left =
        differing(entry(text)).stream()
            .map(FieldChange::path)
            .filter(path -> adopted.kept().parts(path).isEmpty())
            .distinct()
            .toList();
    return new Result(text, List.copyOf(changed), left);
  }

  private String ignoringNotes(String text, DesiredGuest entry) {
    var ignored = new TreeSet<>(entry.ignored());
    ignored.add(Notes.KEY);
    return ManifestEditor.set(text, guest.vmid(), List.of("ignore"), Json.texts(ignored));
  }

  private static String shown(@Nullable String value) {
    return value == null ? "none" : value;
  }

  /**
   * Declares a guest that its entry marks as absent. Such an entry may describe another guest with
   * the same VMID, or lack required fields; then it is replaced.
   */
  private String revived(String text) {
    List<String> state = List.of("state");
    String edited =
        present.has("state")
            ? ManifestEditor.set(text, guest.vmid(), state, present.get("state"))
            : ManifestEditor.unset(text, guest.vmid(), state);
    DesiredGuest entry = read(edited).value().guest(guest.vmid());
    return entry != null
            && entry.type() == guest.type()
            && entry.power() != DesiredGuest.Power.ABSENT
            && !entry.settings().isEmpty()
        ? edited
        : ManifestEditor.add(ManifestEditor.remove(text, guest.vmid()), present);
  }

  private ReadManifest<DesiredState> read(String text) {
    return FileDigests.add(
        ManifestReader.read(List.of(new ManifestReader.Source("manifest", text)), keys), files);
  }

  private DesiredGuest entry(String text) {
    ReadManifest<DesiredState> read = read(text);
    DesiredGuest entry = read.value().guest(guest.vmid());
    if (entry == null) {
      throw new IllegalArgumentException(
          guest.subject() + " has no valid entry: " + read.findings());
    }
    return entry.named() == null || meant == null ? entry : entry.from(meant);
  }

  private List<FieldChange> differing(DesiredGuest entry) {
    var fields = new ArrayList<FieldChange>();
    Plan plan =
        new Planner(List.of(new GuestPlanner()))
            .plan(new DesiredState(List.of(entry)), inventory, PlanOptions.defaults());
    plan.changes().forEach(change -> fields.addAll(change.fields()));
    if (!plan.obstacles().isEmpty()) {
      fields.addAll(despiteObstacles(entry));
    }
    // No registry is asked, so the image is pinned in case its tag has moved.
    ImageReference runs = ImageMark.imageOf(guest.config());
    if (entry.origin() instanceof Origin.Image(ImageReference named, _)
        && runs != null
        && !named.equals(named.pinned() ? runs : runs.at(""))) {
      fields.add(new FieldChange(Origin.Image.FIELD, runs.brief(), named.brief()));
    }
    fields.addAll(placement(entry));
    fields.removeIf(field -> !adopted.takes(GuestValues.field(field.path())));
    return fields;
  }

  /** Returns the differences that no plan has, since an apply would leave them alone. */
  private List<FieldChange> placement(DesiredGuest entry) {
    List<FieldChange> fields = new ArrayList<>();
    if (!adopted.wanted().isAll() && entry.node() != null && !guest.node().equals(entry.node())) {
      fields.add(new FieldChange("node", guest.node(), entry.node()));
    }
    if (entry.others() != DesiredGuest.Others.IGNORE) {
      String raw = adopted.completes() ? RawLines.undeclared(entry, guest) : null;
      if (raw != null) {
        fields.add(new FieldChange(GuestConfig.RAW, raw, null));
      }
      if (entry.pool() == null && guest.pool() != null) {
        fields.add(new FieldChange("pool", guest.pool(), null));
      }
      if (entry.ha() == null && guest.ha() != null) {
        fields.add(new FieldChange("ha.state", guest.ha().state(), null));
      }
    }
    fields.removeIf(field -> entry.ignored().contains(FieldSelection.key(field.path())));
    return fields;
  }

  /** Compares without a plan, which has no fields if it can't make the guest match its entry. */
  private List<FieldChange> despiteObstacles(DesiredGuest entry) {
    GuestConfig config = guest.config();
    List<FieldChange> fields = new ArrayList<>();
    if (config == null) {
      return fields;
    }
    String pool = entry.pool();
    if (pool != null && !pool.equals(Objects.requireNonNullElse(guest.pool(), ""))) {
      fields.add(new FieldChange("pool", guest.pool(), pool));
    }
    if (guest.template()
        && Set.of(DesiredGuest.Power.RUNNING, DesiredGuest.Power.STOPPED).contains(entry.power())) {
      String declared = entry.power().word();
      fields.add(new FieldChange(GuestValues.POWER, "template", declared));
    }
    var diff =
        new GuestDiff(
            entry.compared(),
            config.afterStop(),
            inventory,
            PlanOptions.defaults().before(),
            false);
    for (KeyDifference difference : diff.differences()) {
      fields.addAll(difference.fields());
      String key = difference.key();
      if (difference instanceof KeyDifference.Impossible
          && entry.settings().get(key) instanceof Setting.Value(String declared)) {
        fields.add(new FieldChange(key, config.next(key), declared));
      } else if (key.equals(CLOUD_INIT)) {
        // There is no room for the drive that the entry asks for.
        fields.add(new FieldChange(key, null, "enabled"));
      }
    }
    return fields;
  }

  private String write(String text, DesiredGuest entry, FieldChange field, boolean again) {
    // The entry's own template is what its guest was made from.
    String key = field.path().equals("template") ? "state" : field.path().split("\\.", 2)[0];
    if (present.list("ignore").contains(Json.of(key))
        || (key.equals(ImageMark.ENV) && SecretVariables.areIn(entry.settings()))) {
      // It holds a password.
      return text;
    }
    if (key.equals(CLOUD_INIT)
        || (field.from() == null
            && isCloudInitDrive(key, field.to())
            && !(entry.settings().get(key) instanceof Setting.Value))) {
      // The entry doesn't name this drive, but only asks for one.
      return ManifestEditor.set(text, guest.vmid(), ENABLE, Json.of(false));
    }
    List<String> path = path(key, field.path());
    Json value = withKeptParts(entry, key, value(path));
    if (path.getFirst().equals(CLOUD_INIT) && !key.equals("sshkeys") && !hasCloudInitDrive()) {
      // A field of cloud_init would ask for a drive.
      path = List.of("options", key);
    }
    String rest = withoutOtherForms(text, key, path);
    if (!entry.files().only(key::equals).all().isEmpty()) {
      // No file is copied into the folder, so the entry names the guest's snippet instead.
      String named = value == null ? null : value.asText();
      for (List<String> file : entry.files().contradicting(key, named)) {
        rest = ManifestEditor.set(rest, guest.vmid(), file, Json.Null.NULL);
      }
      String others = entry.files().rest(key, named);
      value = others == null ? null : Json.of(others);
    }
    if (isCloudInitDrive(key, field.to()) && !hasCloudInitDrive()) {
      // Without its name, the entry would ask for another drive.
      rest = ManifestEditor.set(rest, guest.vmid(), ENABLE, Json.of(false));
    }
    if (value != null
        && isCloudInitDrive(key, value.asText())
        && entry.surplusDrive() != DesiredGuest.SurplusDrive.KEEP) {
      rest = ManifestEditor.set(rest, guest.vmid(), ENABLE, Json.of(true));
    }
    return value != null || again
        ? set(rest, path, value == null ? Json.Null.NULL : value)
        : ManifestEditor.unset(rest, guest.vmid(), path);
  }

  /** An exception to a range, a profile or the defaults goes once it equals the shared value. */
  private String set(String text, List<String> path, Json value) {
    String own = ManifestEditor.set(text, guest.vmid(), path, value);
    String shared = ManifestEditor.unset(text, guest.vmid(), path);
    if (shared.equals(text) || FieldSource.of(shared, guest.vmid(), path.subList(0, 1)) == null) {
      return own;
    }
    DesiredGuest with = read(own).value().guest(guest.vmid());
    ReadManifest<DesiredState> shorter = read(shared);
    DesiredGuest without = shorter.hasErrors() ? null : shorter.value().guest(guest.vmid());
    return with != null && without != null && with.declaresAs(without) ? shared : own;
  }

  /** Proxmox may have changed one part of a value, and an unapplied edit another. */
  private @Nullable Json withKeptParts(DesiredGuest entry, String key, @Nullable Json value) {
    Set<String> parts = adopted.kept().parts(key);
    GuestKey known = GuestKeys.of(guest.type()).find(key);
    if (parts.isEmpty() || known == null || (value == null && known.numbered())) {
      return value;
    }
    String mixed =
        new PartialValue(known, key, parts)
            .inEntry(
                entry.settings().get(key) instanceof Setting.Value(String declared) ? declared : "",
                value == null ? "" : Objects.requireNonNullElse(value.asText(), ""));
    return mixed.isEmpty() ? null : Json.of(mixed);
  }

  private static boolean isCloudInitDrive(String key, @Nullable String value) {
    return value != null && !CloudInitDrive.keys(Map.of(key, value)).isEmpty();
  }

  private boolean hasCloudInitDrive() {
    return present.get(CLOUD_INIT).asObject().flag("enable");
  }

  /** A key can be declared in several fields, such as {@code storage} and {@code options.scsi0}. */
  private String withoutOtherForms(String text, String key, List<String> path) {
    String rest = text;
    for (List<String> other : DeclaredField.paths(guest.type(), key)) {
      if (!other.equals(path) && !key.equals("ha")) {
        rest = ManifestEditor.unset(rest, guest.vmid(), other);
      }
    }
    return rest;
  }

  /** Returns the path of the entry field that corresponds to a config key. */
  private List<String> path(String key, String fieldPath) {
    return switch (key) {
      case "power" -> List.of("state");
      case Origin.Image.FIELD -> List.of("template");
      case "name" -> List.of("hostname");
      // An ha without a state would ask HA to start the guest.
      case "ha" -> guest.ha() == null ? List.of(key) : List.of(fieldPath.split("\\."));
      case "rootfs" -> List.of("storage");
      case "node",
          "pool",
          "hostname",
          "memory",
          "swap",
          "cores",
          "sockets",
          "cpu",
          GuestConfig.RAW ->
          List.of(key);
      default ->
          key.matches("net\\d+")
              ? List.of(key)
              : DeclaredField.paths(guest.type(), key).stream()
                  .filter(one -> value(one) != null)
                  .findFirst()
                  .orElse(List.of("options", key));
    };
  }

  /** The guest's value for a field; null if not set. */
  private @Nullable Json value(List<String> path) {
    if (path.equals(List.of("node"))) {
      return Json.of(guest.node());
    }
    if (path.equals(List.of("pool"))) {
      return guest.pool() == null ? null : Json.of(guest.pool());
    }
    Json value = present;
    for (String name : path) {
      value = value.asObject().get(name);
    }
    return value.isNull() ? null : value;
  }
}
