package pivm.engine.run.workers.oci;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.store.Store;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * Pulls the image that was planned. Proxmox only pulls by tag, so the tag is checked before and
 * afterwards. Until then, the archive counts as unconfirmed and isn't used.
 */
final class ArchivePull {
  /** By archive: true, or the node on which it may hold another image. */
  private static final String UNCONFIRMED = "images/unconfirmed";

  private final TagDigests digests;
  private final Store store;
  private final PulledArchives archives;
  private final Map<String, Object> locks = new ConcurrentHashMap<>();

  ArchivePull(TagDigests digests, Store store, PulledArchives archives) {
    this.archives = archives;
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
    String spoiled = discardSpoiled(pull, context);
    if (spoiled != null) {
      return spoiled;
    }
    boolean missing = !PulledArchives.exists(pull, node, context);
    archives.wanted(pull, node, missing, context.now());
    if (missing) {
      String moved = moved(pull, lookUp(pull));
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
    TagDigests.Lookup now = lookUp(pull);
    String moved = moved(pull, now);
    if (moved == null) {
      store.change(UNCONFIRMED, all -> all.asObject().without(pull.archive()));
    } else if (now.problem() == null) {
      store.change(
          UNCONFIRMED,
          all -> all.asObject().with(pull.archive(), Json.object().put("node", node).build()));
      String left = discardSpoiled(pull, context);
      if (left != null) {
        context.remark(left);
      }
    }
    return moved;
  }

  /**
   * The tag may come back, but the archive would still hold the other image. Returns why it stays.
   */
  private @Nullable String discardSpoiled(PullImage pull, WorkContext context) {
    String node = store.read(UNCONFIRMED).asObject().get(pull.archive()).asObject().text("node");
    if (node == null) {
      return null;
    }
    String problem = PulledArchives.delete(pull, node, context);
    if (problem != null) {
      return pull.archive()
          + " on "
          + node
          + " may hold another image; delete it, since PIVM can't: "
          + problem;
    }
    store.change(UNCONFIRMED, all -> all.asObject().without(pull.archive()));
    return null;
  }

  private TagDigests.Lookup lookUp(PullImage pull) {
    return digests.of(pull.image().at(""), pull.architecture(), _ -> false);
  }

  private static @Nullable String moved(PullImage pull, TagDigests.Lookup now) {
    return now.problem() != null || now.digest().equals(pull.image().digest())
        ? now.problem()
        : "its tag points to another image now, and Proxmox only pulls by tag; plan again, or name a tag of the pinned image";
  }
}
