package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/**
 * Removes the machine id and the ssh host keys from a guest that is about to become a template. It
 * fails unless the guest's latest setup has succeeded.
 */
@JournalName("seal-template")
public record SetupSeal(GuestType type, int vmid) implements Work {
  @Override
  public ObjectKind kind() {
    return SetupOperation.KIND;
  }

  @Override
  public WorkDescription description() {
    return WorkDescription.of("removing its machine id and host keys", "")
        .asks(DestructiveAction.Kind.TEMPLATE, "remove the machine id and host keys")
        .is(WorkDescription.Trait.REPEATABLE);
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return SetupOperation.toRunCommands(vmid, byCommit);
  }

  @Override
  public Subject asSubject() {
    return Subject.guest(type, vmid, "");
  }

  @Override
  public boolean needsShell() {
    return true;
  }

  @Override
  public List<String> commands(String node) {
    return List.of();
  }
}
