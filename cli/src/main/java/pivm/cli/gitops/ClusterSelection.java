package pivm.cli.gitops;

import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;

/**
 * Selects the clusters that a command acts on, and determines the exit code of read-only commands.
 */
final class ClusterSelection {

  /**
   * Returns the selected cluster.
   *
   * @throws pivm.engine.PivmException if there is none, or there are several and none was named
   */
  static ManagedCluster one(CommandCall call) {
    return new ManagedClusters(call.workspace()).one();
  }

  static ExitCode exit(SyncStatus status) {
    return switch (status.state()) {
      case APPLIED, SUSPENDED -> ExitCode.DONE;
      case NEEDS_APPROVAL -> ExitCode.UNCONFIRMED;
      case DIFFERS -> ExitCode.DIFFERENCES;
      case WAITS, DECLINED, SCHEDULED -> ExitCode.PARTLY_DONE;
      case FAILED -> ExitCode.FAILED;
      case REFUSED -> ExitCode.BAD_MANIFEST;
      case UNREACHABLE -> ExitCode.UNREACHABLE;
    };
  }

  private ClusterSelection() {}
}
