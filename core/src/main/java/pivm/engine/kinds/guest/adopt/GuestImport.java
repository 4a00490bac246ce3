package pivm.engine.kinds.guest.adopt;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.ImportedDisk;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.json.Json;

/**
 * Converts an existing guest into a manifest entry. The entry matches the guest, so a plan shows no
 * differences.
 *
 * <p>If a change is pending until the guest's next stop, the entry declares the new value.
 */
public final class GuestImport {

  /** The amount of detail in an entry. */
  public enum Form {
    /** All configuration keys. */
    COMPLETE,
    /** Identity and size. */
    MINIMAL
  }

  /**
   * A manifest entry.
   *
   * @param json the entry, with its fields in the usual order
   * @param notes settings that can't be declared, one sentence each
   */
  public record Entry(Json.Obj json, List<String> notes) {
    public Entry {
      notes = List.copyOf(notes);
    }
  }

  public static final String SECRET_NOTES =
      "its notes seem to hold a password, so the entry ignores them; only the guest and its backups have them";

  /** Config keys that have their own field in an entry, listed in the order of those fields. */
  private static final List<String> SIZE_FIELDS = List.of("memory", "swap", "cores", "sockets");

  /** Maps a VM's config keys to the fields of {@code cloud_init}. */
  private static final Map<String, String> CLOUD_INIT =
      Map.of(
          "ciuser", "user",
          "nameserver", "nameserver",
          "searchdomain", "searchdomain",
          "cicustom", "cicustom");

  private static final Pattern NUMBERED_CLOUD_INIT = Pattern.compile("ipconfig\\d+");
  private static final Pattern DRIVE = Pattern.compile("(scsi|virtio|sata|ide)\\d+");
  private static final Pattern NET = Pattern.compile("net\\d+");
  private static final Pattern NUMBER = Pattern.compile("0|[1-9]\\d{0,14}");
  private static final Pattern HOST_NAME =
      Pattern.compile(
          "([A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?\\.)*[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?");

  /** Proxmox keeps a number's leading plus sign, but JSON doesn't allow one. */
  private static final Pattern SIGNED = Pattern.compile("\\+\\d{1,15}");

  private static final Set<String> COUNTS =
      Set.of("cores", "sockets", "vcpus", "cpuunits", "shares");

  /** Keys whose values are treated as text, even if they consist only of digits. */
  private static final Set<String> WORDS = Set.of("description", "tags", "searchdomain");

  /** Keys that are either declared in another field or never declared at all. */
  private static final Set<String> EXCLUDED_KEYS =
      Set.of("name", "hostname", "template", "vmgenid", "cipassword", GuestConfig.RAW);

  private final ObservedGuest guest;
  private final GuestType type;
  private final TreeMap<String, String> values = new TreeMap<>(NaturalOrder.INSTANCE);
  private final List<String> notes = new ArrayList<>();
  private final Json.Builder entry = Json.object();

  private GuestImport(ObservedGuest guest, GuestConfig config) {
    this.guest = guest;
    this.type = guest.type();
    values.putAll(ImageMark.without(config).nextValues());
    values
        .entrySet()
        .removeIf(one -> ConfigFingerprint.isBookkeeping(one.getKey(), one.getValue()));
  }

  /**
   * Creates the entry of a guest.
   *
   * @param cluster provides the HA rules
   * @throws IllegalArgumentException if the guest's configuration was not read
   */
  public static Entry entry(ObservedGuest guest, Cluster cluster, Form form) {
    GuestConfig config = guest.config();
    if (config == null) {
      throw new IllegalArgumentException(guest.subject() + " was observed without its config");
    }
    return new GuestImport(guest, config).entry(cluster, form);
  }

  /**
   * Like {@link #entry}, for a manifest that is kept: it leaves out passwords, and names a
   * container's image, pinned so that no newer one is a difference.
   */
  static Entry forManifest(ObservedGuest guest, Cluster cluster, Form form, boolean withNotes) {
    Entry plain = withIgnoredKeys(entry(guest, cluster, form), guest, withNotes);
    ImageReference image = ImageMark.imageOf(guest.config());
    if (image == null || !plain.json().has("hostname")) {
      return plain;
    }
    List<String> notes = new ArrayList<>(plain.notes());
    notes.add("its image is pinned; to follow the tag, remove @sha256:… from its template");
    return new Entry(
        plain.json().with("template", Json.of(ImageReference.PREFIX + image.text())), notes);
  }

