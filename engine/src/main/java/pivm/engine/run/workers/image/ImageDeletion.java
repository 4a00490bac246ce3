package pivm.engine.run.workers.image;

import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImageObservation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/** Deletes unused files. */
final class ImageDeletion {
  private final StoredImages stored;

  ImageDeletion(StoredImages stored) {
    this.stored = stored;
  }

  WorkEnd delete(ImageOperation.Delete delete, String node, WorkContext context)
      throws InterruptedException {
    if (stored.size(delete.volume(), node, context) == null) {
      stored.forget(delete.volume(), node, context);
      return WorkEnd.done(delete.volume() + " was already gone");
    }
    WorkEnd refused = remove(delete, node, context);
    return refused != null ? refused : WorkEnd.done(delete.volume() + " is deleted");
  }

  /** Deletes a file. Returns the reason if the deletion fails, or null if it succeeds. */
  @Nullable WorkEnd remove(ImageOperation operation, String node, WorkContext context)
      throws InterruptedException {
    String volume = operation.volume();
    WorkEnd used = used(operation, node, context);
    if (used != null) {
      return used;
    }
    context.mark("deleting");
    Json answer = context.proxmox().call(call(operation, node));
    Upid upid = Upid.parse(answer.asText());
    if (upid != null) {
      TaskEnd end = context.follow(upid);
      if (!end.ok() && stored.size(volume, node, context) != null) {
        return WorkEnd.failed(volume + " could not be deleted: " + end.exitStatus());
      }
    }
    stored.forget(volume, node, context);
    context.mark("deleted");
    return null;
  }

  static ApiCall call(ImageOperation operation, String node) {
    return ApiCall.delete(
        "/nodes/" + node + "/storage/" + operation.storage() + "/content/" + operation.volume());
  }

  private @Nullable WorkEnd used(ImageOperation operation, String node, WorkContext context)
      throws InterruptedException {
    String volume = operation.volume();
    ImageObservation.Uses uses =
        GuestUses.read(context.proxmox(), context.observer(), context.observer().outline());
    String owner = StoredImages.owner(operation.storage(), node, context.proxmox());
    for (ImageObservation.Uses.Used used : uses.used()) {
      if (used.volume().equals(volume) && (owner.isEmpty() || used.node().equals(node))) {
        return WorkEnd.refused(volume + " is now used by " + used.guest() + ", so it is kept");
      }
    }
    return uses.unread().isEmpty()
        ? null
        : WorkEnd.refused(
            "PIVM can't tell whether "
                + uses.unread().keySet().iterator().next()
                + " uses "
                + volume
                + ", so it is kept");
  }
}
