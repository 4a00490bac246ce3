package pivm.engine.model.manifest.read;

import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.GuestFiles;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.NamedBackupJob;
import pivm.engine.model.manifest.NeededGuests;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.OptionNames;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.Variables;

/** Reads the declaration of one guest. */
final class EntryReader {
  private static final int LONGEST_LABEL = 63;

  private final Findings findings;
  private final KnownKeys keys;
  private final MemberCheck check;
  private final EntryLayers layers;
  private final GuestType type;
  private final ValidValues valid;
  private final SequencedMap<String, JsonTree.Member> fields;
  private final FieldReader reader;
  private final OptionNames names;
  private final UnknownKeyFindings unknownKeys;
  private final SettingReader settingReader;
  private final DeclaredSettings settings;
  private final SequencedMap<String, Setting> creation = new TreeMap<>();
  private final CloudInitReader init;

  private boolean shortDisk;

  /**
   * @param fields the combined fields of all layers
   */
  EntryReader(
      Findings findings,
      KnownKeys keys,
      EntryLayers layers,
      GuestType type,
      ValidValues valid,
      SequencedMap<String, JsonTree.Member> fields) {
    this.findings = findings;
    this.keys = keys;
    this.check = new MemberCheck(findings);
    this.layers = layers;
    this.type = type;
    this.valid = valid;
    this.fields = fields;
    this.reader = new FieldReader(findings, SchemaFields.ENTRY, "");
    this.names = new OptionNames(type, keys);
    this.unknownKeys = new UnknownKeyFindings(findings, this::guestExists);
    this.settings = new DeclaredSettings(layers, findings);
    this.settingReader = new SettingReader(type, keys, findings, unknownKeys);
    this.init = new CloudInitReader(findings, type, settingReader, settings, creation, this::keep);
  }

  /**
   * Reads the entry.
   *
   * @param defaultStorage the storage for the first disk if the entry doesn't name a storage
   * @return null if it has errors
   */
  @Nullable DesiredGuest read(@Nullable String defaultStorage) {
    Integer vmid = reader.vmid(required("vmid", "write a number from 100 to 999999999"));
    fields.values().forEach(this::keep);
    DesiredGuest.Power power = choice("state", DesiredGuest.Power.UNMANAGED);
    Origin origin = origin(power);
    String hostname = hostname(origin);
    cloneOnly(origin);
    noAccountsInCopies(origin);
    openSizes(origin);
    settings.checkTogether(type, origin, unknownKeys);
    HighAvailability ha = new HaReader(findings).read(fields.get("ha"));
    GuestSetup setup = setup(power);
    GuestHealth health = new HealthReader(findings).read(fields.get("health"));
    String node = reader.text(fields.get("node"));
    String pool = isNull("pool") ? "" : reader.text(fields.get("pool"));
    DesiredGuest.NodePolicy nodePolicy = choice("node_policy", DesiredGuest.NodePolicy.ANY);
    DesiredGuest.Restart restart = choice("restart", DesiredGuest.Restart.NEVER);
    DesiredGuest.Immovable immovable = choice("immovable", DesiredGuest.Immovable.ASK);
    DesiredGuest.Others others = choice("others", DesiredGuest.Others.IGNORE);
    String snapshot = reader.choice(fields.get("snapshot"));
    JsonTree.Member rules = fields.get(DeclaredFirewall.FIELD);
    DeclaredFirewall firewall =
        rules == null ? DeclaredFirewall.NONE : FirewallManifest.ofGuest(rules.value(), findings);
    if (firewall.cards()) {
      settings.all().replaceAll(firewall::filtering);
    }
    var filesReader = new GuestFilesReader(findings, fields, settings);
    filesReader.rawLines(unknownKeys);
    GuestFiles files = filesReader.files(setup != null, init.enabled());
    if (vmid == null) {
      return null;
    }
    return new DesiredGuest(
        findings.source().place(start()),
        type,
        vmid,
        hostname,
        origin,
        settings.all(),
        shortDisk,
        unknownKeys.all(),
        creation,
        defaultStorage,
        init.enabled(),
        init.turnedOff() ? DesiredGuest.SurplusDrive.REMOVE : DesiredGuest.SurplusDrive.KEEP,
        power,
        node,
        nodePolicy,
        pool,
        ha,
        restart,
        immovable,
        others,
        new IgnoredFields(type, keys, findings, reader).of(fields.get("ignore")),
        "unavailable-accepted".equals(snapshot),
        "disks-only".equals(snapshot) ? DesiredGuest.BackedUp.DISKS : DesiredGuest.BackedUp.ALL,
        setup,
        health,
        isNull("update") ? null : reader.text(fields.get("update")),
        needs(),
        backupJob(),
        new ReplicationReader(findings, reader)
            .read(fields.get("replicate"), fields.get("replicate_schedule")),
        keepSnapshots(),
        firewall,
        files,
        origin instanceof Origin.Named name ? name : null);
  }

