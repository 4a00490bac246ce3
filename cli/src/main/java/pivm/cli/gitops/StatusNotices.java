package pivm.cli.gitops;

import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterName;
import pivm.engine.manifests.Workspace;
import pivm.engine.run.notice.Notice;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.TimeSource;

/** Sends notifications when the sync status of a cluster changes. */
final class StatusNotices {

  static void send(Workspace settings, SyncStatus status) {
    Notice.Event event = event(status);
    if (event == null) {
      return;
    }
    try {
      ClusterName.notices(settings)
          .sendOnce(
              new Notice(
                      event, status.sentence(), status.details(), settings.command("gitops status"))
                  .on(ManagedClusters.pages(settings)),
              TimeSource.system().now());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Retries failed notifications. */
  static void again(Workspace settings) throws InterruptedException {
    ClusterName.notices(settings).again(TimeSource.system().now());
  }

  private static Notice.@Nullable Event event(SyncStatus status) {
    return switch (status.state()) {
      case APPLIED -> Notice.Event.DONE;
      case NEEDS_APPROVAL -> Notice.Event.APPROVAL;
      case DIFFERS -> Notice.Event.DRIFT;
      case WAITS, DECLINED -> Notice.Event.BLOCKED;
      case FAILED, REFUSED, UNREACHABLE -> Notice.Event.FAILED;
      // Notify in advance, so that the user can still approve the plan before the maintenance
      // window opens.
      case SCHEDULED -> status.details().isEmpty() ? null : Notice.Event.APPROVAL;
      case SUSPENDED -> null;
    };
  }

  private StatusNotices() {}
}