  private static Entry withIgnoredKeys(Entry whole, ObservedGuest guest, boolean withNotes) {
    Json.Obj all = whole.json().get("options").asObject();
    Json.Obj options = all;
    List<Json> ignored = new ArrayList<>();
    List<String> notes = new ArrayList<>(whole.notes());
    for (String key : all.members().keySet()) {
      boolean secret = Notes.seemToHoldPassword(key, all.text(key));
      if (secret || (key.equals(Notes.KEY) && !withNotes)) {
        options = options.without(key);
        ignored.add(Json.of(key));
        if (secret) {
          notes.add(SECRET_NOTES);
        }
      } else if (RedactedValue.hasPassword(key, all.text(key, ""))) {
        options = options.without(key);
        ignored.add(Json.of(key));
        notes.add(
            "its "
                + key
                + " seems to hold a password, so the entry ignores it; only the guest and its backups have it");
      } else if (isMovedByAnotherTool(key, guest)) {
        options = options.without(key);
        ignored.add(Json.of(key));
        notes.add(
            "its "
                + key
                + " is a volume that another tool may move between guests, so the entry ignores it");
      }
    }
    Json.Obj json = whole.json();
    if (json.list(GuestConfig.RAW).stream()
        .anyMatch(
            line -> RedactedValue.hasPassword(GuestConfig.RAW, String.valueOf(line.asText())))) {
      json = json.without(GuestConfig.RAW);
      ignored.add(Json.of(GuestConfig.RAW));
      notes.add(
          "its raw lines seem to hold a password, so the entry ignores them; only the guest and its backups have them");
    }
    return ignored.isEmpty()
        ? whole
        : new Entry(json.with("options", options).with("ignore", Json.array(ignored)), notes);
  }

  private static boolean isMovedByAnotherTool(String key, ObservedGuest guest) {
    String value = guest.value(key);
    if (value == null || !GuestDisk.isDisk(guest.type(), key)) {
      return false;
    }
    GuestDisk disk = GuestDisk.read(guest.type(), key, value);
    return disk.isLentTo(guest.vmid()) && !disk.equals(GuestDisk.system(guest));
  }

  private Entry entry(Cluster cluster, Form form) {
    identity();
    boolean noSwap = type == GuestType.LXC && !values.containsKey("swap");
    take(SIZE_FIELDS);
    if (form == Form.MINIMAL) {
      rootDisk(false);
      return new Entry(ManifestWriter.literally(entry.build()), List.of());
    }
    if (noSwap) {
      entry.put("swap", Json.Null.NULL);
    }
    take(List.of("cpu"));
    rootDisk(true);
    take(values.keySet().stream().filter(key -> NET.matcher(key).matches()).toList());
    state();
    Json.Obj cloudInit = cloudInit();
    options();
    List<String> raw = RawLines.own(values.get(GuestConfig.RAW));
    if (!raw.isEmpty()) {
      entry.put(GuestConfig.RAW, Json.texts(raw));
    }
    if (cloudInit != null) {
      entry.put("cloud_init", cloudInit);
    }
    placement(cluster);
    entry.put("others", "report");
    noteUndeclarable();
    return new Entry(ManifestWriter.literally(entry.build()), notes);
  }

  private void identity() {
    entry.put("type", type.manifestName()).put("vmid", guest.vmid());
    String name = values.get(type == GuestType.QEMU ? "name" : "hostname");
    if (name != null && HOST_NAME.matcher(name).matches()) {
      entry.put("hostname", name);
    } else if (name != null) {
      notes.add(
          "its name '" + name + "' is not a valid DNS name, so the entry leaves the name out");
    }
    entry.put("template", type == GuestType.LXC ? "local:vztmpl/EXISTING" : "local:iso/EXISTING");
  }

  /** Copies config keys to the entry fields of the same name. */
  private void take(List<String> keys) {
    for (String key : keys) {
      boolean field =
          switch (key) {
            case "swap" -> type == GuestType.LXC;
            case "sockets", "cpu" -> type == GuestType.QEMU;
            default -> true;
          };
      String value = field ? values.remove(key) : null;
      if (value != null) {
        entry.put(key, json(key, value));
      }
    }
  }

