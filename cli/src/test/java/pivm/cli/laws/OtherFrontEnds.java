package pivm.cli.laws;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import pivm.assistant.AssistantTools;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.ClusterApi;
import pivm.server.service.ClusterService;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageRequest;
import pivm.simulator.Simulation;

/** Asks the assistants' tools and the web page about a scene. */
final class OtherFrontEnds {
  private OtherFrontEnds() {}

  static String tool(Scene scene, String name, Json.Obj arguments) {
    try (var tools = new AssistantTools(workspace(scene), "test", TimeSource.system())) {
      String answer = tools.call("gemini-cli", name, arguments).text();
      scene.note("tool " + name + " " + JsonText.write(arguments));
      scene.note(answer.indent(4).stripTrailing());
      return answer;
    } catch (InterruptedException stopped) {
      throw new IllegalStateException(stopped);
    }
  }

  /** Asks the service behind the page, as root. Only the simulator's password is known. */
  static <T> T page(Scene scene, BiFunction<ClusterService, LoggedInUser, T> question) {
    return page(scene, workspace(scene), question::apply);
  }

  /** Sends a form that edits the manifests of a cluster that follows git. */
  static String propose(Scene scene, EntryEditRequest form) {
    return followed(scene, (api, root) -> api.proposals().propose(root, form).sentence());
  }

  /** Asks the page of a cluster that follows git. */
  static <T> T followed(Scene scene, BiFunction<ClusterService, LoggedInUser, T> question) {
    String folder = scene.manifests.toString();
    return page(
        scene,
        new Workspace(
            scene.manifests,
            scene.manifests,
            scene.manifests,
            scene.environment(),
            Map.of(),
            _ -> {}),
        (api, root) -> {
          api.proposeBy(
              new GitProposals(
                  workspace(scene, "PIVM_GITOPS_URL", folder), "test", TimeSource.system()));
          return question.apply(api, root);
        });
  }

  /** Asks the page on the git agent's machine. */
  static <T> T besideAgent(Scene scene, BiFunction<ClusterService, LoggedInUser, T> question) {
    ManagedCluster cluster = new ManagedClusters(workspace(scene)).one();
    try {
      return page(
          scene,
          FollowedManifests.of(cluster).shown(),
          (api, root) -> {
            api.proposeBy(new GitProposals(cluster.settings(), "test", TimeSource.system()));
            return question.apply(api, root);
          });
    } catch (InterruptedException stopped) {
      throw new IllegalStateException(stopped);
    }
  }

  private static <T> T page(
      Scene scene, Workspace workspace, BiFunction<ClusterApi, LoggedInUser, T> question) {
    try (var api =
        new ClusterApi(
            actor ->
                ClusterManager.open(
                    workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
            ConfiguredEndpoints.named(workspace),
            "test",
            TimeSource.system())) {
      T answer =
          question.apply(
              api,
              Objects.requireNonNull(api.login("root@pam", Simulation.PASSWORD, "").visitor()));
      scene.note("page");
      scene.note("    " + answer);
      return answer;
    }
  }

  /** Returns the guests that are on hold. */
  static Set<Integer> holds(Scene scene) {
    var caller = new ManagerCaller(new Actor.Human("anna"), "test", NetworkConfirmation.NOBODY);
    try (var manager = ClusterManager.open(workspace(scene), caller)) {
      return manager.books().holds().keySet();
    }
  }

  private static Workspace workspace(Scene scene, String... variables) {
    return new Workspace(
        scene.home(), scene.home(), scene.home(), scene.environment(variables), Map.of(), _ -> {});
  }

  /**
   * Asks the tool for one change, and forgets its plan, which the same call would otherwise return.
   */
  static String change(
      Scene scene, String action, ResourceKind<?> kind, String id, List<String> fields) {
    SavedFiles state = SavedFiles.of(scene.manifests.resolveSibling("state"));
    String answer = tool(scene, "plan_change", changes(action, kind.entry(), id, fields));
    state.restore();
    return answer;
  }

  /** Returns the arguments of {@code plan_change}. */
  static Json.Obj changes(String action, String kind, String id, List<String> fields) {
    Json.Obj change =
        Json.object()
            .put("action", action)
            .put("kind", kind)
            .put("id", id)
            .put("set", Json.array(fields.stream().map(Json::of).toList()))
            .build();
    return Json.object().put("changes", Json.array(List.of(change))).build();
  }

  /** Returns what the page's form for an action sends. */
  static PageRequest form(Action action, String object, List<String> values) {
    return new PageRequest(
        action, object, action.is(Action.Trait.SWITCHES_POWER) ? "4h" : String.join(" ", values));
  }

  /** Returns the arguments of {@code plan_task}. */
  static Json.Obj task(Action action, String object, List<String> values) {
    Json.Builder task =
        Json.object()
            .put("task", action.task())
            .put("targets", Json.array(List.of(Json.of(object))));
    List<Parameter> parameters =
        action.parameters().stream().filter(one -> !one.field().isEmpty()).toList();
    for (int i = 0; i < values.size(); i++) {
      task.put(parameters.get(i).field(), values.get(i));
    }
    return task.build();
  }
}
