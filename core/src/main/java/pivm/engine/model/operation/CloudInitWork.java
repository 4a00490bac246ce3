package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/** Work on the way in which a VM's setup reaches cloud-init. */
sealed interface CloudInitWork extends Work permits SetupHandOver, SetupTakeBack {
  @Override
  default ObjectKind kind() {
    return SetupOperation.KIND;
  }

  /** The privileges are checked as part of the setup step itself. */
  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of();
  }

  @Override
  default GuestType type() {
    return GuestType.QEMU;
  }

  @Override
  default Subject asSubject() {
    return Subject.worded(Address.guest(vmid()), "the setup of vm " + vmid());
  }

  @Override
  default boolean needsShell() {
    return true;
  }
}
