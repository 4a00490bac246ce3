package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.testing.Longest;

/** If any manifest in a commit has an error, nothing of the commit is applied. */
@Tag("long")
class CommitErrorsTest extends FollowedScene {
  static final List<ResourceKind<?>> OTHERS =
      ResourceKinds.ALL.stream().filter(kind -> !kind.equals(ResourceKinds.GUESTS)).toList();

  @BeforeEach
  void good() throws Exception {
    commit("Good", memory(100, 640), memory(102, 640));
    follow();
    look(ExitCode.DONE);
  }

  /**
   * The last three values are valid for guests that already have them, which only the cluster
   * shows.
   */
  @ParameterizedTest
  @Longest
  @ValueSource(
      strings = {
        "\"memory\": \"viel\"",
        "\"cores\": \"zwei\"",
        "\"options\": {\"onboot\": \"vielleicht\"}",
        "\"options\": {\"memroy\": 5}",
        "\"state\": \"stopped\", \"ha\": {\"state\": \"started\"}"
      })
  void aWrongValueHoldsBackAllOfItsCommit(String wrong) throws Exception {
    commit("Half wrong", CONTAINER.formatted(100, wrong), memory(102, 768));
    assertThat(look(ExitCode.BAD_MANIFEST).out())
        .contains("\"Half wrong\" by Anna was not applied", "proxmox_dsc_state.json:1:");
    assertThat(memoryOf(102)).isEqualTo("640");

    commit("Mended", memory(100, 640), memory(102, 768));
    look(ExitCode.DONE);
    assertThat(memoryOf(102)).isEqualTo("768");
  }

  @ParameterizedTest
  @Longest
  @FieldSource("OTHERS")
  void soDoesAnErrorInAnyOtherManifest(ResourceKind<?> kind) throws Exception {
    git.write(kind.path(), "{\"no_such_field\": 1}");
    commit("Half wrong", memory(100, 640), memory(102, 768));
    assertThat(look(ExitCode.BAD_MANIFEST).out())
        .contains("\"Half wrong\" by Anna was not applied", kind.path());
    assertThat(memoryOf(102)).isEqualTo("640");
  }

  /**
   * Values that Proxmox accepted from another user are valid even if PIVM's tables don't contain
   * them.
   */
  @Test
  void whatTheGuestHasAlreadyIsNoError() throws Exception {
    byHand(100, "hookscript2", "local:snippets/own.pl");
    String known = "\"memory\": 640, \"options\": {\"hookscript2\": \"local:snippets/own.pl\"}";
    commit("Adopt it", CONTAINER.formatted(100, known), memory(102, 768));
    look(ExitCode.DONE);
    assertThat(memoryOf(102)).isEqualTo("768");

    // Another user's change counts as drift and doesn't block commits for other guests.
    byHand(100, "hookscript2", "local:snippets/other.pl");
    commit("Go on", CONTAINER.formatted(100, known), memory(102, 896));
    pivm().run("gitops", "run", "--once");
    assertThat(memoryOf(102)).isEqualTo("896");
  }

  @Test
  void nothingOfItIsFollowedFromTheBeginningEither() throws IOException, InterruptedException {
    run(ExitCode.DONE, "gitops", "disable", "--yes");
    commit("Half wrong", CONTAINER.formatted(100, "\"memory\": \"viel\""), memory(102, 768));
    InProcess.Result refused =
        run(ExitCode.BAD_MANIFEST, "gitops", "enable", git.folder().toString(), "--yes");
    assertThat(refused.err()).contains("lxc 100: memory is 'viel'");
  }
}
