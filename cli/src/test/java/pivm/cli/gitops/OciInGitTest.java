package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.GitScene;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.gitops.agent.MergePreview;
import pivm.simulator.LocalRegistry;

/** Commits for a container that follows an image. */
@Tag("long")
class OciInGitTest extends GitScene {
  private final LocalRegistry registry = new LocalRegistry();

  @AfterEach
  void closeRegistry() {
    registry.close();
  }

  @BeforeEach
  void start() throws Exception {
    registry.push(simulation.cluster(), "1", "1", "/one", "");
    registry.push(simulation.cluster(), "2", "2", "/two", "");
    commit("1", 512);
    run(ExitCode.DONE, "gitops", "enable", git.folder().toString(), "--yes");
    run(ExitCode.DONE, "gitops", "run", "--once");
  }

  private void commit(String tag, int memory) throws Exception {
    git.write(
        "compute/guest/proxmox_dsc_state.json",
        """
        [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "oci:%s", "memory": %d,
          "storage": "local-lvm:2", "state": "running", "image_updates": "allowed"}]
        """
            .formatted(registry.image(tag), memory));
    git.commit("Change web");
  }

  private Map<String, String> applied() {
    run(ExitCode.DONE, "gitops", "run", "--once");
    return simulation
        .cluster()
        .with(all -> Map.copyOf(Objects.requireNonNull(all.findGuest(210)).config().values()));
  }

  @Test
  void onlyACommitThatNamesAnotherImageReplacesTheRootDisk() throws Exception {
    registry.push(simulation.cluster(), "1", "moved", "/moved", "");
    commit("1", 768);
    assertThat(applied()).containsEntry("memory", "768").containsEntry("entrypoint", "/one");
    commit("2", 768);
    assertThat(applied()).containsEntry("entrypoint", "/two");
  }

  @Test
  void aStrangersPreviewShowsTheUpdateWithoutAskingTheRegistry() throws Exception {
    Files.writeString(folder.resolve("variables.json"), "{}");
    var variables = new HashMap<>(environment());
    variables.put("PIVM_GITOPS_URL", git.folder().toString());
    var preview =
        MergePreview.of(
            new Workspace(folder, folder, folder, variables, Map.of(), _ -> {}), "test");
    var before = preview.newest();
    commit("2", 512);
    var after = preview.newest();
    registry.requests().clear();
    assertThat(
            Objects.requireNonNull(preview.planUntrusted(before, after))
                .plan()
                .changes()
                .toString())
        .contains("root disk is replaced");
    assertThat(registry.requests()).isEmpty();
    assertThat(Objects.requireNonNull(preview.plan(before, after)).plan().changes().toString())
        .contains("2@" + LocalRegistry.digest("2").substring(7, 19));
  }
}
