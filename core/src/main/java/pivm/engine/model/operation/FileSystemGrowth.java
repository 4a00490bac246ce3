package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/**
 * Uses the guest agent to enlarge the last partition on a running VM's disk, and the file system on
 * that partition.
 *
 * @param disk the config key of the disk that has grown
 */
@JournalName("grow-file-system")
public record FileSystemGrowth(int vmid, String disk) implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("file_system", "file system", "guest", ObjectKind.CreationVerb.CREATED, false);

  @Override
  public GuestType type() {
    return GuestType.QEMU;
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public WorkDescription description() {
    return WorkDescription.of("enlarging its file system", "")
        .is(WorkDescription.Trait.CHANGES_GUEST);
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of(
        RequiredPrivileges.on(
            "/vms/" + vmid, "enlarge its file system", "VM.GuestAgent.Unrestricted"));
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), "the file system on " + disk + " of vm " + vmid);
  }

  @Override
  public List<String> commands(String node) {
    return List.of(
        "qm guest exec " + vmid + " -- sh -c 'growpart DISK NUMBER && resize2fs PARTITION'");
  }
}
