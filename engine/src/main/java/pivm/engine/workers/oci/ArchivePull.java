package pivm.engine.workers.oci;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.store.Store;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * Pulls the image that was planned. Proxmox only pulls by tag, so the tag is checked before and
 * afterwards. Until then, the archive counts as unconfirmed and isn't used.
 */
final class ArchivePull {
  private static final String UNCONFIRMED = "images/unconfirmed";

  private final TagDigests digests;
  private final Store store;
  private final Map<String, Object> locks = new ConcurrentHashMap<>();

  ArchivePull(TagDigests digests, Store store) {
    this.digests = digests;
    this.store = store;
  }

  /** Containers with the same image share one pull. */
  WorkEnd run(PullImage pull, String node, WorkContext context) {
    synchronized (locks.computeIfAbsent(pull.archive(), _ -> new Object())) {
      String problem = problem(pull, node, context);
      return problem == null
          ? WorkEnd.done(pull.archive() + " is on " + node)
          : WorkEnd.failed(pull.image().brief() + " could not be pulled: " + problem);
    }
  }

  private @Nullable String problem(PullImage pull, String node, WorkContext context) {
    ApiCall list =
        ApiCall.get("/nodes/" + node + "/storage/" + pull.storage() + "/content")
            .with("content", "vztmpl");
    if (context.proxmox().call(list).objects().stream()
        .noneMatch(one -> pull.archive().equals(one.text("volid")))) {
      String moved = moved(pull);
      if (moved != null) {
        return moved;
      }
      store.change(UNCONFIRMED, all -> all.asObject().with(pull.archive(), Json.of(true)));
      Upid task = Upid.parse(context.proxmox().call(pull.call(node)).asText());
      TaskEnd end = task == null ? null : context.follow(task);
      if (end != null && !end.ok()) {
        return end.exitStatus();
      }
    } else if (!store.read(UNCONFIRMED).asObject().has(pull.archive())) {
      return null;
    }
    String moved = moved(pull);
    if (moved == null) {
      store.change(UNCONFIRMED, all -> all.asObject().without(pull.archive()));
    }
    return moved;
  }

  private @Nullable String moved(PullImage pull) {
    TagDigests.Lookup now = digests.of(pull.image().at(""), pull.architecture(), false);
    return now.problem() != null || now.digest().equals(pull.image().digest())
        ? now.problem()
        : "its tag points to another image now, and Proxmox only pulls by tag; plan again, or name a tag of the pinned image";
  }
}
