package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.ExitCode;
import pivm.engine.testing.DirectApi;

/** The agent refuses commits that have errors or would exceed its authority. */
@Tag("user")
class RefusedCommitsTest extends FollowedScene {
  /** An error may persist for days while other users change the cluster. */
  @Test
  void besideAnErrorItIsToldWhatDiffers() throws Exception {
    commit("One", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    byHand(100, 900);
    commit("Wrong", memory(100, 640), "{\"type\": \"lxc\"}");
    assertThat(look(ExitCode.BAD_MANIFEST).out())
        .contains("\"Wrong\" by Anna was not applied", "1 guest differs from git");
  }

  @Test
  void anErrorInAManifestAppliesNothingOfItsCommit() throws Exception {
    commit("Good", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    String entry =
        "{\"type\": \"lxc\", \"vmid\": 210, \"hostname\": \"shop\", \"memory\": \"8 gigs\","
            + " \"template\": \"local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst\"}";
    commit("Bad", memory(100, 768), entry);
    String error = "lxc 210 shop: memory is '8 gigs'";
    assertThat(look(ExitCode.BAD_MANIFEST).out())
        .contains("\"Bad\"", "proxmox_dsc_state.json:", error);
    // The most urgent problem comes first, with the same text for everyone.
    assertThat(pivm().run("gitops", "status").out().lines().findFirst().orElse(""))
        .contains("\"Bad\" by Anna was not applied", error);
    assertThat(pivm().run("status").out().lines().findFirst().orElse(""))
        .contains("\"Bad\" by Anna was not applied", error);
    assertThat(memoryOf(100)).isEqualTo("640");
    commit("Mended", memory(100, 768));
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
  }

  @Test
  void aRewrittenBranchIsOnlyFollowedOnceAPersonSaysSo() throws Exception {
    commit("First", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    commit("Second", memory(100, 768));
    look(ExitCode.DONE);
    git.run("reset", "-q", "--hard", "HEAD~1");
    assertThat(look(ExitCode.BAD_MANIFEST).out()).contains("was rewritten", "pivm gitops resume");
    assertThat(memoryOf(100)).isEqualTo("768");

    pivm().run("gitops", "resume", git.head().substring(0, 7));
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("640");
  }

  @Test
  void aRepositoryNeverActsAsRootOfANode() throws Exception {
    commit("First", memory(100, 640));
    follow();
    var node = new HashMap<>(pivm().environment());
    node.put(
        "PATH",
        DirectApi.nodeCommands(simulation, folder.resolve("bin")) + ":" + System.getenv("PATH"));
    node.put("PIVM_PROXMOX_PMXCFS", simulation.clusterFilesystem(folder.resolve("pve")).toString());
    node.put("PIVM_PROXMOX_VIA", "cli");
    InProcess root = pivm().with(Map.copyOf(node));
    InProcess.Result enabled = root.run("gitops", "enable", git.folder().toString(), "--yes");
    assertThat(enabled.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(enabled.err()).contains("as root, a commit could do anything");
    assertThat(root.run("gitops", "run", "--once").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("512");
  }

  @Test
  void anErrorThatIsOnlySeenLaterDoesNotHoldUpWhatMendsIt() throws Exception {
    commit("First", memory(100, 640));
    follow();
    assertThat(pivm().run("gitops", "status").out()).doesNotContain("1970-", "Jan 1970");
    look(ExitCode.DONE);
    String first = git.head();
    try (var files = Files.walk(folder.resolve("state/gitops"))) {
      Path tree = files.filter(file -> file.endsWith(first)).findFirst().orElseThrow();
      Files.writeString(tree.resolve("compute/guest/proxmox_dsc_state.json"), "[{}]");
    }
    commit("Mended", memory(100, 768));
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");

    git.run("commit", "-q", "--amend", "-m", "Rewritten");
    look(ExitCode.BAD_MANIFEST);
    try (var files = Files.walk(folder.resolve("state/gitops"))) {
      assertThat(files.anyMatch(file -> file.endsWith("refs/kept/applied"))).isTrue();
    }
  }

  @Test
  void anEmptiedRepositoryRemovesNothing() throws Exception {
    commit("First", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    commit("Nothing");
    assertThat(look(ExitCode.BAD_MANIFEST).out()).contains("declares no guests at all");
    git.run("rm", "-rq", "compute");
    git.write("README.md", "empty\n");
    git.commit("No folder");
    assertThat(look(ExitCode.BAD_MANIFEST).out()).contains("there is no compute/guest");
    assertThat(memoryOf(100)).isEqualTo("640");
  }

  @Test
  void settingsInTheRepositoryCountForNothing() throws Exception {
    git.write("variables.json", "{\"proxmox\": {\"endpoint\": \"https://203.0.113.1:8006\"}}\n");
    commit("First", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("640");
    assertThat(List.of(folder.resolve("state").toFile().list())).isNotEmpty();
  }
}
