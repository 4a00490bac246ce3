package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/**
 * Starts a guest's replication jobs and waits for them. After a rollback, the replicas still hold
 * the discarded data, and Proxmox deletes no snapshot until the jobs have run.
 */
@JournalName("run-replication")
public record ReplicationRun(GuestType type, int vmid, List<String> jobs) implements Work {

  public static final ObjectKind KIND =
      new ObjectKind("replication", "replication", "guest", ObjectKind.CreationVerb.CREATED, false);

  public static final String PRIVILEGE = "VM.Replicate";

  public ReplicationRun {
    jobs = List.copyOf(jobs);
  }

  /** The command that starts a job. */
  public static String command(String job) {
    return "pvesr schedule-now " + job;
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public WorkDescription description() {
    return WorkDescription.of("replicating", "");
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of(RequiredPrivileges.on("/vms/" + vmid, "replicate it", PRIVILEGE));
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(
        Address.guest(vmid), "the replication of " + type.manifestName() + " " + vmid);
  }

  @Override
  public List<String> commands(String node) {
    return jobs.stream().map(ReplicationRun::command).toList();
  }
}
