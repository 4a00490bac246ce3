package pivm.engine.run.workers.image;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;

/**
 * Downloads files through PIVM's cache and uploads them under an unused name.
 *
 * <p>The name is checked again just before the upload completes. Another program can still take it
 * at that moment, so the stored file is checked afterwards.
 */
final class ImageUpload {
  private final StoredImages stored;
  private final ImageDeletion deletions;
  private final ImageTransfer transfers;

  ImageUpload(StoredImages stored, ImageDeletion deletions, ImageTransfer transfers) {
    this.stored = stored;
    this.deletions = deletions;
    this.transfers = transfers;
  }

  WorkEnd transfer(ImageOperation.Transfer transfer, String node, WorkContext context)
      throws InterruptedException {
    WorkEnd refused = transfer.replaces() ? null : stored.taken(transfer, node, context);
    if (refused != null) {
      return refused;
    }
    FetchedFile fetched;
    try {
      fetched = transfers.fetch(transfer, context);
    } catch (WebException failed) {
      return WorkEnd.failed(String.valueOf(failed.getMessage()));
    } catch (ImageTransfer.StoppedException stopped) {
      return WorkEnd.skipped("stopped on request; the partial download is kept for the next run");
    }
    refused = ready(transfer, node, fetched, context);
    if (refused != null) {
      return refused;
    }
    WorkEnd failed =
        transfers.uploadToNode(
            transfer, node, fetched, () -> stored.taken(transfer, node, context), context);
    return failed != null ? failed : stored.arrived(transfer, node, fetched, context);
  }

  /** Deletes the old file if it is to be replaced; returns null if the new one can be uploaded. */
  private @Nullable WorkEnd ready(
      ImageOperation.Transfer transfer, String node, FetchedFile fetched, WorkContext context)
      throws InterruptedException {
    WorkEnd refused = stored.room(transfer, node, fetched.size(), context);
    if (refused == null
        && transfer.replaces()
        && stored.size(transfer.volume(), node, context) != null) {
      refused = deletions.remove(transfer, node, context);
    }
    return refused != null ? refused : stored.taken(transfer, node, context);
  }
}