  /**
   * Writes the field {@code storage}.
   *
   * @param options true to declare the disk's options too
   */
  private void rootDisk(boolean options) {
    String key = type == GuestType.LXC ? "rootfs" : "scsi0";
    DiskSetting disk = disk(key, values.get(key));
    if (options
        && type == GuestType.QEMU
        && disk == null
        && values.entrySet().stream().noneMatch(this::isDisk)) {
      entry.put("storage", Json.Null.NULL);
    }
    if (disk == null || (type == GuestType.QEMU && !(disk instanceof DiskSetting.Allocate))) {
      return;
    }
    values.remove(key);
    entry.put(
        "storage",
        !options && disk instanceof DiskSetting.Allocate(String storage, Long bytes, var _)
            ? new DiskSetting.Allocate(storage, bytes, new LinkedHashMap<>()).text()
            : disk.text());
  }

  private boolean isDisk(Map.Entry<String, String> option) {
    return DRIVE.matcher(option.getKey()).matches()
        && !(disk(option.getKey(), option.getValue()) instanceof DiskSetting.CdRom);
  }

  private @Nullable DiskSetting disk(String key, @Nullable String value) {
    return value == null
        ? null
        : ImportedDisk.of(type, guest.vmid(), key, withCurrentSize(key, value));
  }

  /**
   * A pending value contains the volume's size at the time of the change, so this method
   * substitutes the current size.
   */
  private String withCurrentSize(String key, String next) {
    GuestConfig config = guest.config();
    String now = config == null ? null : config.value(key);
    try {
      return now != null
              && DiskSetting.parse(type, key, now) instanceof DiskSetting.Attach present
              && DiskSetting.parse(type, key, next) instanceof DiskSetting.Attach waiting
              && waiting.volume().equals(present.volume())
          ? new DiskSetting.Attach(waiting.volume(), present.bytes(), waiting.options()).text()
          : next;
    } catch (IllegalArgumentException unreadable) {
      return next;
    }
  }

  /** For HA guests, HA controls the power state. */
  private void state() {
    String state =
        guest.template()
            ? "template"
            : switch (guest.power()) {
              case RUNNING -> guest.byHa() ? null : "running";
              case STOPPED -> guest.byHa() ? null : "stopped";
              case SUSPENDED, UNKNOWN -> null;
            };
    if (state != null) {
      entry.put("state", state);
    }
  }

  private Json.@Nullable Obj cloudInit() {
    if (type != GuestType.QEMU) {
      return null;
    }
    var fields = Json.object();
    boolean drive = values.entrySet().stream().anyMatch(this::isCloudInitDrive);
    fields.put("enable", drive);
    boolean any = drive;
    for (String key : List.copyOf(values.keySet())) {
      String field = NUMBERED_CLOUD_INIT.matcher(key).matches() ? key : CLOUD_INIT.get(key);
      if (field != null) {
        fields.put(field, values.remove(key));
        any = true;
      } else if (key.equals("sshkeys")) {
        fields.put("sshkeys", sshKeys(values.remove(key)));
        any = true;
      }
    }
    return any ? fields.build() : null;
  }

