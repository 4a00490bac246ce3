package pivm.gitops.agent;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Instruction;
import pivm.engine.orders.apply.ActionHolds;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.edit.ManifestDifference;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.engine.run.history.DriftLog;
import pivm.engine.store.Store;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;

/** Lets a cluster begin, pause and stop following a repository. */
public final class Following {
  private Following() {}

  /** The repository that the cluster follows. */
  public static final Query<Optional<GitSource>> SOURCE =
      (cluster, _) -> Optional.ofNullable(cluster.source());

  /**
   * The request for the first commit. A switch to another branch or repository changes what differs
   * between the two, as a commit does.
   *
   * <p>It throws a {@link PivmException} if the commit that was applied before can't be read.
   */
  public record FirstRequest(FollowPreview preview, ManagedClusters clusters, String name)
      implements Query<Request> {
    @Override
    public Request answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
      Store store = cluster.context().store();
      if (GitSource.of(store) == null || !Files.exists(clusters.place(name))) {
        return preview.request();
      }
      Workspace before = new FollowedManifests(clusters.find(name).settings(), store).confirmed();
      return preview
          .request()
          .only(
              FollowedManifests.waiting(store)
                  .and(ManifestDifference.between(before, preview.workspace()))
                  .from(List.of()));
    }
  }

  /**
   * @param shown the first commit's plan, which a person has confirmed
   */
  public record Begin(
      ManagedCluster cluster,
      RepositorySettings repository,
      PreparedPlan shown,
      RequestedFields.CommitPart confirmed)
      implements Instruction<GitSource> {
    @Override
    public GitSource carryOut(ClusterManager manager) {
      manager.base().record(shown);
      cluster.reach();
      AgentState.begin(manager.context().store(), confirmed);
      var source =
          new GitSource(
              repository.address().name(),
              repository.branch(),
              manager.context().actor().label(),
              manager.time().now(),
              null);
      manager.follow(source);
      return source;
    }
  }

  /**
   * Suspends or resumes the agent; answers false if the cluster follows no repository.
   *
   * @param pause null to resume
   * @param accepted a commit that the agent has held back and may apply now; null for none
   */
  public record Change(GitSource.@Nullable Pause pause, @Nullable String accepted)
      implements Instruction<Boolean> {
    @Override
    public Boolean carryOut(ClusterManager manager) throws InterruptedException {
      GitSource source = manager.source();
      if (source == null) {
        return false;
      }
      if (accepted != null) {
        AgentState.accept(
            manager.context().store(),
            FollowedManifests.commit(manager.workspace(), accepted).id());
      }
      manager.follow(source.paused(pause));
      return true;
    }
  }

  /**
   * @param held the guests that are on hold now because of manual changes; empty for none
   * @param unchecked why PIVM can't check for manual changes; null if it has
   */
  public record Ended(String held, @Nullable String unchecked) {}

  /** Stops following. Manual changes are held, since a timer applies whole entries. */
  public static final Instruction<Ended> END =
      manager -> {
        Ended ended = keepManualChanges(manager);
        manager.follow(null);
        AgentState.forget(manager.context().store());
        return ended;
      };

  /** Removes the record that a lost or removed agent has left in the cluster. */
  public static final Instruction<Ended> END_WITHOUT_AGENT =
      manager -> {
        manager.books().source().removeEverywhere();
        if (!manager.connection().hasRoot()) {
          manager
              .workspace()
              .remark(
                  "note: if the agent was on a node, run this there too, or PIVM on the nodes goes on refusing to apply.");
        }
        if (manager.source() != null) {
          throw new PivmException(
              ExitCode.FAILED,
              "The cluster still follows git: Proxmox didn't delete the pool "
                  + Cluster.SOURCE_POOL
                  + ", which records that.",
              "The pool must be empty, and you need Pool.Allocate on it.");
        }
        AgentState.forget(manager.context().store());
        return new Ended("", null);
      };

  private static Ended keepManualChanges(ClusterManager agent) throws InterruptedException {
    Store store = agent.context().store();
    try (ClusterManager manager =
        agent.with(new FollowedManifests(agent.workspace(), store).confirmed())) {
      var held =
          ActionHolds.against(
              manager,
              manager.caller().actor(),
              Hold.Cause.CHANGED,
              "manual changes kept",
              changed(manager, store),
              null);
      return new Ended(held.entries().isEmpty() ? "" : held.subjects(), null);
    } catch (PivmException | ProxmoxException unread) {
      return new Ended("", String.valueOf(unread.getMessage()));
    }
  }

  /** Returns the guests that may have manual changes. */
  private static SortedSet<Integer> changed(ClusterManager manager, Store store)
      throws InterruptedException {
    try {
      PlanningResult planned = manager.plan(Request.Reconcile.of(ResourceKinds.GUESTS)).planned();
      RequestedFields waiting = FollowedManifests.waiting(store);
      var changed = new TreeSet<Integer>();
      DriftLog.fields(planned.plan()).stream()
          .filter(field -> !GuestValues.covers(waiting.ofGuest(field.vmid()), field.path()))
          .forEach(field -> changed.add(field.vmid()));
      changed.retainAll(
          planned.plan().steps().stream().map(Step::vmid).collect(Collectors.toSet()));
      planned.plan().coverage().unseen().stream()
          .map(unread -> unread.about().address())
          .filter(Address::isGuest)
          .forEach(guest -> changed.add(guest.vmid()));
      return changed;
    } catch (ProxmoxException unread) {
      return manager.declared().guests().guests().stream()
          .map(DesiredGuest::vmid)
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /** The same as {@link #SOURCE}, as this machine last knew it. */
  public static final RecordQuery<Optional<GitSource>> KNOWN_SOURCE =
      (store, _) -> Optional.ofNullable(GitSource.of(store));
}
