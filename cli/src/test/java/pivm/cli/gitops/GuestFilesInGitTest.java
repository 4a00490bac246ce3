package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.ExitCode;
import pivm.engine.model.inventory.TextDigest;

/** Cloud-init files in a repository that the cluster follows. */
class GuestFilesInGitTest extends FollowedScene {
  private String custom() {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(101)).config().get("cicustom", ""));
  }

  private String lookWithShell(ExitCode expected) throws IOException {
    var variables = new HashMap<>(environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("sim"))));
    InProcess.Result result = pivm().with(variables).run("gitops", "run", "--once");
    assertThat(result.exit()).as(result.toString()).isEqualTo(expected);
    return result.toString().replaceAll("\\s+", " ");
  }

  @Test
  void aCommitsHealthCommandIsNotRunInAPrivilegedContainer() throws Exception {
    String entry =
        "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"swap\": %d, \"health\": {\"command\": \"true\"}}";
    commit("Begin", entry.formatted(70));
    follow();
    assertThat(lookWithShell(ExitCode.DONE)).doesNotContain("privileged");
    byHand(100, "unprivileged", "0");
    commit("Swap", entry.formatted(71));
    assertThat(lookWithShell(ExitCode.DONE)).contains("isn't run in a privileged container");
  }

  @Test
  void aCommitThatOnlyEditsAFileChangesItsGuest() throws Exception {
    git.write("cloud/vendor.yaml", "#cloud-config\n");
    commit(
        "Begin",
        """
        {"type": "vm", "vmid": 101, "template": "EXISTING", "restart": "allowed",
         "cloud_init": {"vendor_data": "cloud/vendor.yaml"}}\
        """);
    follow();
    lookWithShell(ExitCode.DONE);
    assertThat(custom()).contains(TextDigest.of("#cloud-config\n", 16));

    git.write("cloud/vendor.yaml", "# {vmid}\n");
    git.commit("Edit the file");
    lookWithShell(ExitCode.DONE);

    assertThat(custom()).contains(TextDigest.of("# 101\n", 16));
  }
}
