package pivm.engine.model.manifest.schema;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.KeyNumber;

/**
 * The fields of an object. These tables are used to read and write manifests, and to generate the
 * published JSON Schema.
 */
public final class SchemaFields {
  public static final String IGNORE = "ignore";
  private static final Set<GuestType> BOTH = EnumSet.allOf(GuestType.class);
  private static final Set<GuestType> VM = EnumSet.of(GuestType.QEMU);
  private static final Set<GuestType> CONTAINER = EnumSet.of(GuestType.LXC);

  /** Marks the names of numbered fields: {@code net[n]}. */
  private static final String NUMBERED = "[n]";

  public static final String NODE_NAME = "[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?";

  /** A pool, which may be nested (pve-access-control, src/PVE/AccessControl.pm). */
  private static final String POOL_NAME = "[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}";

  private static final String PATH = "[A-Za-z0-9_][A-Za-z0-9_.-]*(/[A-Za-z0-9_][A-Za-z0-9_.-]*)*";

  private static final FieldShape CLOUD_FILE =
      new FieldShape.Pattern(PATH, "a path in the manifest folder: cloud/web.yaml");

  /** Characters that all package managers allow, and that mean nothing to a shell. */
  private static final FieldShape.Pattern PACKAGE =
      new FieldShape.Pattern("[A-Za-z0-9][A-Za-z0-9+._-]*", "a package name");

  /** The fields of {@code cloud_init}. */
  public static final SchemaFields CLOUD_INIT =
      new SchemaFields()
          .add(
              "enable",
              new FieldShape.Flag(),
              VM,
              "true: the VM has a cloud-init drive; false: it has none")
          .key("user", "ciuser", VM, "User to create instead of the image's default user")
          .nullable(
              "sshkeys",
              new FieldShape.SshKeys(),
              VM,
              "SSH public key of the cloud-init user, or a list of keys")
          .key("ipconfig[n]", "ipconfig[n]", VM, "IP configuration of a network device: ip=dhcp")
          .key("nameserver", "nameserver", VM, "DNS servers")
          .key("searchdomain", "searchdomain", VM, "DNS search domains")
          .nullable(
              "password",
              new FieldShape.Secret(),
              VM,
              "Password of the cloud-init user, given as a reference to a secret")
          .nullable(
              "vendor_data",
              CLOUD_FILE,
              VM,
              "File in the manifest folder that adds to Proxmox's cloud-init data")
          .nullable(
              "user_data",
              CLOUD_FILE,
              VM,
              "File that replaces Proxmox's user data: hostname, user, password and keys")
          .nullable("network_data", CLOUD_FILE, VM, "File that replaces Proxmox's network data")
          .nullable("meta_data", CLOUD_FILE, VM, "File that replaces Proxmox's meta data")
          .key("cicustom", "cicustom", VM, "Custom cloud-init files: user=STORAGE:snippets/FILE");

  /** The fields of {@code ha}. */
  public static final SchemaFields HIGH_AVAILABILITY =
      new SchemaFields()
          .add(
              "state",
              new FieldShape.Choice(List.of("started", "stopped", "disabled", "ignored")),
              BOTH,
              "Requested HA state")
          .add(
              "failback",
              new FieldShape.Flag(),
              BOTH,
              "true: HA moves the guest back when a node with higher priority is online again")
          .add(
              "max_restart",
              new FieldShape.Whole(0, 1_000_000),
              BOTH,
              "Maximum number of restarts on a node after a failed start")
          .add(
              "max_relocate",
              new FieldShape.Whole(0, 1_000_000),
              BOTH,
              "Maximum number of relocations after a failed start")
          .add(
              "auto-rebalance",
              new FieldShape.Flag(),
              BOTH,
              "false: HA doesn't move the guest to balance the load")
          .add("rules", new FieldShape.Names(), BOTH, "HA rules that include this guest");

  /** The fields of {@code setup}. */
  public static final SchemaFields SETUP =
      new SchemaFields()
          .add("packages", new FieldShape.Names(PACKAGE), BOTH, "Packages to install")
          .add(
              "script",
              new FieldShape.Pattern(PATH, "a path in the manifest folder: setup/web.sh"),
              BOTH,
              "Path of a script in the manifest folder; the script runs as root after the packages are installed");

  /** The fields of {@code health}. */
  public static final SchemaFields HEALTH =
      new SchemaFields()
          .add(
              "tcp", new FieldShape.Whole(1, 65_535), BOTH, "TCP port that must accept connections")
          .add(
              "http",
              new FieldShape.Pattern(
                  "(:[1-9][0-9]{0,4})?/[!-~]{0,200}", "a path: /status, :8080/status"),
              BOTH,
              "HTTP path at which the guest must respond, such as /status or :8080/status")
          .add("agent", new FieldShape.Flag(), VM, "true: the guest agent must respond")
          .add(
              "command",
              new FieldShape.Pattern("[^\\x00-\\x1f\\x7f]{1,500}", "a line for /bin/sh"),
              BOTH,
              "Command to run in the guest; the check passes if it exits with 0")
          .add(
              "within",
              new FieldShape.Pattern("[0-9]{1,4}[sm]", "a time: 30s, 2m"),
              BOTH,
              "Time within which the guest must pass the checks after a change; default: 1m");

