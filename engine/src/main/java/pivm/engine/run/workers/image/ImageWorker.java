package pivm.engine.run.workers.image;

import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/**
 * Uploads and deletes images. Never writes to a file name that is already in use: Proxmox
 * overwrites files without warning, and it would check a decompressed file against the checksum of
 * the compressed one.
 */
public final class ImageWorker implements OperationWorker {
  private final StoredImages stored;
  private final ImageDeletion deletions;
  private final ImageUpload uploads;
  private final NodeDownloads downloads;
  private final TemplatePull pulls;
  private final InterruptedTransfer settling;

  public ImageWorker(ImageRecords records, ImageTransfer transfers) {
    stored = new StoredImages(records);
    var nodes = new NodeFetcher(stored);
    deletions = new ImageDeletion(stored);
    uploads = new ImageUpload(stored, deletions, transfers);
    downloads = new NodeDownloads(nodes, uploads);
    pulls = new TemplatePull(nodes);
    settling = new InterruptedTransfer(stored);
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof ImageOperation operation)) {
      return WorkEnd.failed("not an image operation");
    }
    String node = step.node();
    if (isOnNewStorage(step, operation) && stored.size(operation.volume(), node, context) != null) {
      return WorkEnd.done(operation.volume() + " was on its storage already, and stays as it is");
    }
    try {
      return switch (operation) {
        case ImageOperation.Delete delete -> deletions.delete(delete, node, context);
        case ImageOperation.Transfer transfer -> uploads.transfer(transfer, node, context);
        case ImageOperation.Download download -> downloads.download(download, node, context);
        case ImageOperation.Template template -> pulls.template(template, node, context);
        case ImageOperation.Pull pull -> pulls.pull(pull, node, context);
      };
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      return WorkEnd.failed("interrupted; the partial download is kept for the next run");
    }
  }

  /** True if the plan couldn't see whether the file exists, because it opens the storage itself. */
  private static boolean isOnNewStorage(Step step, ImageOperation operation) {
    return step.reliance().provided().contains(operation.storageAddress())
        && !(operation instanceof ImageOperation.Transfer transfer && transfer.replaces());
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return cutOff.work() instanceof ImageOperation operation
        ? settling.settle(operation, cutOff, context)
        : new CallSettlement.Unclear("not an image operation");
  }
}
