package pivm.engine.run.workers.image;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * Determines the outcome of an interrupted transfer. Another user may have created the file in the
 * meantime, so PIVM only treats an existing file as its own if a task or the journal proves that
 * PIVM created it.
 */
final class InterruptedTransfer {
  private static final Duration ROUNDING = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final StoredImages stored;

  InterruptedTransfer(StoredImages stored) {
    this.stored = stored;
  }

  CallSettlement settle(ImageOperation operation, CutOff cutOff, WorkContext context) {
    SortedSet<String> silent = new TreeSet<>();
    TaskEnd end = end(operation, cutOff, silent, context);
    Long size = stored.size(operation.volume(), cutOff.node(), context);
    return switch (operation) {
      case ImageOperation.Delete delete -> deleted(delete, cutOff, end, size, context);
      case ImageOperation.Transfer transfer -> sent(transfer, cutOff, end, silent, size, context);
      case ImageOperation.Download _, ImageOperation.Pull _, ImageOperation.Template _ ->
          fetched((ImageOperation.Fetch) operation, cutOff, end, size, context);
    };
  }

  /** The result of the transfer's task; null if no task was started. */
  private static @Nullable TaskEnd end(
      ImageOperation operation, CutOff cutOff, SortedSet<String> silent, WorkContext context) {
    Upid known = cutOff.task();
    Upid task =
        known != null && known.type().equals(type(operation))
            ? known
            : found(operation, cutOff, silent, context);
    return task == null ? null : context.follow(task);
  }

  private CallSettlement deleted(
      ImageOperation.Delete delete,
      CutOff cutOff,
      @Nullable TaskEnd end,
      @Nullable Long size,
      WorkContext context) {
    if (size != null) {
      return new CallSettlement.NotDone(delete.volume() + " is still there");
    }
    stored.forget(delete.volume(), cutOff.node(), context);
    return new CallSettlement.Done(delete.volume() + " is gone", log(end));
  }

  private CallSettlement fetched(
      ImageOperation.Fetch fetch,
      CutOff cutOff,
      @Nullable TaskEnd end,
      @Nullable Long size,
      WorkContext context) {
    CallSettlement not = notStored(fetch, end, size);
    if (not != null) {
      return not;
    }
    if (end == null || size == null || !cutOff.marks().contains(NodeFetcher.ASKED)) {
      return new CallSettlement.NotDone("the node had not started downloading " + fetch.volume());
    }
    stored.record(
        fetch, cutOff.node(), StoredImages.checksum(fetch), fetch.origin().mark(), size, context);
    return new CallSettlement.Done(fetch.volume() + " is there", end.log());
  }

  private CallSettlement sent(
      ImageOperation.Transfer transfer,
      CutOff cutOff,
      @Nullable TaskEnd end,
      SortedSet<String> silent,
      @Nullable Long size,
      WorkContext context) {
    ImageTransfer.Sending sending = ImageTransfer.Sending.of(cutOff.marks());
    if (sending != null
        && end == null
        && !silent.isEmpty()
        && (size == null || size != sending.size())) {
      return new CallSettlement.OutOfReach(
          transfer.volume()
              + " is incomplete, and the upload may have been sent via "
              + String.join(" or ", silent)
              + ", which can't be reached");
    }
    if (sending != null && end != null && !end.ok() && size != null && size < sending.size()) {
      return deleteIncomplete(transfer, cutOff, size, sending, context);
    }
    CallSettlement not = notStored(transfer, end, size);
    if (not != null) {
      return not;
    }
    if (sending == null || size == null) {
      return new CallSettlement.NotDone("nothing had been sent yet");
    }
    if (sending.size() != size) {
      return new CallSettlement.NotDone(
          transfer.volume() + " has different content, so someone else must have created it");
    }
    stored.record(
        transfer, cutOff.node(), sending.source(), transfer.origin().mark(), size, context);
    return new CallSettlement.Done(transfer.volume() + " is there", log(end));
  }

  /**
   * Returns the transfer's outcome if the file doesn't exist or the task failed. A failed task
   * leaves no file behind.
   */
  private static @Nullable CallSettlement notStored(
      ImageOperation.Fetch fetch, @Nullable TaskEnd end, @Nullable Long size) {
    if (end != null && !end.ok()) {
      return new CallSettlement.Failed("its task failed", end.exitStatus(), end.log());
    }
    return size == null ? new CallSettlement.NotDone(fetch.volume() + " is not there") : null;
  }

