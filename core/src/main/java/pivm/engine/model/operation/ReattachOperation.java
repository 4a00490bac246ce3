package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.config.BooleanText;

/**
 * Work that follows a restore or re-creation. It only adds what is missing, so it can be repeated
 * after an interruption.
 */
public sealed interface ReattachOperation extends Work {

  ObjectKind KIND =
      new ObjectKind("attachments", "attachment", "guest", ObjectKind.CreationVerb.CREATED, false);

  /** The name of its step. */
  String step();

  /** The attachments that the guest has afterwards. */
  List<GuestAttachment> attachments();

  /**
   * Returns the commands, which depend on what the earlier steps leave of the attachments.
   *
   * @param plan the plan's operations on the guest; empty if they are unknown
   */
  List<String> commands(String node, List<Operation> plan);

  @Override
  default List<String> commands(String node) {
    return commands(node, List.of());
  }

  private static String line(ApiCall call) {
    return NodeCommand.pvesh(call).printable();
  }

  /** Returns the start of a command line that only goes on if the object doesn't exist. */
  private static String unless(String path) {
    return "pvesh get " + NodeCommand.quoted(path) + " >/dev/null 2>&1 || ";
  }

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  /** Puts back attachments that share a step, such as all parts of the firewall. */
  @JournalName("reattach")
  record Reattach(GuestType type, int vmid, List<GuestAttachment> attachments)
      implements ReattachOperation {

    public Reattach {
      attachments = List.copyOf(attachments);
    }

    @Override
    public String step() {
      return attachments.getFirst().kind().step();
    }

    @Override
    public WorkDescription description() {
      String noun = attachments.getFirst().kind().noun();
      return WorkDescription.of("putting back its " + noun, "");
    }

    @Override
    public Subject asSubject() {
      return Subject.worded(
          Address.guest(vmid), "the " + attachments.getFirst().kind().noun() + " of guest " + vmid);
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(privilege(attachments.getFirst().kind(), vmid));
    }

    /** Returns the privilege that puts back a kind of attachment. */
    public static RequiredPrivileges privilege(GuestAttachment.Kind kind, int vmid) {
      String guest = "/vms/" + vmid;
      String purpose = "put back its " + kind.noun();
      return switch (kind) {
        case BACKUP_JOB -> RequiredPrivileges.on("/", purpose, "Sys.Modify");
        case REPLICATION_JOB -> RequiredPrivileges.on(guest, purpose, "VM.Replicate");
        case ACCESS_RULE ->
            RequiredPrivileges.on(guest, purpose, "Permissions.Modify", "VM.Allocate");
        case FIREWALL_OPTIONS, FIREWALL_ALIAS, FIREWALL_SET, FIREWALL_ADDRESS, FIREWALL_RULE ->
            RequiredPrivileges.on(guest, purpose, "VM.Config.Network");
        case HA_RESOURCE, HA_RULE -> RequiredPrivileges.on("/", purpose, "Sys.Console");
      };
    }

    @Override
    public List<String> commands(String node, List<Operation> plan) {
      var calls = new AttachmentCalls(type, vmid, node);
      List<String> all = new ArrayList<>();
      if (step().equals(GuestAttachment.Kind.FIREWALL_RULE.step())
          && plan.stream().anyMatch(Reattach::bringsFirewall)) {
        all.add(FirewallOperation.removal(vmid));
      }
      Set<String> declared = new HashSet<>();
      for (Operation one : plan) {
        if (one instanceof Operation.SetHa set) {
          declared.addAll(StepCommand.options(set, node));
        }
      }
      for (GuestAttachment one : calls.inOrder(attachments)) {
        ApiCall call = calls.usual(one);
        if (call.path().equals(AttachmentCalls.HA_RULES)) {
          // Before 9.0.12, a rule outlives its last guest.
          all.add(unless(call.path() + "/" + one.id()) + line(call));
        } else if (declared.isEmpty() || one.kind() != GuestAttachment.Kind.HA_RESOURCE) {
          all.add(line(call));
        } else if (!declared.containsAll(one.fields().keySet())) {
          all.add(line(calls.updateHa(one, declared)));
        }
      }
      return all;
    }

    /** A clone has the firewall of its source, and a restored guest that of its backup. */
    private static boolean bringsFirewall(Operation operation) {
      return operation instanceof Operation.Clone
          || (operation instanceof Operation.Create create
              && (create.parameters().containsKey("archive")
                  || create.parameters().containsKey("restore")));
    }
  }

  /**
   * Makes a replication job copy a guest's new disks. A replica from before shares no snapshot with
   * them, so it makes every run fail (pve-guest-common, src/PVE/Replication.pm {@code
   * find_common_replication_snapshot}).
   *
   * @param job is created if it doesn't exist
   * @param stale the volumes of the old replica on the job's target
   */
  @JournalName("renew-replica")
  record RenewReplica(
      GuestType type, int vmid, GuestAttachment job, List<String> stale, Means means)
      implements ReattachOperation {

    /** How the old replica is removed, depending on the user's privileges. */
    public enum Means {
      /** Its volumes are deleted, and the job runs at its next scheduled time. */
      VOLUMES,
      /** Its volumes are deleted, and the job is started. */
      VOLUMES_AND_START,
      /** The job is removed along with its replica, and created again. */
      NEW_JOB,
      /** The user may do neither, so the run ends by saying what root has to do. */
      BY_HAND
    }

    public RenewReplica {
      stale = List.copyOf(stale);
    }

    @Override
    public String step() {
      return "replication-" + job.id().substring(job.id().indexOf('-') + 1);
    }

    @Override
    public List<GuestAttachment> attachments() {
      return List.of(job);
    }

    @Override
    public WorkDescription description() {
      return WorkDescription.of("renewing its replica", "");
    }

    @Override
    public Subject asSubject() {
      return Subject.worded(Address.guest(vmid), "the replication job " + job.id());
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      List<RequiredPrivileges> all = new ArrayList<>();
      if (means == Means.BY_HAND) {
        return all;
      }
      if (means != Means.VOLUMES) {
        all.add(
            RequiredPrivileges.on(
                "/vms/" + vmid,
                "renew its replica, which would no longer match its disks",
                ReplicationRun.PRIVILEGE));
      }
      if (means != Means.NEW_JOB) {
        for (String volume : stale) {
          all.add(
              RequiredPrivileges.on(
                  "/storage/" + volume.split(":", 2)[0],
                  "delete its old replica",
                  "Datastore.Allocate"));
        }
      }
      return all;
    }

    /** Returns the path of a storage's content on the job's target. */
    public String content(String volume) {
      return "/nodes/" + job.field("target") + "/storage/" + volume.split(":", 2)[0] + "/content";
    }

    /** Root runs the commands, and may always delete the volumes. */
    @Override
    public List<String> commands(String node, List<Operation> plan) {
      var calls = new AttachmentCalls(type, vmid, node);
      List<String> all = new ArrayList<>();
      // The guest's own disks may have the same names, so each command names the replica's node.
      if (!job.field("target").equals(node)) {
        stale.forEach(volume -> all.add(line(ApiCall.delete(content(volume) + "/" + volume))));
      }
      if (plan.stream().anyMatch(Operation.Destroy.class::isInstance)) {
        all.add(line(calls.create(job)));
      } else if (plan.stream().noneMatch(Operation::destroysGuest)) {
        all.add(unless(AttachmentCalls.REPLICATION + "/" + job.id()) + line(calls.create(job)));
      }
      if (means != Means.VOLUMES && !BooleanText.isOn(job.field("disable"))) {
        all.add(line(calls.start(job)));
      }
      return all;
    }
  }
}
