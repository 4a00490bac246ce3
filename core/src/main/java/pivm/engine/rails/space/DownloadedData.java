package pivm.engine.rails.space;

import java.util.List;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.ImageOperation;

/** The space that an image takes once it is downloaded and unpacked. */
public final class DownloadedData {
  /** No image is smaller than this. */
  private static final long SMALLEST = 512 * Size.KIB;

  private DownloadedData() {}

  /** Empty if the file takes the place of another. */
  public static List<SpaceClaim> of(ImageOperation.Fetch fetch, String node) {
    if (fetch instanceof ImageOperation.Transfer transfer && transfer.replaces()) {
      return List.of();
    }
    long size = fetch.origin().size();
    SpaceNeed need =
        size < 0
            ? SpaceNeed.exactly(SMALLEST)
            : new SpaceNeed(
                size, fetch.origin().packed().isEmpty() ? size : size * DiskData.UNPACKED);
    return List.of(new SpaceClaim(fetch.filename(), fetch.storage(), node, need, 0));
  }
}
