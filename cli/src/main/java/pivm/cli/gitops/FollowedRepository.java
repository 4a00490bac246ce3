package pivm.cli.gitops;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.connect.NodeAccess;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.ManifestHome;
import pivm.engine.rails.Actor;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.Commit;

/** The repository that the selected cluster follows, as configured for this machine's agent. */
public final class FollowedRepository implements FollowedCluster {

  @Override
  public @Nullable Workspace applied(CommandCall call) throws InterruptedException {
    ManagedCluster own = own(call);
    if (own == null) {
      return null;
    }
    FollowedManifests.CommitWorkspace applied = FollowedManifests.applied(own);
    if (Actors.of(call.shell()) instanceof Actor.Timer) {
      printCommit(call, applied.commit());
    }
    return applied.workspace();
  }

  /** Names the commit in a timer's output, because the timer's log may be read much later. */
  private static void printCommit(CommandCall call, Commit commit) {
    if (call.format() == CommandCall.Format.TABLE) {
      call.output().line("Manifests of commit " + commit.title() + ".");
    }
  }

  @Override
  public @Nullable Workspace appliedWorkspace(CommandCall call) throws InterruptedException {
    ManagedCluster own = own(call);
    return own == null ? null : FollowedManifests.shown(own);
  }

  @Override
  public Workspace working(CommandCall call) throws InterruptedException {
    ManagedCluster own = FollowedCluster.usesRepository(call) ? own(call) : null;
    return own == null ? call.workspace() : reading(call, FollowedManifests.applied(own));
  }

  private static Workspace reading(CommandCall call, FollowedManifests.CommitWorkspace applied) {
    printCommit(call, applied.commit());
    return applied.with(call.connected(), call.workspace().manifests());
  }

  /** Like {@link #working}, for a command that must work without the managers' database. */
  public static Workspace lastKnown(CommandCall call) throws InterruptedException {
    ManagedCluster own = FollowedCluster.usesRepository(call) ? own(call) : null;
    return own == null ? call.workspace() : reading(call, FollowedManifests.lastKnown(own));
  }

  @Override
  public @Nullable ManifestHome repository(CommandCall call) {
    ManagedCluster own = own(call);
    return own == null
        ? null
        : new ManifestHome(own.settings(), ManifestHome.Kind.REPOSITORY, call.caller());
  }

  /**
   * The local settings may point to another node of the same cluster, or to a different cluster.
   */
  public static @Nullable ManagedCluster own(CommandCall call) {
    var clusters = new ManagedClusters(call.workspace());
    String here = call.settings().text(SettingKeys.ENDPOINT);
    if (here == null && clusters.selected().size() > 1 && NodeAccess.here() != null) {
      String known = clusters.connected();
      return known == null ? null : clusters.find(known);
    }
    ManagedCluster own = clusters.own();
    if (own == null
        || here == null
        || Objects.equals(here, own.settings().settings().text(SettingKeys.ENDPOINT))) {
      return own;
    }
    return own.name().equals(clusters.connected()) ? own : null;
  }
}
