package pivm.engine.run.workers.reattach;

import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.AttachmentCalls;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.ReattachOperation.RenewReplica;
import pivm.engine.model.operation.ReattachOperation.RenewReplica.Means;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.json.Json;

/** Removes the replica of a guest's former disks, so that its job can copy the new ones. */
record ReplicaRenewal(RenewReplica operation, AttachmentCalls calls, WorkContext context) {

  /** Proxmox looks for jobs to remove once a minute, and runs one job at a time. */
  private static final Duration REMOVAL = Duration.ofMinutes(15);

  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final String RISK =
      "neither you nor HA should start the guest from that replica, whose disks are outdated and may be swapped";

  WorkEnd run() {
    GuestAttachment job = operation.job();
    // On the guest's own node, these names may belong to the disks that it uses.
    boolean stale = !operation.stale().isEmpty() && !job.field("target").equals(calls.node());
    if (operation.means() == Means.BY_HAND) {
      if (!stale) {
        return WorkEnd.done("no old replica is known on another node");
      }
      context.log("WARN: " + removalAdvice());
      return WorkEnd.done("the old replica is still there");
    }
    if (stale && operation.means() != Means.NEW_JOB) {
      String failure;
      try {
        failure = deleteVolumes();
      } catch (ProxmoxException.Refused | ProxmoxException.NodeUnreachable refused) {
        failure = String.valueOf(refused.getMessage());
      }
      if (failure != null) {
        return WorkEnd.failed(
            "the old replica could not be deleted: "
                + failure
                + "; "
                + RISK
                + "; "
                + removalAdvice());
      }
    } else if (stale) {
      if (present() == null) {
        context.proxmox().call(calls.create(job));
      }
      context.proxmox().call(ApiCall.delete(AttachmentCalls.REPLICATION + "/" + job.id()));
      if (!awaitRemoval()) {
        return WorkEnd.failed(
            "Proxmox is still removing the job "
                + job.id()
                + " and its old replica, so the job has not been created again; "
                + RISK);
      }
    }
    if (present() == null) {
      context.proxmox().call(calls.create(job));
    }
    if (operation.means() != Means.VOLUMES && !BooleanText.isOn(job.field("disable"))) {
      context.proxmox().call(calls.start(job));
    }
    return WorkEnd.done("the job " + job.id() + " copies the new disks");
  }

  private String removalAdvice() {
    return "the replication job %s fails until root deletes the old replica on %s: %s"
        .formatted(
            operation.job().id(),
            operation.job().field("target"),
            operation.stale().stream()
                .map(id -> "pvesm free " + id)
                .collect(Collectors.joining("; ")));
  }

  private Json.@Nullable Obj present() {
    return ReattachWorker.find(
        context.proxmox(), AttachmentCalls.REPLICATION, "id", operation.job().id());
  }

  private boolean awaitRemoval() {
    return context.await(
            Wait.upTo(REMOVAL).every(PAUSE),
            () -> present() == null ? null : "for Proxmox to remove the old replica")
        == null;
  }

  /** Returns the error of a task that failed; null if all volumes are gone. */
  private @Nullable String deleteVolumes() {
    for (String volume : operation.stale()) {
      String content = operation.content(volume);
      if (ReattachWorker.find(context.proxmox(), content, "volid", volume) != null) {
        Upid task =
            Upid.parse(context.proxmox().call(ApiCall.delete(content + "/" + volume)).asText());
        TaskEnd end = task == null ? null : context.follow(task);
        if (end != null && !end.ok()) {
          return end.exitStatus();
        }
      }
    }
    return null;
  }
}