  /** A setup that a template only inherits is meant for the guests that run. */
  private @Nullable GuestSetup setup(DesiredGuest.Power power) {
    JsonTree.Member member = fields.get("setup");
    GuestSetup setup = new SetupReader(findings).read(member);
    return power == DesiredGuest.Power.TEMPLATE
            && layers.entry().members().stream().noneMatch(one -> one.name().equals("setup"))
        ? null
        : setup;
  }

  private NamedBackupJob backupJob() {
    String id = reader.text(fields.get("backup_job"));
    return id == null ? NamedBackupJob.NONE : new NamedBackupJob(id);
  }

  private SnapshotSchedule keepSnapshots() {
    JsonTree.Member member = fields.get(SnapshotSchedule.FIELD);
    // The parser names a mistake better than the field's pattern.
    String text =
        member != null && member.value() instanceof JsonTree.Text written
            ? written.value()
            : reader.text(member);
    if (member == null || text == null) {
      return SnapshotSchedule.OFF;
    }
    try {
      return SnapshotSchedule.parse(text);
    } catch (IllegalArgumentException wrong) {
      findings.wrong(
          member.value(),
          member.name(),
          wrong.getMessage() + "; write for example hourly=24,daily=7, or off");
      return SnapshotSchedule.OFF;
    }
  }

  private NeededGuests needs() {
    JsonTree.Member member = fields.get("needs");
    List<String> needed = isNull("needs") ? List.of() : reader.names(member);
    return member == null || needed.isEmpty()
        ? NeededGuests.NONE
        : new NeededGuests(needed, !layers.isOwn(member.value()));
  }

  private int start() {
    return layers.entry().start();
  }

  /** True if the entry or the cluster shows that the guest exists. */
  private boolean guestExists() {
    JsonTree.Member template = fields.get("template");
    String origin = template == null ? null : template.value().scalar();
    JsonTree.Member vmid = fields.get("vmid");
    return (origin != null && OriginReader.isExisting(origin))
        || (vmid != null && keys.guestExists(vmid.value().wholeNumber()));
  }

  /**
   * Returns the position of a config key's value in the text, or the start of the entry if the key
   * is not declared.
   */
  int place(String key) {
    return settings.place(key);
  }

  SortedMap<String, String> values() {
    return settings.values();
  }

  private JsonTree.@Nullable Member required(String name, String hint) {
    JsonTree.Member member = fields.get(name);
    if (member == null) {
      findings.error(start(), name + " is missing; " + hint);
    }
    return member;
  }

  private boolean isNull(String name) {
    JsonTree.Member member = fields.get(name);
    return member != null && member.value() instanceof JsonTree.Null;
  }

  /** Adds a field to the settings. */
  private void keep(JsonTree.Member member) {
    SchemaField field = SchemaFields.ENTRY.find(member.name());
    if (field == null || !applies(field, member)) {
      return;
    }
    switch (field.shape()) {
      case FieldShape.Key _ -> keep(member.name(), member.name(), member);
      case FieldShape.RootDisk _ -> rootDisk(member);
      case FieldShape.Options _ -> options(member);
      case FieldShape.SshKeys _ -> init.sshKeys(member.name(), member.value());
      case FieldShape.Secret _ -> init.password(member.name(), member.value());
      case FieldShape.Group(SchemaFields group) -> {
        if (group == SchemaFields.CLOUD_INIT) {
          init.cloudInit(member.value());
        }
      }
      case FieldShape.Choice _, FieldShape.Whole _, FieldShape.Vmids _, FieldShape.Flag _ -> {}
      case FieldShape.Pattern _,
          FieldShape.Names _,
          FieldShape.Template _,
          FieldShape.Firewall _,
          FieldShape.Exceptions _ -> {}
    }
  }

  private boolean applies(SchemaField field, JsonTree.Member member) {
    String name = member.name();
    if (!field.types().contains(type)) {
      String owner = OptionNames.plural(type == GuestType.LXC ? GuestType.QEMU : GuestType.LXC);
      findings.error(member.start(), name + " only applies to " + owner + "; remove it");
      return false;
    }
    return true;
  }

  private void keep(String key, String shown, JsonTree.Member member) {
    Setting setting =
        type == GuestType.LXC
                && key.equals(Variables.KEY)
                && member.value() instanceof JsonTree.Obj object
            ? new VariablesReader(findings).read(shown, object, creation)
            : valid.find(key, member.value());
    if (setting == null) {
      setting = checked(key, shown, member);
    }
    if (setting != null) {
      settings.put(key, shown, member.value(), setting);
    }
  }

