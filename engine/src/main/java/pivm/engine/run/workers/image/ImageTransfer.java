package pivm.engine.run.workers.image;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.Compression;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Upid;
import pivm.proxmox.command.NodeShell;

/** Downloads files into PIVM's cache and uploads them to a storage. */
public final class ImageTransfer {
  private static final long REPORT_INTERVAL_NANOS = 200_000_000;

  private final ImageFetcher fetcher;
  private final RealAddresses addresses;
  private final NodeCopies copies;

  /**
   * @param shell used if the connection to Proxmox doesn't support uploads
   */
  public ImageTransfer(ImageFetcher fetcher, RealAddresses addresses, NodeShell shell) {
    this.fetcher = fetcher;
    this.addresses = addresses;
    this.copies = new NodeCopies(shell);
  }

  /** Checks again that the file name is unused, and returns null if it is. */
  @FunctionalInterface
  interface FinalCheck {
    @Nullable WorkEnd taken();
  }

  /** Thrown if another user created a file with the same name during the upload. */
  private static final class NameTakenException extends RuntimeException {
    private final transient WorkEnd end;

    NameTakenException(WorkEnd end) {
      this.end = end;
    }
  }

  /** Thrown if a user stopped the run. */
  static final class StoppedException extends RuntimeException {}

  /**
   * The file that was being uploaded when the run was interrupted. The text of its mark is a stored
   * format: it is read back from journals, including those of other versions. Don't reword it.
   */
  record Sending(long size, Checksum source) {
    private static final Pattern FORM = Pattern.compile("sending (\\d+) bytes of (\\S+)");

    String mark() {
      return "sending " + size + " bytes of " + source;
    }

    /** Reads the last upload from the journal; null if there wasn't one. */
    static @Nullable Sending of(List<String> marks) {
      for (String mark : marks.reversed()) {
        Matcher form = FORM.matcher(mark);
        Checksum source = form.matches() ? Checksum.parse(form.group(2)) : null;
        if (source != null) {
          return new Sending(Long.parseLong(form.group(1)), source);
        }
      }
      return null;
    }
  }

  /**
   * Downloads, verifies and decompresses the source file.
   *
   * @throws StoppedException if a user stopped the run
   */
  FetchedFile fetch(ImageOperation.Transfer transfer, WorkContext context)
      throws WebException, InterruptedException {
    ImageOperation.Origin origin = transfer.origin();
    var request =
        new ImageFetcher.FetchRequest(
            addresses.of(origin.address()),
            transfer.filename(),
            origin.packed().isEmpty()
                ? Compression.NONE
                : Compression.valueOf(origin.packed().toUpperCase(Locale.ROOT)),
            origin.checksum() == null ? null : Checksum.parse(origin.checksum()),
            origin.mark(),
            origin.size() < 0 ? null : (Long) origin.size());
    return fetcher.fetch(request, progress(context), context::log);
  }

  private static TransferProgress progress(WorkContext context) {
    return new TransferProgress() {
      private long lastReported = System.nanoTime() - REPORT_INTERVAL_NANOS;

      @Override
      public void at(long done, long total) {
        if (context.stopping()) {
          throw new StoppedException();
        }
        long now = System.nanoTime();
        if (now - lastReported >= REPORT_INTERVAL_NANOS || done == total) {
          lastReported = now;
          context.progress(done, Math.max(0, total));
        }
      }
    };
  }

  /**
   * Uploads a downloaded file to its storage; returns null on success.
   *
   * @param last called at the last moment before anything is written
   */
  @Nullable WorkEnd uploadToNode(
      ImageOperation.Transfer transfer,
      String node,
      FetchedFile fetched,
      FinalCheck last,
      WorkContext context)
      throws InterruptedException {
    context.mark(new Sending(fetched.size(), fetched.source()).mark());
    context.log("sending " + SpelledNumbers.fileSize(fetched.size()) + " to " + transfer.storage());
    try {
      return upload(transfer, node, fetched, last, context);
    } catch (UnsupportedOperationException carriesNoFiles) {
      return copies.copy(transfer, node, fetched);
    }
  }

  /**
   * Uploads the file through the API. Proxmox overwrites an existing file as soon as the request is
   * complete (pve-storage, src/PVE/API2/Storage/Status.pm). PIVM therefore checks again that the
   * file name is unused before it sends the last part of the request.
   */
  private static @Nullable WorkEnd upload(
      ImageOperation.Transfer transfer,
      String node,
      FetchedFile fetched,
      FinalCheck last,
      WorkContext context) {
    ApiCall call =
        ApiCall.post("/nodes/" + node + "/storage/" + transfer.storage() + "/upload")
            .with("content", transfer.content())
            .with("checksum", fetched.stored().hex())
            .with("checksum-algorithm", fetched.stored().algorithm());
    TransferProgress progress = progress(context);
    var file =
        new FileUpload(
            fetched.file(),
            transfer.filename(),
            sent -> {
              progress.at(sent, fetched.size());
              WorkEnd taken = sent == fetched.size() ? last.taken() : null;
              if (taken != null) {
                throw new NameTakenException(taken);
              }
            });
    Upid upid;
    try {
      upid = Upid.parse(context.proxmox().upload(call, file).data().asText());
    } catch (StoppedException stopped) {
      return WorkEnd.skipped("stopped on request; nothing was stored");
    } catch (NameTakenException taken) {
      return taken.end;
    }
    if (upid == null) {
      return null;
    }
    TaskEnd end = context.follow(upid);
    return end.ok()
        ? null
        : WorkEnd.failed(
            transfer.volume()
                + " could not be stored: "
                + StoredImages.why(end, transfer.storage(), node));
  }
}