  /** The fields of an entry, in the order in which PIVM writes them. */
  public static final SchemaFields ENTRY = entry();

  private final List<SchemaField> all = new ArrayList<>();
  private final Map<String, SchemaField> byName = new HashMap<>();

  private static SchemaFields entry() {
    var fields = new SchemaFields();
    identity(fields);
    size(fields);
    placement(fields);
    return fields;
  }

  private static void identity(SchemaFields fields) {
    fields
        .add(
            "type",
            new FieldShape.Choice(List.of("lxc", "vm")),
            BOTH,
            "Container or virtual machine")
        .add(
            "vmid",
            new FieldShape.Vmids(100, 999_999_999),
            BOTH,
            "The guest's VMID, or a range for several similar guests: \"401-410\"")
        .add(
            "profile",
            new FieldShape.Names(),
            BOTH,
            "Profiles to use; later ones override earlier ones")
        .add(
            "hostname",
            new FieldShape.Pattern(
                "([A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?\\.)*[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?",
                "a DNS name: letters, digits and dashes, separated by dots"),
            BOTH,
            "Hostname of a container or name of a VM")
        .add(
            "template",
            new FieldShape.Template(),
            BOTH,
            "Created from: an image's name, STORAGE:vztmpl/FILE, STORAGE:iso/FILE,"
                + " STORAGE:import/FILE.qcow2, oci:REGISTRY/NAME:TAG, the name or VMID of a guest to clone, or EXISTING")
        .add(
            "image_updates",
            new FieldShape.Choice(List.of("ask", "allowed", "window")),
            BOTH,
            "When a newer OCI image may replace the container's root disk: after approval (the default), at any time, or during the maintenance window")
        .add(
            "clone",
            new FieldShape.Choice(List.of("full", "linked")),
            BOTH,
            "Type of clone to create when template is a guest")
        .add("ssh_keys", new FieldShape.SshKeys(), BOTH, "SSH public keys for the first login")
        .add(
            "password",
            new FieldShape.Secret(),
            BOTH,
            "Password for the first login, as a secret: {\"secret\": \"env:NAME\"}");
  }

  private static void size(SchemaFields fields) {
    fields
        .key("memory", "memory", BOTH, "Memory in MiB")
        .key("swap", "swap", CONTAINER, "Swap in MiB")
        .key("cores", "cores", BOTH, "CPU cores per socket")
        .key("sockets", "sockets", VM, "CPU sockets")
        .key("cpu", "cpu", VM, "Emulated CPU type: host, x86-64-v2-AES, kvm64")
        .nullable(
            "storage",
            new FieldShape.RootDisk(),
            BOTH,
            "Root disk (a container's rootfs or a VM's scsi0), written as STORAGE:GIB; the disk can be enlarged but not shrunk")
        .key("net[n]", "net[n]", BOTH, "Network device in Proxmox's format: virtio,bridge=vmbr0")
        .add(
            "state",
            new FieldShape.Choice(List.of("running", "stopped", "template", "absent")),
            BOTH,
            "Power state; if this field is omitted, PIVM doesn't manage the power state")
        .add("options", new FieldShape.Options(), BOTH, "Other Proxmox config keys")
        .nullable("cloud_init", new FieldShape.Group(CLOUD_INIT), VM, "Cloud-init settings")
        .nullable(
            "hook",
            new FieldShape.Pattern(PATH, "a path in the manifest folder: hooks/nas.sh"),
            BOTH,
            "Script in the manifest folder that the node runs as root when the guest starts or stops")
        .nullable(
            "lxc",
            new FieldShape.Names(),
            CONTAINER,
            "All raw LXC lines, in order: lxc.cap.drop: sys_time")
        .nullable(
            "setup",
            new FieldShape.Group(SETUP),
            BOTH,
            "Packages to install and a script to run at first start")
        .nullable(
            "health",
            new FieldShape.Group(HEALTH),
            BOTH,
            "Health checks; a change that causes a check to fail is reverted")
        .nullable(
            "update",
            new FieldShape.Pattern("(?=.*\\S)[^\\x00-\\x1f\\x7f]{1,1000}", "a line for /bin/sh"),
            BOTH,
            "Command that an update runs as root in the guest after its packages, to update its applications")
        .add(
            "needs",
            new FieldShape.Names(
                new FieldShape.Pattern("\\s*\\S[\\s\\S]*", "a guest's name or VMID", true)),
            BOTH,
            "Guests that start before this one and shut down after it: names, VMIDs or ranges");
  }