  private @Nullable Setting checked(String key, String shown, JsonTree.Member member) {
    String unknown = names.unknown(key, shown);
    if (unknown != null && !unknownKeys.keep(key, member.start(), unknown)) {
      return null;
    }
    Setting setting = settingReader.read(key, shown, member.value());
    if (setting != null && !unknownKeys.all().containsKey(key)) {
      valid.add(key, member.value(), setting);
    }
    return setting;
  }

  private void rootDisk(JsonTree.Member member) {
    JsonTree value = member.value();
    String key = type == GuestType.LXC ? "rootfs" : "scsi0";
    if (value instanceof JsonTree.Num) {
      findings.error(
          value.start(), "storage is missing the storage name; use STORAGE:" + value.describe());
      return;
    }
    keep(key, "storage", member);
    shortDisk =
        settings.all().get(key) instanceof Setting.Value(String text)
            && (text.indexOf(',') < 0 || DiskSetting.parse(type, key, text).options().isEmpty());
  }

  private void options(JsonTree.Member member) {
    if (!(member.value() instanceof JsonTree.Obj object)) {
      notAnObject(member);
      return;
    }
    check
        .read(object, names::misplaced)
        .forEach((name, option) -> keep(name, "options." + name, option));
  }

  private void notAnObject(JsonTree.Member member) {
    findings.wrong(member.value(), member.name(), "it must be an object: {\"KEY\": VALUE}");
  }

  private <E extends Enum<E>> E choice(String field, E usual) {
    return reader.choice(fields.get(field), usual);
  }

  private DesiredGuest.Restart imageUpdates() {
    String word = reader.choice(fields.get("image_updates"));
    return word == null || word.equals("ask")
        ? DesiredGuest.Restart.NEVER
        : DesiredGuest.Restart.valueOf(word.toUpperCase(Locale.ROOT));
  }

  private Origin origin(DesiredGuest.Power power) {
    JsonTree.Member template = fields.get("template");
    if (template != null) {
      boolean linked = "linked".equals(reader.choice(fields.get("clone")));
      Origin origin =
          new OriginReader(type, findings).read(template.value(), linked, imageUpdates());
      JsonTree.Member updates = fields.get("image_updates");
      if (updates != null
          && layers.isOwn(updates.value())
          && origin != null
          && !(origin instanceof Origin.Image)) {
        findings.warning(
            updates.start(),
            "image_updates has no effect unless template is oci:REGISTRY/NAME:TAG");
      }
      return origin == null ? new Origin.Blank() : origin;
    }
    if (power == DesiredGuest.Power.ABSENT) {
      return new Origin.Existing();
    }
    if (type == GuestType.LXC) {
      required(
          "template",
          "write a declared image, STORAGE:vztmpl/FILE, a container to clone, or EXISTING for an"
              + " existing one");
    }
    return new Origin.Blank();
  }

  private @Nullable String hostname(Origin origin) {
    boolean adopted = origin instanceof Origin.Existing && fields.containsKey("template");
    if (adopted && !fields.containsKey("hostname")) {
      return null;
    }
    String hostname =
        reader.text(required("hostname", "write the guest's name, which must be a valid DNS name"));
    JsonTree.Member member = fields.get("hostname");
    if (hostname != null && member != null && hostname.length() > LONGEST_LABEL) {
      lengths(hostname, member.value().start());
    }
    return hostname;
  }

  private void lengths(String hostname, int at) {
    if (hostname.length() > 255) {
      findings.error(at, "hostname has " + hostname.length() + " characters; the maximum is 255");
    }
    for (String label : hostname.split("\\.")) {
      if (label.length() > LONGEST_LABEL) {
        findings.warning(
            at, "hostname has a part longer than 63 characters, which DNS doesn't allow");
      }
    }
  }

  private void cloneOnly(Origin origin) {
    JsonTree.Member clone = fields.get("clone");
    if (clone != null
        && layers.isOwn(clone.value())
        && reader.choice(clone) != null
        && !(origin instanceof Origin.Clone || origin instanceof Origin.Named)) {
      findings.error(
          clone.start(),
          "clone only applies if template is a guest; remove clone, or set template to a name or VMID");
    }
  }

  private void noAccountsInCopies(Origin origin) {
    if (type == GuestType.LXC && origin instanceof Origin.Clone) {
      for (String name : List.of("ssh_keys", "password")) {
        JsonTree.Member member = fields.get(name);
        if (member != null && layers.isOwn(member.value())) {
          findings.warning(
              member.start(),
              name + " has no effect: a cloned container keeps its source's logins");
        }
      }
      creation.keySet().removeIf(key -> !SecretVariables.isKey(key));
    }
  }

  private void openSizes(Origin origin) {
    if (!origin.mayBringSettings()) {
      DiskSetting.withoutSize(type, settings.all())
          .forEach(key -> findings.error(start(), key + DiskSetting.NO_SIZE));
    }
  }
}
