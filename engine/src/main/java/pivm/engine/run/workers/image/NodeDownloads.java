package pivm.engine.run.workers.image;

import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/**
 * Lets nodes download files from the web. If a node can't download a file, PIVM downloads and
 * uploads the file itself.
 */
final class NodeDownloads {
  private final NodeFetcher nodes;
  private final ImageUpload uploads;

  NodeDownloads(NodeFetcher nodes, ImageUpload uploads) {
    this.nodes = nodes;
    this.uploads = uploads;
  }

  /** The result of requesting a URL from a node. */
  private sealed interface UrlCheck {
    record Image() implements UrlCheck {}

    /** The URL returns an HTML page instead of an image. */
    record Page() implements UrlCheck {}

    /** The node can't access the URL. */
    record Nothing(String reason) implements UrlCheck {}
  }

  WorkEnd download(ImageOperation.Download download, String node, WorkContext context)
      throws InterruptedException {
    return switch (checkUrl(download, node, context)) {
      case UrlCheck.Image _ -> nodes.fetch(download, call(download, node), node, context);
      case UrlCheck.Page _ ->
          WorkEnd.failed(
              download.origin().address() + " is a web page, not an image; check the url");
      case UrlCheck.Nothing(String reason) -> {
        context.log(node + " can't download it directly (" + reason + "), so PIVM downloads it");
        yield uploads.transfer(asTransfer(download), node, context);
      }
    };
  }

  /**
   * Checks the URL from the node first, since the node retries a failing download, which takes a
   * long time. If this check fails for any reason, PIVM transfers the file itself. If the node is
   * unreachable, that transfer will reveal the problem.
   */
  private static UrlCheck checkUrl(
      ImageOperation.Download download, String node, WorkContext context) {
    ApiCall question =
        ApiCall.get("/nodes/" + node + "/query-url-metadata")
            .with("url", download.origin().address());
    try {
      String type = context.proxmox().call(question).asObject().text("mimetype", "");
      return type.equals("text/html") ? new UrlCheck.Page() : new UrlCheck.Image();
    } catch (ProxmoxException noAnswer) {
      return new UrlCheck.Nothing(String.valueOf(noAnswer.getMessage()));
    }
  }

  private static ImageOperation.Transfer asTransfer(ImageOperation.Download download) {
    return new ImageOperation.Transfer(
        download.storage(),
        download.content(),
        download.filename(),
        download.origin(),
        false,
        false);
  }

  private static ApiCall call(ImageOperation.Download download, String node) {
    ImageOperation.Origin origin = download.origin();
    ApiCall call =
        ApiCall.post("/nodes/" + node + "/storage/" + download.storage() + "/download-url")
            .with("url", origin.address())
            .with("content", download.content())
            .with("filename", download.filename());
    Checksum checksum = StoredImages.checksum(download);
    if (checksum != null) {
      call = call.with("checksum", checksum.hex()).with("checksum-algorithm", checksum.algorithm());
    }
    return origin.packed().isEmpty() ? call : call.with("compression", origin.packed());
  }
}
