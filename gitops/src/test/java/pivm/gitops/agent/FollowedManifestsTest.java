package pivm.gitops.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.PivmException;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.FileStore;

class FollowedManifestsTest {
  @TempDir Path folder;

  /** Its first commit may wait for the maintenance window, or be in error. */
  @Test
  void aClusterIsShownBeforeItsFirstCommitIsApplied() throws Exception {
    Files.writeString(folder.resolve("variables.json"), "{}\n");
    Map<String, String> environment =
        Map.of(
            "PIVM_GITOPS_URL", folder.resolve("work").toString(),
            "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    var settings = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
    var store = new FileStore(folder.resolve("store"));
    Workspace shown = new FollowedManifests(settings, store).shown();
    assertThat(GuestManifests.of(shown).files())
        .hasSize(1)
        .allSatisfy(file -> assertThat(file).hasContent("[]"));
    assertThatThrownBy(() -> new FollowedManifests(settings, store).applied().workspace())
        .isInstanceOf(PivmException.class)
        .hasMessageContaining("No commit has been applied yet");
  }
}
