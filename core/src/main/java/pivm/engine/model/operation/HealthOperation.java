package pivm.engine.model.operation;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/** Waits until a guest passes its health checks. This operation doesn't change anything. */
@JournalName("await-health")
public record HealthOperation(GuestType type, int vmid, GuestHealth health) implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("health", "health check", "guest", ObjectKind.CreationVerb.CREATED, false);

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public WorkDescription description() {
    String command = health.command();
    return new WorkDescription(
        "waiting until " + health.words(),
        "",
        command == null
            ? List.of()
            : List.of(
                new DestructiveAction(
                    DestructiveAction.Kind.RUN_SCRIPT, "run '" + command + "' in", true)),
        null,
        Set.of());
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return byCommit && health.command() != null
        ? List.of(RequiredPrivileges.on("/vms/" + vmid, "run commands in it", "VM.Console"))
        : List.of();
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), "the health of " + type.manifestName() + " " + vmid);
  }

  @Override
  public @Nullable String permission() {
    String command = health.command();
    return command == null ? null : ManifestPermission.healthCommand(command);
  }

  @Override
  public boolean needsShell() {
    return type == GuestType.LXC && health.command() != null;
  }

  @Override
  public List<String> commands(String node) {
    String command = health.command();
    return command == null || type == GuestType.QEMU
        ? List.of()
        : List.of("pct exec " + vmid + " -- sh -c " + NodeCommand.inQuotes(command));
  }
}
