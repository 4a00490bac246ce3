package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;

/**
 * Carries out the setup that a guest's entry declares, by installing packages and running a script.
 * In a VM whose setup was passed to cloud-init ({@link SetupHandOver}), the operation only waits
 * for the result.
 *
 * @param script the script's path in the manifest folder; null for none
 * @param digest the digest of the planned script's text; a script with a different digest is not
 *     run
 * @param again true if a user requested the setup explicitly, in which case the guest may already
 *     be in use
 */
@JournalName("set-up-container")
public record SetupOperation(
    GuestType type,
    int vmid,
    List<String> packages,
    @Nullable String script,
    String digest,
    boolean again)
    implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("setup", "setup", "guest", ObjectKind.CreationVerb.CREATED, false);

  public SetupOperation {
    packages = List.copyOf(packages);
  }

  public static SetupOperation of(GuestType type, int vmid, GuestSetup setup, boolean again) {
    return new SetupOperation(type, vmid, setup.packages(), setup.script(), setup.digest(), again);
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public WorkDescription description() {
    return new WorkDescription(
        "installing for the first start",
        "",
        script == null
            ? List.of()
            : List.of(
                new DestructiveAction(
                    DestructiveAction.Kind.RUN_SCRIPT, "run " + script + " in", true)),
        new UndoRemainder(type.manifestName() + " " + vmid, "what its setup did stays", ""),
        again ? Set.of(WorkDescription.Trait.CHANGES_GUEST) : Set.of());
  }

  /**
   * The script runs as root in the guest. If the setup is triggered by a commit, PIVM's token needs
   * the privileges to run commands in the guest.
   */
  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return toRunCommands(vmid, byCommit);
  }

  static List<RequiredPrivileges> toRunCommands(int vmid, boolean byCommit) {
    return byCommit
        ? List.of(
            RequiredPrivileges.on(
                "/vms/" + vmid, "run commands in it", "VM.Console", "VM.Config.Options"))
        : List.of();
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), "the setup of " + type.manifestName() + " " + vmid);
  }

  @Override
  public @Nullable String permission() {
    return script == null ? null : ManifestPermission.setupScript(script);
  }

  @Override
  public boolean needsShell() {
    return true;
  }

  @Override
  public List<String> commands(String node) {
    if (type == GuestType.QEMU && !again) {
      return List.of("qm guest exec " + vmid + " -- cloud-init status --wait");
    }
    List<String> commands = new ArrayList<>();
    String inside = (type == GuestType.LXC ? "pct exec " : "qm guest exec ") + vmid + " -- ";
    if (!packages.isEmpty()) {
      commands.add(
          inside
              + "sh -c 'apt-get update && apt-get -y install "
              + String.join(" ", packages)
              + "'");
    }
    if (script != null) {
      commands.add(inside + "sh -s <" + script);
    }
    return List.copyOf(commands);
  }
}
