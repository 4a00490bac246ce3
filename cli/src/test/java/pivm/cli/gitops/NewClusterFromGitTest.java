package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.ExitCode;
import pivm.engine.plan.identity.IdentityFile;

class NewClusterFromGitTest extends FollowedScene {
  @Test
  void theAgentWaitsUntilAPersonAcceptsTheCluster() throws Exception {
    git.write(IdentityFile.PATH, IdentityFile.text(List.of("ab".repeat(32))));
    commit("Give it room", memory(100, 640));
    follow();
    assertThat(pivm().run("gitops", "run", "--once").out()).contains("pivm rebuild");
    assertThat(memoryOf(100)).isEqualTo("512");

    run(ExitCode.DONE, "cluster", "accept", "--yes", "--manifest", git.folder().toString());
    git.commit("Accept the cluster");
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("640");
  }
}
