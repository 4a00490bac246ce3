package pivm.cli.plan;

import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.ProxmoxFailure;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterRecords;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;

/**
 * The stored data of a cluster, for commands that only read it.
 *
 * @param end the exit code of a command that shows it: {@link ExitCode#UNREACHABLE} if the cluster
 *     didn't answer, since the data may belong to another cluster
 * @param identified true if the cluster has shown that this store is its own
 */
public record ReadOnlyStore(ClusterRecords records, ExitCode end, boolean identified) {
  private ReadOnlyStore(ClusterRecords records, ExitCode end) {
    this(records, end, false);
  }

  /**
   * If the cluster is unreachable, this method uses the data of the cluster that the options name,
   * or of the only cluster that has stored data, and tells the user.
   *
   * @throws PivmException if several clusters have stored data
   */
  public static ReadOnlyStore of(CommandCall call) {
    try {
      return new ReadOnlyStore(ClusterRecords.of(call.workspace()), ExitCode.DONE, true);
    } catch (PivmException unnamed) {
      return new ReadOnlyStore(only(call, unnamed), ExitCode.DONE);
    } catch (ProxmoxException silent) {
      if (ProxmoxFailure.exit(silent) != ExitCode.UNREACHABLE) {
        throw silent;
      }
      var readOnlyStore = new ReadOnlyStore(only(call, silent), ExitCode.UNREACHABLE);
      call.printProgress("warning: " + String.valueOf(silent.getMessage()).strip());
      if (!isNamed(call)) {
        call.printProgress(
            "This data was recorded earlier on this machine and may belong to another cluster.");
      }
      return readOnlyStore;
    }
  }

  /**
   * Opens the stored data for commands that can read several clusters. If the cluster is
   * unreachable, this method uses the stored data of all clusters and tells the user.
   */
  public static List<ReadOnlyStore> orAll(CommandCall call) {
    try {
      return List.of(of(call));
    } catch (PivmException unnamed) {
      return all(call, unnamed, ExitCode.DONE);
    } catch (ProxmoxException silent) {
      if (ProxmoxFailure.exit(silent) != ExitCode.UNREACHABLE) {
        throw silent;
      }
      List<ReadOnlyStore> all = all(call, silent, ExitCode.UNREACHABLE);
      call.printProgress("warning: " + String.valueOf(silent.getMessage()).strip());
      return all;
    }
  }

  /** Uses the cluster's books, or this machine's copy if the cluster is away or isn't named. */
  public ClusterRecords shared(CommandCall call) {
    return identified ? records.sharedWith(call.workspace(), call::printReason) : records;
  }

  private static List<ReadOnlyStore> all(
      CommandCall call, RuntimeException outOfReach, ExitCode end) {
    List<ClusterRecords> known = ClusterRecords.known(call.workspace());
    if (known.size() < 2 || isNamed(call)) {
      throw outOfReach;
    }
    call.printProgress(
        "The output covers all "
            + known.size()
            + " clusters that PIVM has managed from this machine.");
    return known.stream().map(one -> new ReadOnlyStore(one, end)).toList();
  }

  private static boolean isNamed(CommandCall call) {
    return call.workspace().option(Workspace.CLUSTER) != null;
  }

  private static ClusterRecords only(CommandCall call, RuntimeException outOfReach) {
    if (isNamed(call)) {
      return new ManagedClusters(call.workspace()).one().records();
    }
    List<ClusterRecords> known = ClusterRecords.known(call.workspace());
    if (known.size() > 1) {
      throw outOfReach;
    }
    return known.isEmpty() ? ClusterRecords.beforeAnyCluster(call.workspace()) : known.getFirst();
  }
}
