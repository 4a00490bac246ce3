package pivm.engine.model.operation;

import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;

/**
 * Runs a {@link GuestCommand}, at most once. Its worker has the command from the request.
 *
 * @param command the command as {@linkplain GuestCommand#shown shown}
 * @param restart true if it only restarts a service
 * @param snapshot true if the guest needs a safety copy first
 * @param watched true to find out what the command breaks
 * @param health the check that the guest's entry declares; null if there is none, or nothing is
 *     watched
 * @param source the snapshot or the backup whose files are its input; null for none
 */
@JournalName("run-command")
public record CommandRun(
    GuestType type,
    int vmid,
    String command,
    String digest,
    boolean restart,
    boolean snapshot,
    boolean watched,
    @Nullable GuestHealth health,
    @Nullable String source)
    implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("commands", "command", "guest", ObjectKind.CreationVerb.CREATED, false);

  /** Returns a copy without the command's text, or a digest to test guesses with. */
  public CommandRun hidden() {
    return new CommandRun(
        type, vmid, GuestCommand.HIDDEN, "", restart, snapshot, watched, health, source);
  }

  /** Returns a copy that finds out what the command breaks. */
  public CommandRun watching(@Nullable GuestHealth check) {
    return new CommandRun(type, vmid, command, digest, restart, snapshot, true, check, source);
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public WorkDescription description() {
    return new WorkDescription(
        "running the command",
        "ran the command",
        List.of(new DestructiveAction(DestructiveAction.Kind.RUN_SCRIPT, "run a command in", true)),
        new UndoRemainder(
            subject(),
            "what the command did stays",
            snapshot ? "pivm rollback " + vmid + " goes back to before it" : ""),
        snapshot ? EnumSet.of(Trait.CHANGES_GUEST) : EnumSet.noneOf(Trait.class));
  }

  /** The root shell on the node must not give anybody more than Proxmox would. */
  public static String privilege(GuestType type) {
    return type == GuestType.LXC ? "VM.Console" : "VM.GuestAgent.Unrestricted";
  }

  /** Without a root shell of one's own, a container's console only shows a login. */
  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    String path = "/vms/" + vmid;
    var always = RequiredPrivileges.on(path, "run commands in it", privilege(type));
    if (source != null) {
      String purpose = "read its files in snapshots and backups";
      var reading = RequiredPrivileges.on(path, purpose, "VM.Backup");
      String storage = "/storage/" + source.substring(0, Math.max(0, source.indexOf(':')));
      return source.contains(":")
          ? List.of(
              always, reading, RequiredPrivileges.on(storage, purpose, "Datastore.AllocateSpace"))
          : List.of(always, reading);
    }
    if (!byCommit || type != GuestType.LXC) {
      return List.of(always);
    }
    return List.of(
        always,
        restart
            ? RequiredPrivileges.on(path, "restart its services", "VM.PowerMgmt")
            : RequiredPrivileges.on(path, "act as root in it", "VM.Config.Options"));
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), type.manifestName() + " " + vmid);
  }

  @Override
  public boolean needsShell() {
    return type == GuestType.LXC;
  }

  /** Only a comment, because the command may be shortened or masked. */
  @Override
  public List<String> commands(String node) {
    return List.of(
        (type == GuestType.LXC ? "# pct exec " : "# qm guest exec ") + vmid + " -- " + command);
  }
}
