package pivm.cli.serve;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.agent.WakeUpSignal;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.Fleet;
import pivm.gitops.proposal.Proposals;
import pivm.server.manager.ClusterApis;
import pivm.server.manager.ManagerFactory;
import pivm.server.manager.SharedCluster;
import pivm.server.manager.assistant.AssistantApi;

/**
 * The clusters that the web page shows: all clusters that this machine's git agent manages, plus
 * the cluster configured in the local settings.
 */
record ServedClusters(CommandCall call, @Nullable Fleet fleet) {

  /**
   * Returns the clusters by name. If the locally configured cluster doesn't follow a repository,
   * its name maps to null.
   */
  private SortedMap<String, @Nullable ManagedCluster> all() {
    SortedMap<String, @Nullable ManagedCluster> all = new TreeMap<>();
    String own = call.settings().text(SettingKeys.ENDPOINT);
    boolean known = own == null || call.workspace().option(Workspace.CLUSTER) != null;
    for (ManagedCluster cluster : new ManagedClusters(call.workspace()).selected()) {
      known |= Objects.equals(cluster.settings().settings().text(SettingKeys.ENDPOINT), own);
      all.put(cluster.name(), cluster);
    }
    if (!known) {
      all.putIfAbsent(ManagedClusters.FIRST, null);
    }
    return all;
  }

  /** Says which folder the forms edit, since a login lets the server start in any other. */
  Optional<String> folderNote() {
    Workspace workspace = call.workspace();
    if (!SavedLogin.namesCluster(call.settings()) || !all().containsValue(null)) {
      return Optional.empty();
    }
    return Optional.of(
        workspace.borrowsSources()
            ? "The page's forms need a manifest folder. To import your guests into one, run pivm login --folder ~/proxmox, and start the server again."
            : "The page uses the manifests in " + workspace.selectedManifests() + ".");
  }

  /** Returns the data needed to serve each cluster's API, keyed by cluster name. */
  Map<String, ClusterApis.Components> places() {
    Map<String, ClusterApis.Components> places = new TreeMap<>();
    all()
        .forEach((name, cluster) ->
            places.put(
                name,
                cluster == null
                    ? place("", call.workspace(), ofFolder(), () -> {}, null)
                    : place(cluster)));
    return places;
  }

  private ClusterApis.Components place(ManagedCluster cluster) {
    Workspace settings = cluster.settings();
    return place(
            basis(cluster),
            settings,
            actor -> Manager.open(FollowedManifests.of(cluster).shown(), caller(actor)),
            () -> {
              if (fleet == null || fleet.has(cluster.name())) {
                wakeAgent(settings);
              } else {
                fleet.wake(cluster.name());
              }
            },
            Proposals.of(cluster, CommandCall.version()))
        .sharedAs(fleet == null ? null : new SharedCluster(fleet, cluster));
  }

  private static String basis(@Nullable ManagedCluster cluster) {
    return cluster == null ? "" : cluster.file() + " " + cluster.written();
  }

  /**
   * Returns the data that AI assistants need for each cluster, keyed by cluster name; the name is
   * empty if there is only one cluster.
   */
  Map<String, AssistantApi.Site> sites() {
    SortedMap<String, @Nullable ManagedCluster> all = all();
    if (all.size() < 2) {
      return Map.of("", singleSite(all.isEmpty() ? null : all.get(all.firstKey())));
    }
    Map<String, AssistantApi.Site> sites = new TreeMap<>();
    all.forEach((name, cluster) ->
        sites.put(
            name,
            new AssistantApi.Site(
                basis(cluster), cluster == null ? call.workspace() : cluster.settings())));
    return Collections.unmodifiableMap(sites);
  }

  /**
   * If there is only one cluster, the local settings are used, provided that they point to that
   * cluster.
   */
  private AssistantApi.Site singleSite(@Nullable ManagedCluster only) {
    return only == null
            || Objects.equals(
                only.settings().settings().text(SettingKeys.ENDPOINT),
                call.settings().text(SettingKeys.ENDPOINT))
        ? new AssistantApi.Site("", call.workspace())
        : new AssistantApi.Site(basis(only), only.settings());
  }

  /** A page that only this machine can reach may do all that its person's commands may. */
  private ManagerFactory ofFolder() {
    if (!ServeCommand.isOnlyLocal(call)) {
      return actor -> Manager.open(call.workspace(), caller(actor));
    }
    Workspace personal = call.personalWorkspace();
    return actor -> Manager.openForOwnPage(personal, caller(actor));
  }

  private static ManagerCaller caller(Actor actor) {
    return new ManagerCaller(actor, CommandCall.version(), NetworkConfirmation.NOBODY);
  }

  private static ClusterApis.Components place(
      String basis,
      Workspace settings,
      ManagerFactory managers,
      Runnable wakeUp,
      @Nullable Proposals proposals) {
    String realms = Objects.requireNonNullElse(settings.settings().text(SettingKeys.REALMS), "");
    return new ClusterApis.Components(
        basis,
        managers,
        ConfiguredEndpoints.named(settings),
        Set.copyOf(List.of(realms.strip().split("[,\\s]+"))),
        wakeUp,
        proposals);
  }

  /** Tells the agent that the repository may have changed. */
  private static void wakeAgent(Workspace settings) {
    try {
      WakeUpSignal.of(settings).give();
    } catch (IOException unwritable) {
      // The agent checks the repository regularly anyway.
    }
  }
}
