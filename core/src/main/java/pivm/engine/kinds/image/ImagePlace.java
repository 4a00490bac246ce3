package pivm.engine.kinds.image;

import java.util.Comparator;

/**
 * A storage for images, as seen from a node.
 *
 * @param node the node used to access the storage; for a shared storage, any node on which it is
 *     available
 * @param shared true if all nodes see the same files
 */
public record ImagePlace(String storage, String node, boolean shared)
    implements Comparable<ImagePlace> {
  private static final Comparator<ImagePlace> ORDER =
      Comparator.comparing(ImagePlace::storage)
          .thenComparing(ImagePlace::node)
          .thenComparing(ImagePlace::shared);

  /** Returns the node name stored in a file's record; empty for shared storage. */
  public String owner() {
    return shared ? "" : node;
  }

  @Override
  public int compareTo(ImagePlace other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return shared ? storage : storage + " on " + node;
  }
}