  /**
   * Deletes an incomplete file whose upload task was interrupted, for example because the node
   * failed.
   */
  private static CallSettlement deleteIncomplete(
      ImageOperation.Transfer transfer,
      CutOff cutOff,
      long size,
      ImageTransfer.Sending sending,
      WorkContext context) {
    Json answer = context.proxmox().call(ImageDeletion.call(transfer, cutOff.node()));
    Upid upid = Upid.parse(answer.asText());
    if (upid != null) {
      context.follow(upid);
    }
    return new CallSettlement.NotDone(
        transfer.volume()
            + " had "
            + size
            + " of "
            + sending.size()
            + " bytes when the copy stopped; the incomplete file was deleted");
  }

  private static List<String> log(@Nullable TaskEnd end) {
    return end == null ? List.of() : end.log();
  }

  /** The task type in Proxmox. */
  private static String type(ImageOperation operation) {
    return switch (operation) {
      case ImageOperation.Delete _ -> "imgdel";
      case ImageOperation.Transfer _ -> "imgcopy";
      case ImageOperation.Pull _ -> "ociregistrypull";
      case ImageOperation.Download _, ImageOperation.Template _ -> "download";
    };
  }

  /**
   * Finds the latest task that belongs to an operation, in case Proxmox's response was lost; null
   * if there is no such task. An upload's task runs on the node that received the upload and copies
   * the file to the target node (pve-storage, src/PVE/API2/Storage/Status.pm), so all nodes are
   * searched.
   *
   * @param silent receives the nodes that could not be searched
   */
  private static @Nullable Upid found(
      ImageOperation operation, CutOff cutOff, SortedSet<String> silent, WorkContext context) {
    if (!(operation instanceof ImageOperation.Transfer)) {
      return on(cutOff.node(), operation, cutOff, context);
    }
    Upid latest = null;
    for (String name : NodeEntry.names(context.proxmox())) {
      try {
        Upid one = on(name, operation, cutOff, context);
        if (one != null && (latest == null || one.startTime().isAfter(latest.startTime()))) {
          latest = one;
        }
      } catch (ProxmoxException away) {
        silent.add(name);
      }
    }
    return latest;
  }

  private static @Nullable Upid on(
      String node, ImageOperation operation, CutOff cutOff, WorkContext context) {
    Instant since = context.clockOf(node, cutOff.begun()).minus(ROUNDING);
    TaskQuery tasks = TaskQuery.all(node).type(type(operation)).since(since).limit(500);
    return tasks.read(context.proxmox()).stream()
        .map(TaskEntry::upid)
        .filter(upid -> belongsTo(operation, cutOff, upid, context))
        .max(Comparator.comparing(Upid::startTime))
        .orElse(null);
  }

  /**
   * True if the task belongs to the operation. An upload can only be identified by its task log.
   */
  private static boolean belongsTo(
      ImageOperation operation, CutOff cutOff, Upid upid, WorkContext context) {
    return switch (operation) {
      case ImageOperation.Delete delete -> upid.id().endsWith(delete.storage());
      case ImageOperation.Transfer transfer -> writes(transfer, cutOff.node(), upid, context);
      case ImageOperation.Download download -> upid.id().equals(download.filename());
      case ImageOperation.Template template -> upid.id().equals(template.filename());
      case ImageOperation.Pull pull -> upid.id().equals(pull.filename());
    };
  }

  private static boolean writes(
      ImageOperation.Transfer transfer, String node, Upid upid, WorkContext context) {
    String task = "/nodes/" + upid.node() + "/tasks/" + upid.text();
    while (true) {
      Json.Obj status = context.proxmox().call(ApiCall.get(task + "/status")).asObject();
      for (Json.Obj line : context.proxmox().call(ApiCall.get(task + "/log")).objects()) {
        String text = line.text("t", "");
        if (text.startsWith("target node: ") && !text.endsWith(" " + node)) {
          return false;
        }
        if (text.startsWith("target file: ")) {
          return text.endsWith("/" + transfer.filename());
        }
      }
      if (!status.text("status", "").equals("running")) {
        return false;
      }
      // The upload's target only appears in the task log after the checksum has been verified.
      context.pause(POLL_INTERVAL);
    }
  }
}
