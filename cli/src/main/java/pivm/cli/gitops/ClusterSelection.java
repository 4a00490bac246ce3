package pivm.cli.gitops;

import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.orders.Manager;
import pivm.engine.plan.books.GitSource;
import pivm.gitops.agent.Following;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;

/**
 * Selects the clusters that a command acts on, and determines the exit code of read-only commands.
 */
final class ClusterSelection {

  /**
   * Returns the selected cluster.
   *
   * @throws PivmException if there is none, or there are several and none was named
   */
  static ManagedCluster one(CommandCall call) {
    return here(call).one();
  }

  /**
   * Returns the clusters whose agents are on this machine.
   *
   * @throws PivmException if the call's cluster has its agent elsewhere
   */
  static ManagedClusters here(CommandCall call) {
    var clusters = new ManagedClusters(call.workspace());
    GitSource source = clusters.selected().isEmpty() ? followedElsewhere(call) : null;
    if (source != null) {
      throw new PivmException(
          ExitCode.FAILED,
          "This cluster follows git (%s, branch %s), but its agent isn't on this machine. Run this command where the agent runs."
              .formatted(source.repository(), source.branch()),
          "If that agent no longer exists: pivm gitops disable " + GitopsDisableCommand.AGENT_GONE);
    }
    return clusters;
  }

  /** Returns null if the cluster follows no repository, or can't be asked. */
  private static @Nullable GitSource followedElsewhere(CommandCall call) {
    try (Manager manager = call.manager()) {
      return manager.ask(Following.SOURCE).orElse(null);
    } catch (PivmException | ProxmoxException unreachable) {
      return null;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return null;
    }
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
