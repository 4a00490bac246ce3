package pivm.engine.model.operation;

import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/** Removes the {@code cicustom} setting that an interrupted setup left in a VM's configuration. */
public record SetupTakeBack(int vmid) implements Work {

  @Override
  public ObjectKind kind() {
    return SetupOperation.KIND;
  }

  @Override
  public WorkDescription description() {
    return new WorkDescription("tidying its cloud-init", "", List.of(), null, Set.of());
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of();
  }

  @Override
  public GuestType type() {
    return GuestType.QEMU;
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), "the setup of vm " + vmid);
  }

  @Override
  public boolean needsShell() {
    return true;
  }

  @Override
  public List<String> commands(String node) {
    return List.of("qm set " + vmid + " --delete cicustom");
  }
}
