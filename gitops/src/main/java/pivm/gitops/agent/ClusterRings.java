package pivm.gitops.agent;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.report.DateText;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.agent.AgentState.AppliedCommit;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.Commit;
import pivm.gitops.git.RepositoryMirror;
import pivm.proxmox.ProxmoxException;

/**
 * The clusters that receive a change before this cluster does. Before this cluster applies a
 * change, each of those clusters must have applied it, the affected guests there must be healthy,
 * and a waiting period must have passed.
 *
 * @param before those clusters
 * @param rest the waiting time after a commit
 * @param version PIVM's version, for the record
 */
record ClusterRings(List<ManagedCluster> before, Duration rest, String version) {

  /**
   * The commit that may be applied here now.
   *
   * @param commit null if there is none
   * @param waits why the newest commit has to wait; empty if it doesn't
   */
  record Promotion(@Nullable Commit commit, String waits) {}

  /**
   * @throws PivmException if the settings name a cluster that has no git agent on this machine, or
   *     a cluster that itself waits for this cluster
   */
  static ClusterRings of(Workspace settings, String version) {
    var clusters = new ManagedClusters(settings);
    List<ManagedCluster> before = before(settings, clusters);
    String own = settings.option(Workspace.CLUSTER);
    var seen = new HashSet<String>();
    var open = new ArrayDeque<>(before);
    while (!open.isEmpty()) {
      ManagedCluster next = open.pop();
      if (next.name().equals(own)) {
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            own + " waits for clusters that wait for " + own + ", so gitops.after forms a loop.");
      }
      if (seen.add(next.name())) {
        open.addAll(before(next.settings(), clusters));
      }
    }
    return new ClusterRings(before, settings.settings().duration(GitKeys.REST), version);
  }

  private static List<ManagedCluster> before(Workspace settings, ManagedClusters clusters) {
    String setting = settings.settings().text(GitKeys.AFTER);
    if (setting == null || setting.equals("none")) {
      return List.of();
    }
    List<ManagedCluster> before = new ArrayList<>();
    for (String name : setting.strip().split("[,\\s]+")) {
      before.add(
          clusters.names().stream()
              .filter(name::equals)
              .map(clusters::find)
              .findFirst()
              .orElseThrow(() -> gone(settings, name)));
    }
    return List.copyOf(before);
  }

  private static PivmException gone(Workspace settings, String name) {
    return new PivmException(
        ExitCode.WRONG_USAGE,
        "Commits are only applied here after "
            + name
            + " has applied them, but "
            + name
            + " isn't one of this machine's clusters that follow a repository. To stop waiting for it: "
            + settings.command(
                "gitops enable " + settings.settings().text(GitKeys.URL) + " --after none"));
  }

  /**
   * Finds the newest commit that works on all of the earlier clusters.
   *
   * @param head the newest commit of the branch
   * @param applied the commit applied here; null for none
   */
  Promotion promotion(Commit head, @Nullable String applied, RepositoryMirror mirror, Instant now)
      throws InterruptedException {
    Commit ready = head;
    String waits = "";
    for (ManagedCluster ring : before) {
      AgentState state = state(ring);
      Commit passed = state == null ? null : passed(state, ready, mirror, now);
      if (passed == null || !passed.id().equals(ready.id())) {
        waits = waits.isEmpty() ? why(ring, state, head, now) : waits;
      }
      if (passed == null) {
        return new Promotion(null, waits);
      }
      ready = passed;
    }
    if (ready.id().equals(applied) || (applied != null && isBehind(ready, applied, mirror))) {
      return new Promotion(null, waits);
    }
    String problem = healthProblem(now);
    return problem.isEmpty() ? new Promotion(ready, waits) : new Promotion(null, problem);
  }

  /**
   * Returns true if a person has allowed this cluster to apply a commit before the clusters it
   * normally waits for.
   */
  private static boolean isBehind(Commit ready, String applied, RepositoryMirror mirror)
      throws InterruptedException {
    Commit here = mirror.find(applied);
    return here != null && mirror.descends(here, ready.id());
  }

  private static @Nullable AgentState state(ManagedCluster ring) {
    try {
      return AgentState.of(ring.store());
    } catch (ProxmoxException | PivmException neverReached) {
      return null;
    }
  }

  /**
   * Finds the newest commit, up to and including the given one, whose waiting period on the other
   * cluster is over.
   */
  private @Nullable Commit passed(
      AgentState state, Commit most, RepositoryMirror mirror, Instant now)
      throws InterruptedException {
    if (!state.isFullyApplied()) {
      return null;
    }
    for (AppliedCommit one : state.reached().reversed()) {
      Commit commit = one.since().plus(rest).isAfter(now) ? null : mirror.find(one.commit());
      if (commit != null && mirror.descends(most, commit.id())) {
        return commit;
      }
    }
    return null;
  }

  private String why(ManagedCluster ring, @Nullable AgentState state, Commit head, Instant now) {
    if (state == null || state.applied() == null) {
      return ring.name() + ", where nothing has been applied yet";
    }
    if (!state.isFullyApplied()) {
      return ring.name() + ": " + state.outcome().sentence();
    }
    AppliedCommit last = state.reached().isEmpty() ? null : state.reached().getLast();
    return last == null || !last.commit().equals(head.id())
        ? ring.name() + ", where it isn't applied yet"
        : ring.name()
            + ", where its waiting period lasts until "
            + new DateText(ZoneId.systemDefault(), now, false).moment(last.since().plus(rest));
  }

  /**
   * Returns the reason why the change must not be rolled out to further clusters. It may take a
   * while before a broken guest is detected.
   */
  private String healthProblem(Instant now) throws InterruptedException {
    for (ManagedCluster ring : before) {
      var caller = new ManagerCaller(new Actor.Timer("rings"), version, NetworkConfirmation.NOBODY);
      try (ClusterManager manager =
          ClusterManager.open(FollowedManifests.of(ring).applied().workspace(), caller)) {
        // Check this before the holds: a rolled-back guest is put on hold before it stops counting
        // as unsettled.
        if (manager.context().requests().owesChecks()) {
          return ring.name() + ", where some guests still need their health check after the change";
        }
        for (Hold hold : manager.books().holds().values()) {
          DesiredGuest entry = manager.declared().guests().guest(hold.vmid());
          if (entry != null && hold.isActive(entry, now)) {
            return ring.name() + ", where guest " + hold.vmid() + " is held: " + hold.reason();
          }
        }
        for (var one : manager.health().entrySet()) {
          if (!one.getValue().works()) {
            return ring.name()
                + ", where guest "
                + one.getKey()
                + (one.getValue().fails() ? " doesn't work: " : " can't be checked: ")
                + one.getValue().reason();
          }
        }
      } catch (ProxmoxException | PivmException away) {
        return ring.name() + ", which can't be reached: " + away.getMessage();
      }
    }
    return "";
  }
}
