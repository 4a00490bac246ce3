package pivm.engine.kinds.datacenter;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.Family.Trait;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.acme.AcmeRows;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.kinds.datacenter.ceph.CephRows;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.mapping.MappingRows;
import pivm.engine.kinds.datacenter.metrics.MetricRows;
import pivm.engine.kinds.datacenter.node.NodeRows;
import pivm.engine.kinds.datacenter.notification.NotificationRows;
import pivm.engine.kinds.datacenter.options.OptionRows;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;

/**
 * The table of collections that manifests declare. A collection's row determines how PIVM handles
 * that collection; see {@code docs/adding-a-kind.md}. Each row comes after the rows it refers to.
 */
public final class ClusterCollections {

  private static final List<Family> TABLE =
      List.of(
          CephRows.FAMILY,
          StorageRows.FAMILY,
          PoolRows.FAMILY,
          BackupRows.FAMILY,
          MetricRows.FAMILY,
          MappingRows.FAMILY,
          HaRows.FAMILY,
          OptionRows.FAMILY,
          NodeRows.FAMILY,
          AcmeRows.FAMILY,
          NotificationRows.FAMILY,
          SdnRows.FAMILY,
          AccessRows.FAMILY,
          PermissionRows.FAMILY);

  /** Selects all collections on the command line. No guest can have this name. */
  public static final String EVERY = "cluster/";

  public static final List<ClusterCollection> ALL =
      TABLE.stream().flatMap(family -> family.rows().stream()).toList();

  /** The families in the order in which they are shown. */
  public static final List<Family> FAMILIES =
      Stream.concat(
              TABLE.stream().filter(family -> family.is(Trait.FEATURED)),
              TABLE.stream().filter(family -> !family.is(Trait.FEATURED)))
          .toList();

  /** Returns the collections in the order in which they are shown. */
  public static List<ClusterCollection> shown() {
    return FAMILIES.stream().flatMap(family -> family.rows().stream()).toList();
  }

  public static List<ClusterCollection> featured() {
    return ALL.stream().filter(row -> row.family().is(Trait.FEATURED)).toList();
  }

  /**
   * Returns the collections that a word on the command line selects, as the name of a collection or
   * a family.
   *
   * @param isGuest tests if a guest has this name; the word then means the guest
   */
  public static List<ClusterCollection> selected(String word, Predicate<String> isGuest) {
    if (word.equals(EVERY)) {
      return ALL;
    }
    List<ClusterCollection> rows =
        ALL.stream()
            .filter(row -> row.word().equals(word) || row.family().word().equals(word))
            .toList();
    boolean reserved = rows.stream().allMatch(row -> row.family().is(Trait.RESERVED_NAME));
    return reserved || !isGuest.test(word) ? rows : List.of();
  }

  /**
   * Finds a collection by its command-line name, such as {@code backup-jobs}; null if not found.
   */
  public static @Nullable ClusterCollection find(String word) {
    return ALL.stream().filter(one -> one.word().equals(word)).findFirst().orElse(null);
  }

  /**
   * Returns a collection by its command-line name.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static ClusterCollection get(String word) {
    ClusterCollection found = find(word);
    if (found == null) {
      throw new IllegalArgumentException("there is no collection " + word);
    }
    return found;
  }

  /**
   * Finds a collection by the singular name of its entries, such as {@code backup_job}; null if
   * there is none.
   */
  public static @Nullable ClusterCollection ofEntry(String entry) {
    return ALL.stream().filter(row -> row.kind().entry().equals(entry)).findFirst().orElse(null);
  }

  /** Lists the families' names for help texts. */
  public static String words() {
    return String.join(", ", FAMILIES.stream().map(Family::word).toList());
  }

  private ClusterCollections() {}
}
