package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The stores of the clusters that this machine manages. Each cluster has its own store, because
 * different clusters may use the same VMIDs and node names.
 *
 * <p>A cluster's folder is {@code clusters/<the first 16 digits of its identity>}.
 */
public final class FileStores {
  private static final String CLUSTERS = "clusters";
  private static final int DIGITS = 16;

  /**
   * Returns the files of a cluster.
   *
   * @param identity a fingerprint in hexadecimal digits
   */
  public static FileStore of(Path state, String identity) {
    String digits = identity.replaceAll("[^0-9A-Fa-f]", "").toLowerCase(Locale.ROOT);
    if (digits.length() < DIGITS) {
      throw new IllegalArgumentException(identity + " is not a fingerprint");
    }
    return new FileStore(state.resolve(CLUSTERS).resolve(digits.substring(0, DIGITS)));
  }

  /** Returns the stores of all clusters for which data has been stored. */
  public static List<FileStore> all(Path state) {
    Path clusters = state.resolve(CLUSTERS);
    try {
      return Folders.list(clusters).stream()
          .filter(one -> !String.valueOf(one.getFileName()).startsWith("."))
          .map(FileStore::new)
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + clusters, unreadable);
    }
  }

  /**
   * Locks the stores of all clusters, so that no run can start.
   *
   * @throws Store.Busy if a run is in progress on one of the clusters
   */
  public static Store.Held lockAll(Path state, String purpose) {
    List<Store.Held> locks = new ArrayList<>();
    Store.Held all = () -> locks.forEach(Store.Held::close);
    try {
      locks.add(new FileStore(state).lock(purpose));
      all(state).forEach(cluster -> locks.add(cluster.lock(purpose)));
      return all;
    } catch (RuntimeException busy) {
      all.close();
      throw busy;
    }
  }

  private FileStores() {}
}
