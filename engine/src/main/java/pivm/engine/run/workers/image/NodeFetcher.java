package pivm.engine.run.workers.image;

import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.WgetProgress;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Upid;

/**
 * Starts downloads that Proxmox nodes carry out. Proxmox downloads to a temporary name first, so
 * the final name always refers to a complete and verified file (pve-common, src/PVE/Tools.pm;
 * pve-storage, src/PVE/API2/Storage/Status.pm).
 */
final class NodeFetcher {
  /** Journal entry written before the request is sent to the node. */
  static final String ASKED = "asked the node";

  private final StoredImages stored;

  NodeFetcher(StoredImages stored) {
    this.stored = stored;
  }

  WorkEnd fetch(ImageOperation.Fetch fetch, ApiCall call, String node, WorkContext context) {
    WorkEnd refused = stored.taken(fetch, node, context);
    if (refused == null) {
      refused = stored.room(fetch, node, fetch.origin().size(), context);
    }
    if (refused != null) {
      return refused;
    }
    context.mark(ASKED);
    var progressLog = new ProgressLog(context);
    Upid upid = Upid.parse(context.proxmox().answer(call, progressLog::point).data().asText());
    TaskEnd end = upid == null ? null : context.follow(upid, progressLog::line);
    if (end != null && end.ok() && alreadyExisted(end)) {
      return WorkEnd.done(
          fetch.volume()
              + " was created by someone else in the meantime, and its checksum matches");
    }
    if (end == null || end.ok()) {
      return stored.arrived(fetch, node, null, context);
    }
    return stored.size(fetch.volume(), node, context) != null
        ? StoredImages.createdMeanwhile(fetch)
        : WorkEnd.failed(
            fetch.subject()
                + " could not be downloaded by "
                + node
                + ": "
                + StoredImages.why(end, fetch.storage(), node));
  }

  /**
   * True if the file already existed. In that case, PIVM didn't create it and must never delete it.
   */
  private static boolean alreadyExisted(TaskEnd end) {
    return end.log().stream().anyMatch(line -> line.contains("no need to download"));
  }

  /**
   * Reports a download's progress by parsing the output of its task. If the download runs as a
   * shell command, the progress lines appear both in the command's output and in the task log.
   */
  private static final class ProgressLog {
    private final WorkContext context;
    private final WgetProgress progress = new WgetProgress();
    private long most = -1;

    ProgressLog(WorkContext context) {
      this.context = context;
    }

    /**
     * Reports the progress found in an output line; returns true if the line contained progress
     * information.
     */
    boolean point(String line) {
      WgetProgress.@Nullable Point point = progress.read(line);
      if (point != null && point.done() > most) {
        most = point.done();
        context.progress(point.done(), Math.max(0, point.total()));
      }
      return point != null;
    }

    void line(String line) {
      if (!point(line)) {
        context.log(line);
      }
    }
  }
}
