package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;

/** The commit that the build records for {@code pivm version}. */
class CommitScriptTest {
  @TempDir Path folder;

  private String sh(String script) throws Exception {
    return Launched.in(folder)
        .run("sh", "-ec", script, Launched.ROOT.toString())
        .ends(ExitCode.DONE)
        .out()
        .strip();
  }

  @Test
  void aCloneAndItsArchiveNameTheSameCommit() throws Exception {
    // These sources may come from git archive themselves.
    String script =
        Files.readString(Launched.ROOT.resolve("packaging/commit.sh"))
            .replaceFirst("commit='[^']+'", "commit='\\$Format:%H\\$'");
    SafeFile.write(folder.resolve("packaging/commit.sh"), script);
    assertThat(sh("sh packaging/commit.sh")).isEmpty();
    String commit =
        sh(
            """
            cp "$0/.gitattributes" .
            git init -q; git add .gitattributes packaging
            git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -qm one
            git archive --prefix=copy/ HEAD | tar -x
            git rev-parse --short=12 HEAD
            """);
    assertThat(sh("sh packaging/commit.sh")).isEqualTo(commit);
    assertThat(sh("echo >>.gitattributes; sh packaging/commit.sh")).isEqualTo(commit + "-modified");
    assertThat(sh("sh copy/packaging/commit.sh")).isEqualTo(commit);
  }
}
