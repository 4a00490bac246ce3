package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;

/** The suggestions of the Tab key. */
class CompletionTest {
  @TempDir Path folder;

  @BeforeEach
  void declare() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": "401-402", "hostname": "web-{vmid-400}", "template": "EXISTING"},
         {"type": "vm", "vmid": 210, "hostname": "db", "template": "EXISTING"}]
        """);
  }

  private List<String> offered(String line) {
    InProcess.Result result = InProcess.in(folder).run("completion", "words", line);
    return result.out().lines().toList();
  }

  @Test
  void guestsAreOfferedByNumberAndNameWhereACommandTakesThem() {
    assertThat(offered("guest start "))
        .containsExactly("210", "401", "402", "db", "web-1", "web-2");
    assertThat(offered("guest start web-1 4")).containsExactly("401", "402");
    assertThat(offered("plan ")).contains("web-1", "images");
    assertThat(offered("guest show w")).containsExactly("web-1", "web-2");
    assertThat(offered("rollback --to before w")).containsExactly("web-1", "web-2");
    assertThat(offered("rollback --to ")).isEmpty();
    assertThat(offered("guest add ")).isEmpty();
    assertThat(offered("nonsense ")).isEmpty();
  }

  @Test
  void fieldsFollowTheGuest() {
    assertThat(offered("guest set 210 mem")).containsExactly("memory=");
    assertThat(offered("guest set 210 "))
        .contains("options.", "cloud_init.")
        .doesNotContain("vmid=");
    assertThat(offered("guest set 210 memory = 2048 options.onb"))
        .containsExactly("options.onboot=");
    assertThat(offered("guest set 210 memory = ")).isEmpty();
  }

  /** The script only queries PIVM if it has no suggestions of its own. */
  @Test
  void theShellOffersThem() throws IOException, InterruptedException {
    Files.writeString(
        folder.resolve("completion"), InProcess.in(folder).run("completion", "bash").out());
    String tab =
        """
        source completion
        pivm() { printf '%s\\n' "$3|"; }
        press() { COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMPREPLY=(); _pivm_names; echo "${COMPREPLY[@]}"; }
        press pivm guest start w
        press pivm guest sta
        press pivm plan --detailed
        COMP_WORDS=(pivm guest set 210 mem) COMP_CWORD=4 COMPREPLY=()
        pivm() { echo memory=; }
        _pivm_spaced; echo "[${COMPREPLY[0]}]"
        COMP_WORDS=(pivm guest sta) COMP_CWORD=2 COMPREPLY=()
        _pivm_spaced; echo "[${COMPREPLY[0]}]"
        """;
    Process bash = new ProcessBuilder("bash", "-c", tab).directory(folder.toFile()).start();
    String shown = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shown.lines())
        .containsExactly("guest start w|", "start", "--detailed-exitcode", "[memory=]", "[start ]");
    assertThat(bash.waitFor()).isZero();
  }
}