  private boolean isCloudInitDrive(Map.Entry<String, String> option) {
    return DiskSetting.isDisk(type, option.getKey())
        && disk(option.getKey(), option.getValue())
            instanceof DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, var _);
  }

  private static Json sshKeys(@Nullable String encoded) {
    List<Json> keys =
        PercentEscapes.decode(encoded == null ? "" : encoded)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .map(Json::of)
            .toList();
    return keys.size() == 1 ? keys.getFirst() : Json.array(keys);
  }

  private void options() {
    var options = Json.object();
    disableDefaults(options);
    for (Map.Entry<String, String> option : values.entrySet()) {
      String key = option.getKey();
      if (EXCLUDED_KEYS.contains(key)) {
        continue;
      }
      if (!ManifestWriter.mayDeclare(type, key)) {
        notes.add(key + " is '" + option.getValue() + "', which a manifest can't declare");
        continue;
      }
      Json value =
          DiskSetting.isDisk(type, key)
              ? diskOption(key, option.getValue())
              : json(key, option.getValue());
      if (!value.isNull()) {
        options.put(key, value);
      }
    }
    Json.Obj declared = options.build();
    if (!declared.members().isEmpty()) {
      entry.put("options", declared);
    }
  }

  /**
   * Declares settings as unset if the guest lacks them but Proxmox or PIVM adds them to new guests
   * by default. Otherwise, re-creating the guest from this entry would add them.
   */
  private void disableDefaults(Json.Builder options) {
    if (type == GuestType.LXC) {
      if (!values.containsKey("unprivileged")) {
        options.put("unprivileged", 0);
      }
      return;
    }
    var given = new TreeSet<>(List.of("boot"));
    if (hasScsi()) {
      given.add("scsihw");
    }
    if (values.entrySet().stream().anyMatch(this::isCloudInitDrive)) {
      given.add("ostype");
    }
    if (OsType.isWindows(values.get("ostype"))) {
      given.add("machine");
    }
    given.removeAll(values.keySet());
    given.forEach(key -> options.put(key, Json.Null.NULL));
  }

  private boolean hasScsi() {
    GuestConfig config = guest.config();
    return config != null
        && config.nextValues().keySet().stream().anyMatch(key -> key.matches("scsi\\d+"));
  }

  private Json diskOption(String key, String value) {
    DiskSetting disk = disk(key, value);
    if (disk == null) {
      notes.add(key + " is '" + value + "', which a manifest can't declare");
      return Json.Null.NULL;
    }
    return Json.of(disk.text());
  }

  private static Json json(String key, String value) {
    if (NUMBER.matcher(value).matches() && !WORDS.contains(key)) {
      return Json.of(Long.parseLong(value));
    }
    if (SIGNED.matcher(value).matches() && (MemoryKeys.contains(key) || COUNTS.contains(key))) {
      return Json.of(Long.parseLong(value));
    }
    // Proxmox appends a line break to a container's description and ignores that line break in
    // comparisons.
    return Json.of(
        key.equals("description") && value.endsWith("\n")
            ? value.substring(0, value.length() - 1)
            : value);
  }

  private void placement(Cluster cluster) {
    entry.put("node", guest.node());
    entry.putIfPresent("pool", guest.pool());
    HaResource ha = guest.ha();
    if (ha == null) {
      return;
    }
    var fields = Json.object().put("state", ha.state());
    if (ha.failback() != null) {
      fields.put("failback", ha.failback());
    }
    if (ha.maxRestart() != null) {
      fields.put("max_restart", ha.maxRestart());
    }
    if (ha.autoRebalance() != null) {
      fields.put("auto-rebalance", ha.autoRebalance());
    }
    if (ha.maxRelocate() != null) {
      fields.put("max_relocate", ha.maxRelocate());
    }
    String service = (type == GuestType.QEMU ? "vm:" : "ct:") + guest.vmid();
    List<Json> rules = cluster.haRulesOf(service).stream().map(Json::of).toList();
    if (!rules.isEmpty()) {
      fields.put("rules", Json.array(rules));
    }
    entry.put("ha", fields.build());
  }

  private void noteUndeclarable() {
    if (values.containsKey("cipassword")) {
      notes.add(
          "it has a cloud-init password, which Proxmox does not show; to let PIVM set the password again, add cloud_init.password as a secret reference");
    }
    String raw = values.get(GuestConfig.RAW);
    if (raw != null) {
      List<String> keys =
          raw.lines()
              .map(line -> line.split(":", 2)[0].strip())
              .filter(ImageMark.RAW_KEYS::contains)
              .distinct()
              .toList();
      if (!keys.isEmpty() && ImageMark.imageOf(guest.config()) == null) {
        notes.add(
            "its raw LXC lines ("
                + String.join(", ", keys)
                + ") can't be declared: they only exist in its config file on the node");
      }
      // Proxmox gives every container from an OCI image a stop signal.
      if (keys.contains("lxc.signal.halt") && ImageMark.imageOf(guest.config()) == null) {
        notes.add(
            "if it came from an OCI image, the entry now declares that image's entrypoint and env; remove what isn't yours before you set an oci: template, or it overrides the next image's");
      }
    }
  }
}
