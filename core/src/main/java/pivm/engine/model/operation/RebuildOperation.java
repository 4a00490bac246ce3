package pivm.engine.model.operation;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/**
 * The work of a rebuild on guests that the new cluster doesn't have. It removes no data, and it can
 * be repeated.
 */
public sealed interface RebuildOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("rebuild", "guest", "guest", ObjectKind.CreationVerb.CREATED, false);

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default Subject asSubject() {
    return Subject.worded(Address.guest(vmid()), type().manifestName() + " " + vmid());
  }

  private static WorkDescription described(String running, String done) {
    return WorkDescription.of(running, done)
        .is(WorkDescription.Trait.WITHOUT_GUEST, WorkDescription.Trait.REPEATABLE);
  }

  /**
   * Gives surviving disks their configuration back. The API can't: it unpacks a template onto a
   * container's disk, and takes no snapshots.
   *
   * @param folder has the files on the manager's machine; they may hold secrets, which no journal
   *     may get
   */
  @JournalName("register-guest")
  record Register(GuestType type, int vmid, String folder, @Nullable String pool)
      implements RebuildOperation {
    /** The configuration's path in the cluster file system. */
    public String target(String node) {
      return path(type, vmid, node);
    }

    public static String path(GuestType type, int vmid, String node) {
      return "nodes/"
          + node
          + (type == GuestType.QEMU ? "/qemu-server/" : "/lxc/")
          + vmid
          + ".conf";
    }

    @Override
    public WorkDescription description() {
      return described("attaching its surviving disks", "back on its surviving disks");
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(RequiredPrivileges.on("/vms/" + vmid, "create it", "VM.Allocate"));
    }

    @Override
    public boolean needsShell() {
      return true;
    }

    @Override
    public List<String> commands(String node) {
      return List.of("cp -n " + vmid + ".conf /etc/pve/" + target(node));
    }
  }

  /**
   * Gives a guest that was just restored the surviving disks that its backup lacks. It replaces no
   * disk, so it needs no snapshot.
   *
   * @param settings the disks, and what the restore has left out because of them
   */
  @JournalName("attach-disks")
  record Attach(GuestType type, int vmid, SortedMap<String, String> settings)
      implements RebuildOperation {
    public Operation.Configure call() {
      var values = new TreeMap<String, Setting>();
      settings.forEach((key, value) -> values.put(key, Setting.of(value)));
      return new Operation.Configure(type, vmid, values, new TreeSet<>());
    }

    @Override
    public WorkDescription description() {
      return described("attaching its surviving disks", "given its surviving disks");
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(RequiredPrivileges.on("/vms/" + vmid, "attach its disks", "VM.Config.Disk"));
    }

    @Override
    public boolean needsShell() {
      return false;
    }

    @Override
    public List<String> commands(String node) {
      return List.of(
          type.command()
              + " set "
              + vmid
              + settings.entrySet().stream()
                  .map(one -> " --" + one.getKey() + " " + NodeCommand.quoted(one.getValue()))
                  .collect(Collectors.joining()));
    }
  }

  /**
   * Waits for a restore that was cut off, and frees the VMID if that has only left a placeholder
   * without disks.
   */
  @JournalName("clear-remnant")
  record ClearRemnant(GuestType type, int vmid) implements RebuildOperation {
    @Override
    public WorkDescription description() {
      return described("checking its earlier restore", "");
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(
          RequiredPrivileges.on("/vms/" + vmid, "remove its placeholder", "VM.Allocate"));
    }

    @Override
    public boolean needsShell() {
      return false;
    }

    @Override
    public List<String> commands(String node) {
      return List.of(type.command() + " unlock " + vmid, type.command() + " destroy " + vmid);
    }
  }

  /** Keeps backup jobs from pruning the backups of a guest that didn't come back. */
  @JournalName("protect-backups")
  record ProtectBackups(GuestType type, int vmid, List<String> volumes)
      implements RebuildOperation {
    public ProtectBackups {
      volumes = List.copyOf(volumes);
    }

    public List<ApiCall> calls(String node) {
      return volumes.stream()
          .map(id ->
              ApiCall.put(
                      "/nodes/"
                          + node
                          + "/storage/"
                          + id.substring(0, id.indexOf(':'))
                          + "/content/"
                          + id)
                  .with("protected", true))
          .toList();
    }

    @Override
    public WorkDescription description() {
      return described("protecting its backups", "backups protected");
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(RequiredPrivileges.on("/vms/" + vmid, "protect its backups", "VM.Backup"));
    }

    @Override
    public boolean needsShell() {
      return false;
    }

    @Override
    public List<String> commands(String node) {
      return calls(node).stream().map(call -> NodeCommand.of(call).printable()).toList();
    }
  }
}
