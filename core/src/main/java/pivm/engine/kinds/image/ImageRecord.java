package pivm.engine.kinds.image;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Checksum;

/**
 * A record of a file that PIVM stored.
 *
 * @param cluster the name of the cluster as in a run's journal; empty if it has no name
 * @param node the node with the file; empty for shared storage
 * @param volume {@code STORAGE:CONTENT/NAME}
 * @param os the name of the manifest entry
 * @param source checksum of the downloaded file; null if not computed
 * @param mark ETag or date of the downloaded version; null if the server sent neither
 * @param size size of the stored file in bytes; negative if not known
 * @param since time of the download, in seconds since 1970
 */
public record ImageRecord(
    String cluster,
    String node,
    String volume,
    String os,
    String version,
    @Nullable Checksum source,
    @Nullable String mark,
    long size,
    long since) {

  /** True if both records are for the same file. */
  public boolean sameFile(ImageRecord other) {
    return cluster.equals(other.cluster) && node.equals(other.node) && volume.equals(other.volume);
  }
}
