package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/**
 * Work that follows a restore or re-creation. It only adds what is missing, so it can be repeated
 * after an interruption.
 */
public sealed interface ReattachOperation extends Work {

  ObjectKind KIND =
      new ObjectKind("attachments", "attachment", "guest", ObjectKind.CreationVerb.CREATED, false);

  /** The operation names used in journals. They must never change. */
  Map<String, Class<? extends Record>> JOURNAL_WORDS =
      Map.of("reattach", Reattach.class, "renew-replica", RenewReplica.class);

  /** The name of its step. */
  String step();

  /** The attachments that the guest has afterwards. */
  List<GuestAttachment> attachments();

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default @Nullable String permission() {
    return null;
  }

  @Override
  default boolean needsShell() {
    return false;
  }

  /** Puts back attachments that share a step, such as all parts of the firewall. */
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
      return new WorkDescription("putting back its " + noun, "", List.of(), null, Set.of());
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
    public List<String> commands(String node) {
      var calls = new AttachmentCalls(type, vmid, node);
      return calls.inOrder(attachments).stream()
          .map(one -> NodeCommand.of(calls.usual(one)).printable())
          .toList();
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
      return new WorkDescription("renewing its replica", "", List.of(), null, Set.of());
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
        all.add(Reattach.privilege(job.kind(), vmid));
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

    @Override
    public List<String> commands(String node) {
      var calls = new AttachmentCalls(type, vmid, node);
      List<ApiCall> all = new ArrayList<>();
      if (means == Means.NEW_JOB) {
        all.add(ApiCall.delete(AttachmentCalls.REPLICATION + "/" + job.id()));
        all.add(calls.create(job));
      } else {
        stale.forEach(volume -> all.add(ApiCall.delete(content(volume) + "/" + volume)));
      }
      if (means == Means.VOLUMES_AND_START) {
        all.add(calls.start(job));
      }
      return all.stream().map(call -> NodeCommand.of(call).printable()).toList();
    }
  }
}
