package pivm.engine.procedures.volume;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.volume.VolumeSurvey.Found;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CallOptions;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;

/** Deletes a volume, after checking once more that nothing uses it. */
public final class VolumeWorker implements OperationWorker {
  /** LVM may wipe a volume before it frees it. */
  private static final Duration LONGEST = Duration.ofMinutes(30);

  /** Listing a ZFS storage can fail while one of its datasets is being destroyed. */
  private static final Duration UNLISTED = Duration.ofSeconds(10);

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof VolumeDeletion deletion)) {
      return WorkEnd.failed("not a deletion");
    }
    String node = step.node();
    if (isGone(deletion, node, context)) {
      return WorkEnd.done(deletion.volume() + " is deleted");
    }
    // Proxmox reuses the keys of unused disks, so the guest must stay as it was before the check.
    ObservedGuest checked =
        deletion.key().isEmpty() ? null : context.observer().guest(deletion.vmid());
    String problem = problem(deletion, node, context);
    if (problem != null) {
      protect(deletion, node, context);
      return WorkEnd.refused(deletion.volume() + " is kept: " + problem);
    }
    String failure = delete(deletion, node, checked, context);
    // Proxmox only warns about some volumes that it can't remove.
    if (isGone(deletion, node, context)) {
      return WorkEnd.done(deletion.volume() + " is deleted");
    }
    protect(deletion, node, context);
    return WorkEnd.failed(deletion.volume() + " could not be deleted: " + failure);
  }

  private static @Nullable String problem(
      VolumeDeletion deletion, String node, WorkContext context) {
    var name = new VolumeName(deletion.volume(), node);
    VolumeSurvey survey =
        context.await(
            Wait.upTo(UNLISTED).unlessStopped(),
            () -> new VolumeSurvey(context.proxmox(), context.observer(), List.of(name)),
            read ->
                read.find(name).isEmpty() && !read.lacks(name) ? "for " + name.storage() : null);
    List<Found> found = survey.find(name);
    if (found.isEmpty()) {
      return name.storage() + " can't be listed";
    }
    Storage.Volume now = found.getFirst().volume();
    // Deleting a snapshot changes the time of an unused disk's file.
    boolean newer = deletion.key().isEmpty() && now.created() != deletion.created();
    if (newer || now.size() != deletion.size() || (now.guarded() && !deletion.guarded())) {
      return "it has changed since the plan was made";
    }
    var check = new VolumeCheck(survey, found.getFirst());
    String problem = check.problem();
    VolumeUses.Use key = check.unusedKey();
    if (problem == null
        && (!deletion.key().equals(key == null ? "" : key.key())
            || !check.ownSnapshots().isEmpty())) {
      return "its guest has changed since the plan was made";
    }
    return problem;
  }

  /** Returns what Proxmox says, in case the volume is still there. */
  private static String delete(
      VolumeDeletion deletion, String node, @Nullable ObservedGuest checked, WorkContext context) {
    try {
      TaskEnd end;
      if (deletion.key().isEmpty()) {
        if (deletion.guarded()) {
          context.proxmox().call(ApiCall.put(deletion.path(node)).with("protected", false));
        }
        Upid task =
            Upid.parse(context.proxmox().call(ApiCall.delete(deletion.path(node))).asText());
        end = task == null ? null : context.follow(task);
      } else {
        end =
            context.run(
                new Operation.DeleteVolume(deletion.type(), deletion.vmid(), deletion.key()),
                node,
                CallOptions.ifUnchanged(GuestBasis.of(deletion.vmid(), checked)));
      }
      return end == null || end.ok() ? "Proxmox still lists it" : end.exitStatus();
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
      throw lost;
    } catch (ProxmoxException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  /** A backup that stays must not be left to the next pruning. */
  private static void protect(VolumeDeletion deletion, String node, WorkContext context) {
    if (deletion.guarded()) {
      context.proxmox().call(ApiCall.put(deletion.path(node)).with("protected", true));
    }
  }

  /**
   * Waits for an earlier attempt's task first, since the answer that named it may have been lost.
   */
  private static boolean isGone(VolumeDeletion deletion, String node, WorkContext context) {
    String storage = deletion.name().storage();
    TaskQuery active = TaskQuery.active(node).type("imgdel");
    context.await(
        Wait.upTo(LONGEST).unlessStopped(),
        () ->
            active.running(context.proxmox()).stream()
                    .anyMatch(task -> ("@" + task.id()).endsWith("@" + storage))
                ? "for a deletion on " + storage
                : null);
    ApiCall list = ApiCall.get("/nodes/" + node + "/storage/" + storage + "/content");
    int owner = deletion.name().owner();
    return context.proxmox().call(owner == 0 ? list : list.with("vmid", owner)).objects().stream()
        .noneMatch(row -> deletion.volume().equals(row.text("volid")));
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    var deletion = (VolumeDeletion) cutOff.work();
    if (isGone(deletion, cutOff.node(), context)) {
      return new CallSettlement.Done(deletion.volume() + " is gone", List.of());
    }
    protect(deletion, cutOff.node(), context);
    return new CallSettlement.NotDone(deletion.volume() + " is still there");
  }
}
