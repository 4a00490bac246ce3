package pivm.engine.orders;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.migration.MigratingStore;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.store.FileStore;
import pivm.engine.store.LastKnownStore;
import pivm.engine.store.Store;
import pivm.engine.store.postgres.PostgresStore;
import pivm.proxmox.ProxmoxException;

/** Takes the manager's place for what needs only PIVM's records. It keeps no connection open. */
public final class ClusterRecords {
  private final Store store;
  private final @Nullable Workspace cluster;
  private final Consumer<String> remarks;

  public ClusterRecords(Store store) {
    this(store, null, _ -> {});
  }

  private ClusterRecords(Store store, @Nullable Workspace cluster, Consumer<String> remarks) {
    this.store = store;
    this.cluster = cluster;
    this.remarks = remarks;
  }

  /**
   * Asks the cluster which records are its own.
   *
   * @throws PivmException if the settings do not define how to reach a cluster
   * @throws ProxmoxException if it doesn't answer
   */
  public static ClusterRecords of(Workspace workspace) {
    try (ClusterConnection connection = ClusterConnection.open(workspace)) {
      return new ClusterRecords(connection.store(workspace));
    }
  }

  /** Returns the records of the cluster with this fingerprint, without asking it. */
  public static ClusterRecords remembered(Workspace workspace, String cluster) {
    return new ClusterRecords(ClusterConnection.remembered(workspace, cluster));
  }

  /** Returns the records of each cluster that has any. */
  public static List<ClusterRecords> known(Workspace workspace) {
    return Stores.clusters(workspace).stream().map(ClusterRecords::new).toList();
  }

  /** Returns the records of a machine that has never reached a cluster. */
  public static ClusterRecords beforeAnyCluster(Workspace workspace) {
    return new ClusterRecords(new MigratingStore(new FileStore(StateFolder.of(workspace))));
  }

  /**
   * Returns records whose changes also reach the books in the cluster, if it answers.
   *
   * @param remarks gets a line for each place that was missed
   */
  public ClusterRecords sharedWith(Workspace cluster, Consumer<String> remarks) {
    return new ClusterRecords(store, cluster, remarks);
  }

  /**
   * Returns records that can still be read, as they last were, while their database is away.
   *
   * @param refusal what a change throws then
   */
  public ClusterRecords lastKnownWhile(BooleanSupplier away, Supplier<RuntimeException> refusal) {
    return store.plain() instanceof PostgresStore shared
        ? new ClusterRecords(new LastKnownStore(store, shared.documents(), away, refusal))
        : this;
  }

  public <R> R ask(RecordQuery<R> query) {
    return ask(query, new Visibility(AccessRights.all()));
  }

  public <R> R ask(RecordQuery<R> query, Visibility viewer) {
    return query.read(store, viewer);
  }

  public <R> R carryOut(RecordChange<R> change) {
    if (cluster != null) {
      try (ClusterConnection connection = ClusterConnection.open(cluster)) {
        return change.write(store, ClusterBooks.of(connection, store, null, remarks));
      } catch (ProxmoxException away) {
        remarks.accept("warning: " + String.valueOf(away.getMessage()).strip());
      }
    }
    return change.write(store, ClusterBooks.offline(store));
  }

  Store store() {
    return store;
  }
}
