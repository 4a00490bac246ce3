package pivm.cli.gitops;

import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.apply.ActionHolds;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.engine.run.history.DriftLog;
import pivm.engine.store.Store;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;

/** {@code pivm gitops disable}: stops applying commits. */
public final class GitopsDisableCommand implements Command {
  static final String AGENT_GONE = "--agent-gone";

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("-y --yes", "don't ask; required without a terminal")
        .flag(
            AGENT_GONE, "stop following although the agent was on a machine that no longer has it")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "stop a cluster from following its repository");
    call.stopIfDryRun("stop following the repository, and leave the guests as they are");
    if (call.parsed().has(AGENT_GONE)
        && new ManagedClusters(call.workspace()).selected().isEmpty()) {
      return endWithoutAgent(call);
    }
    ManagedCluster cluster = ClusterSelection.one(call);
    try (ClusterManager manager = ClusterManager.open(cluster.settings(), call.caller())) {
      return end(call, cluster, manager);
    }
  }

  /** Removes the record that a lost or removed agent has left in the cluster. */
  private static ExitCode endWithoutAgent(CommandCall call)
      throws IOException, InterruptedException {
    try (ClusterManager manager = call.manager()) {
      GitSource source = manager.books().source().read();
      if (source == null) {
        call.output().line("This machine finds no repository that the cluster follows.");
        return ExitCode.DONE;
      }
      if (!new Prompt(call)
          .confirmPlan(
              "Stop following "
                  + source.repository()
                  + "? This doesn't stop an agent that still runs elsewhere.")) {
        return ExitCode.UNCONFIRMED;
      }
      manager.books().source().removeEverywhere();
      if (!manager.connection().hasRoot()) {
        call.printProgress(
            "note: if the agent was on a node, run this there too, or PIVM on the nodes goes on refusing to apply.");
      }
      if (manager.source() != null) {
        throw new PivmException(
            ExitCode.FAILED,
            List.of(
                "The cluster still follows git: Proxmox didn't delete the pool "
                    + Cluster.SOURCE_POOL
                    + ", which records that.",
                "The pool must be empty, and you need Pool.Allocate on it."),
            null);
      }
      AgentState.forget(manager.context().store());
    }
    call.output().line("The cluster no longer follows git. Guests stay as they are.");
    call.printProgress("Next: pivm plan");
    return ExitCode.DONE;
  }

  private static ExitCode end(CommandCall call, ManagedCluster cluster, ClusterManager manager)
      throws IOException, InterruptedException {
    if (!new Prompt(call)
        .confirmPlan(cluster.sentence("Stop following the repository? Guests stay as they are."))) {
      return ExitCode.UNCONFIRMED;
    }
    boolean service = cluster.alone() && AgentService.fits(call);
    List<String> replaced = service ? AgentService.of(call).replaced() : List.of();
    if (service) {
      AgentService.of(call).end();
    }
    String installed =
        cluster.alone()
            ? InstalledManifests.refresh(call, cluster, LocalDateTime.now(ZoneId.systemDefault()))
            : null;
    keepManualChanges(call, cluster, manager.context().store());
    manager.follow(null);
    AgentState.forget(manager.context().store());
    new ManagedClusters(call.workspace()).remove(cluster);
    call.output().line(cluster.sentence("Commits are no longer applied."));
    if (installed != null) {
      call.output().line(installed);
    }
    if (service) {
      AgentService.of(call).handBack(replaced).forEach(call::printProgress);
    }
    call.printProgress("Next: pivm plan");
    return ExitCode.DONE;
  }

  /** Unlike the agent, a timer applies whole entries. */
  private static void keepManualChanges(CommandCall call, ManagedCluster cluster, Store store)
      throws InterruptedException {
    try (ClusterManager manager =
        ClusterManager.open(
            FollowedManifests.confirmed(cluster.settings(), store), call.caller())) {
      var held =
          ActionHolds.untilMerged(
              manager,
              call.caller().actor(),
              Hold.Cause.CHANGED,
              "manual changes kept",
              changed(manager, store));
      if (!held.entries().isEmpty()) {
        call.output()
            .line(
                "On hold, so that no timer reverts any manual changes: "
                    + held.subjects()
                    + ". Edit their entries, or run: pivm guest release GUEST");
      }
    } catch (PivmException | ProxmoxException unread) {
      call.printReason(
          "warning: the next apply reverts any manual changes, and PIVM can't check for them: "
              + unread.getMessage());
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
}