  private static void placement(SchemaFields fields) {
    fields
        .add(
            "node",
            new FieldShape.Pattern(NODE_NAME, "a node's name"),
            BOTH,
            "Node on which the guest is created; default: new guests are spread over nodes with"
                + " enough free memory")
        .add(
            "node_policy",
            new FieldShape.Choice(List.of("any", "pin", "pack")),
            BOTH,
            "pin: PIVM reports a difference if the guest is not on its declared node; pack: create guests on"
                + " the node with the most free memory, even if they all end up on the same node")
        .nullable("pool", new FieldShape.Pattern(POOL_NAME, "a pool's name"), BOTH, "Resource pool")
        .nullable(
            "backup_job",
            new FieldShape.Pattern("[A-Za-z0-9][A-Za-z0-9._:+-]*", "the id of a backup job"),
            BOTH,
            "Backup job that includes this guest")
        .nullable(
            "replicate",
            FieldShape.Names.words(NODE_NAME, "the name of a node"),
            BOTH,
            "Node or nodes that its ZFS disks are replicated to; null: none")
        .nullable(
            "replicate_schedule",
            new FieldShape.Pattern(".{1,128}", "a schedule such as */5"),
            BOTH,
            "When the jobs of replicate run")
        .add(
            "firewall",
            new FieldShape.Firewall(),
            BOTH,
            "All firewall rules, as in a .fw file: IN ACCEPT -source @tag:web -p tcp -dport 443. Turns the guest's firewall on; an object also has options, aliases and ipsets")
        .nullable("ha", new FieldShape.Group(HIGH_AVAILABILITY), BOTH, "High availability")
        .add(
            "restart",
            new FieldShape.Choice(List.of("never", "allowed", "window")),
            BOTH,
            "When the guest may be restarted to apply changes; 'window' allows restarts only during the maintenance window")
        .add(
            "immovable",
            new FieldShape.Choice(List.of("ask", "shutdown", "stay", "refuse")),
            BOTH,
            "What to do if the guest can't be migrated while its node is being emptied: shutdown (shut it down until the node is back), stay (keep it running), or refuse (don't empty the node)")
        .add(
            "others",
            new FieldShape.Choice(List.of("ignore", "report", "remove")),
            BOTH,
            "What to do with config keys that aren't declared")
        .add(
            "ignore",
            new FieldShape.Names(),
            BOTH,
            "Fields that are only used to create the guest and are not compared later:"
                + " memory, net0, state")
        .add(
            "snapshot",
            new FieldShape.Choice(List.of("required", "disks-only", "unavailable-accepted")),
            BOTH,
            "How to protect changes if a snapshot isn't possible. required: a backup is needed first; disks-only: a backup is needed only before changes to disks or secrets; unavailable-accepted: use a backup if possible, and otherwise proceed without one")
        .nullable(
            SnapshotSchedule.FIELD,
            new FieldShape.Pattern(
                SnapshotSchedule.FORM, "a text such as hourly=24,daily=7, or off"),
            BOTH,
            "Scheduled snapshots to take and keep: hourly=24,daily=7; also weekly and monthly, or off")
        .add(
            "except",
            new FieldShape.Exceptions(),
            BOTH,
            "Overrides for individual guests in a range, by VMID; null skips a VMID");
  }

  /** Adds a field for a manifest object that isn't a guest. */
  public SchemaFields plain(String name, FieldShape shape, boolean nullable, String description) {
    return add(new SchemaField(name, shape, BOTH, nullable, description));
  }

  private SchemaFields add(
      String name, FieldShape shape, Set<GuestType> types, String description) {
    return add(new SchemaField(name, shape, types, false, description));
  }

  private SchemaFields nullable(
      String name, FieldShape shape, Set<GuestType> types, String description) {
    return add(new SchemaField(name, shape, types, true, description));
  }

  private SchemaFields key(String name, String key, Set<GuestType> types, String description) {
    return add(new SchemaField(name, new FieldShape.Key(key), types, true, description));
  }

  private SchemaFields add(SchemaField field) {
    all.add(field);
    byName.put(field.name(), field);
    return this;
  }

  public List<SchemaField> all() {
    return all;
  }

  public List<String> names() {
    return all.stream().map(SchemaField::name).toList();
  }

  /** Finds a field by name; null if not found. */
  public @Nullable SchemaField find(String name) {
    SchemaField field = byName.get(name);
    if (field != null) {
      return name.charAt(name.length() - 1) == ']' ? null : field;
    }
    int digits = KeyNumber.start(name);
    return digits < name.length() ? byName.get(name.substring(0, digits) + NUMBERED) : null;
  }

  /**
   * Returns an existing field.
   *
   * @throws IllegalStateException if there is none
   */
  public SchemaField get(String name) {
    SchemaField field = find(name);
    if (field == null) {
      throw new IllegalStateException("no field " + name);
    }
    return field;
  }

  public static boolean matches(String pattern, String name) {
    if (!pattern.endsWith(NUMBERED)) {
      return pattern.equals(name);
    }
    int base = pattern.length() - 3;
    return name.startsWith(pattern.substring(0, base))
        && name.length() > base
        && name.chars().skip(base).allMatch(Character::isDigit);
  }

  /** Adds the field that exempts others from the comparison. */
  public SchemaFields ignoring() {
    return plain(
        IGNORE,
        new FieldShape.Names(),
        false,
        "Fields that are only set at creation, and never compared");
  }
}
