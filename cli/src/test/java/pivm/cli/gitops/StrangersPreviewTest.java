package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.Plan;
import pivm.gitops.agent.MergePreview;

/** The plan for a pull request whose author may not write to the repository. */
class StrangersPreviewTest extends FollowedScene {

  @Test
  void aNewGuestMayJoinAPoolThatTheSameCommitDeclares() throws Exception {
    commit("Begin");
    Files.writeString(folder.resolve("variables.json"), "{}");
    var variables = new HashMap<>(environment());
    variables.put("PIVM_GITOPS_URL", git.folder().toString());
    var preview =
        MergePreview.of(
            new Workspace(folder, folder, folder, variables, Map.of(), _ -> {}), "test");
    var before = preview.newest();
    git.write("cluster/pools.json", "{\"pools\": [{\"id\": \"blogs\"}]}");
    commit(
        "Add a blog",
        """
        {"type": "lxc", "vmid": 210, "hostname": "blog", "pool": "blogs", "storage": "local-lvm:2",
         "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"}
        """);

    Plan plan = Objects.requireNonNull(preview.planUntrusted(before, preview.newest())).plan();

    assertThat(plan.obstacles()).isEmpty();
    assertThat(plan.steps()).isNotEmpty();
  }
}
