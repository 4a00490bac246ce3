package pivm.cli.laws;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import pivm.assistant.AssistantTools;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.connection.ConfiguredEndpoints;
import pivm.engine.workers.network.NetworkConfirmation;
import pivm.engine.workspace.Workspace;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.ClusterApi;
import pivm.server.service.ClusterService;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.LoggedInUser;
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

  private static Workspace workspace(Scene scene, String... variables) {
    return new Workspace(
        scene.home(), scene.home(), scene.home(), scene.environment(variables), Map.of(), _ -> {});
  }

  /**
   * Asks the tool for one change, and forgets its plan, which the same call would otherwise return.
   */
  static String change(
      Scene scene, String action, ResourceKind<?> kind, String id, List<String> fields) {
    Json.Obj change =
        Json.object()
            .put("action", action)
            .put("kind", kind.entry())
            .put("id", id)
            .put("set", Json.array(fields.stream().map(Json::of).toList()))
            .build();
    SavedFiles state = SavedFiles.of(scene.manifests.resolveSibling("state"));
    String answer =
        tool(
            scene,
            "plan_change",
            Json.object().put("changes", Json.array(List.of(change))).build());
    state.restore();
    return answer;
  }
}
