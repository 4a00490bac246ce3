package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitScene;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.server.manager.ClusterApi;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.LoggedInUser;
import pivm.server.service.RequestResult;

/** The same edit of a manifest by a command, on the page, by an assistant and as a proposal. */
class SameEditTest extends GitScene {
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String TEXT =
      """
      {
        // what all of them have
        "defaults": { "type": "lxc", "template": "EXISTING", "cores": 1 },
        "guests": [
          { "vmid": 100, "hostname": "ct100", "memory": 512 }, // the first one
          { "vmid": "102-103", "hostname": "ct{vmid}", "memory": 512, "options": { "onboot": 1 } }
        ]
      }
      """;

  private Path own;

  @BeforeEach
  void declare() throws IOException, InterruptedException {
    git.write(MANIFEST, TEXT);
    git.commit("First");
    run(ExitCode.DONE, "gitops", "enable", git.folder().toString(), "--yes");
    own = folder.resolve("own");
    Files.writeString(folder.resolve("variables.json"), "{}\n");
  }

  /** The manifest as each face would have it, or its refusal. */
  private SequencedMap<String, String> edited(int vmid, String... fields) throws Exception {
    var texts = new LinkedHashMap<String, String>();
    List<String> set = List.of(fields);
    texts.put("command", inFolder(vmid, set));
    texts.put("proposal", proposed(run("gitops", "propose", vmid, set)));
    texts.put("command in git", proposed(run("guest", "set", vmid, set)));
    texts.put("page", proposed(onPage(vmid, set)));
    texts.put("assistant", proposed(byAssistant(vmid, set)));
    return texts;
  }

  private String inFolder(int vmid, List<String> set) throws IOException {
    Path file = own.resolve(MANIFEST);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, TEXT);
    var environment = new HashMap<>(environment());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("own-state").toString());
    InProcess.Result result =
        InProcess.in(own).with(environment).run(words("guest", "set", vmid, set));
    return result.exit() == ExitCode.DONE ? Files.readString(file) : result.err();
  }

  private static String[] words(String first, String second, int vmid, List<String> set) {
    var words = new ArrayList<>(List.of(first, second, String.valueOf(vmid)));
    words.addAll(set);
    return words.toArray(String[]::new);
  }

  private String run(String first, String second, int vmid, List<String> set) {
    return pivm().run(words(first, second, vmid, set)).err();
  }

  private Workspace workspace(Map<String, String> more) {
    var environment = new HashMap<>(environment());
    environment.putAll(more);
    return new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
  }

  private String onPage(int vmid, List<String> set) throws IOException {
    Workspace followed = workspace(Map.of("PIVM_MANIFEST", git.folder().toString()));
    try (var page =
        new ClusterApi(
            actor ->
                ClusterManager.open(
                    followed, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
            ConfiguredEndpoints.named(followed),
            "test",
            TimeSource.system())) {
      page.proposeBy(
          new GitProposals(
              workspace(Map.of("PIVM_GITOPS_URL", git.folder().toString())),
              "test",
              TimeSource.system()));
      LoggedInUser root = Objects.requireNonNull(page.login("root@pam", "simulated", "").visitor());
      RequestResult result =
          page.proposals()
              .propose(root, new EntryEditRequest(EntryEditRequest.Kind.SET, vmid, set, ""));
      return result.sentence();
    }
  }

  private String byAssistant(int vmid, List<String> set) throws InterruptedException {
    Json.Obj change =
        Json.object()
            .put("action", "change")
            .put("kind", "guest")
            .put("id", String.valueOf(vmid))
            .put("set", Json.array(set.stream().map(Json::of).toList()))
            .build();
    try (var assistant = new AssistantTools(workspace(Map.of()), "test", TimeSource.system())) {
      return assistant
          .call(
              "gemini-cli",
              "plan_change",
              Json.object().put("changes", Json.array(List.of(change))).build())
          .text();
    }
  }

  /** The manifest of the only proposal, which is removed; or what was said instead. */
  private String proposed(String said) throws IOException, InterruptedException {
    String branch = git.run("for-each-ref", "--format=%(refname:short)", "refs/heads/pivm").strip();
    if (branch.isEmpty()) {
      return said;
    }
    String text = git.run("show", branch + ":" + MANIFEST);
    git.run("branch", "-q", "-D", branch);
    return text;
  }

  @Test
  void givesTheSameText() throws Exception {
    assertThat(edited(100, "memory=768", "options.onboot=1").values())
        .allSatisfy(text -> assertThat(text).contains("// the first one", "\"memory\": 768"))
        .containsOnly(inFolder(100, List.of("memory=768", "options.onboot=1")));
    assertThat(edited(102, "memory=1G").values())
        .allSatisfy(text -> assertThat(text).contains("\"except\"", "\"memory\": 1024"))
        .containsOnly(inFolder(102, List.of("memory=1G")));
  }

  @Test
  void isRefusedInTheSameWords() throws Exception {
    assertThat(edited(100, "cores=").values())
        .allSatisfy(said ->
            assertThat(said).contains("guest 100 inherits cores from", "Nothing was changed."));
    assertThat(edited(100, "memory=lots").values())
        .allSatisfy(
            said -> assertThat(said).contains("lxc 100 ct100: memory", "Nothing was changed."));
  }
}
