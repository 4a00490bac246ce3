package pivm.engine.model.operation;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/**
 * An operation that isn't a single API call, such as downloading and uploading a file, changing a
 * network with an automatic rollback, or upgrading packages. A worker executes the operation.
 */
public sealed interface Work extends Operation
    permits CloudInitWork,
        CommandRun,
        ContainerImageOperation,
        DrainOperation,
        FileSystemGrowth,
        FirewallOperation,
        GuestFileOperation,
        HealthOperation,
        HostOperation,
        ImageOperation,
        LockRemoval,
        MaintenanceOperation,
        NetworkOperation,
        ObjectOperation,
        PatchOperation,
        ReattachOperation,
        RebuildOperation,
        RehearsalOperation,
        ReplicationRun,
        PowerOperation,
        SetupOperation,
        SetupSeal,
        Transaction,
        VolumeDeletion {

  ObjectKind kind();

  /** Work on a guest has the VMID as a component. */
  @Override
  default int vmid() {
    return 0;
  }

  WorkDescription description();

  /**
   * Returns the required privileges, as specified in Proxmox VE 9.2's API schema.
   *
   * @param node the node that executes the work
   * @param byCommit true if a commit requested the operation. The operation then also needs the
   *     privileges for everything that PIVM does as root, because a repository must not have more
   *     permissions than its token
   */
  List<RequiredPrivileges> privileges(String node, boolean byCommit);

  default boolean has(WorkDescription.Trait trait) {
    return description().traits().contains(trait);
  }

  /** The type that the guest must have for this operation. */
  default GuestType type() {
    return GuestType.LXC;
  }

  /** The object that the operation acts on. */
  Subject asSubject();

  /** The object's name for users: {@code image local:iso/debian.iso}. */
  default String subject() {
    return asSubject().text();
  }

  @Override
  default Address address() {
    return asSubject().address();
  }

  /**
   * Returns a phrase that says how the manifest approves the operation: {@code its manifest says
   * obsolete: delete}; null if a user has to approve the operation.
   */
  default @Nullable String permission() {
    return null;
  }

  /** True if the operation needs a root shell on the node because there is no API call for it. */
  default boolean needsShell() {
    return false;
  }

  /** True if the operation may only start in the maintenance window. */
  default boolean windowed() {
    return false;
  }

  /**
   * Returns the shell commands that would do the same on the node, one per line. They contain no
   * secrets.
   */
  List<String> commands(String node);

  /**
   * Returns the records that are flattened in journals: their members are written alongside the
   * operation's own members.
   */
  static Class<?>[] journalParts() {
    return new Class<?>[] {ImageOperation.Origin.class, PatchOperation.Terms.class};
  }
}
