package pivm.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A git repository and a user working in it. */
public record GitFolder(Path folder) {

  public static GitFolder in(Path folder) throws IOException, InterruptedException {
    var git = new GitFolder(Files.createDirectories(folder));
    git.run("init", "-q", "-b", "main");
    return git;
  }

  void write(String file, String text) throws IOException {
    Path path = folder.resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    Files.writeString(path, text);
  }

  public void commit(String message) throws IOException, InterruptedException {
    run("add", "-A");
    run("commit", "-q", "--allow-empty", "-m", message);
  }

  String head() throws IOException, InterruptedException {
    return run("rev-parse", "HEAD").strip();
  }

  public String run(String... words) throws IOException, InterruptedException {
    var command =
        new ArrayList<>(
            List.of(
                "git",
                "-c",
                "user.name=Anna",
                "-c",
                "user.email=anna@example.org",
                "-C",
                folder.toString()));
    command.addAll(List.of(words));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    // Fixed times, so that the commit ids shown in the documentation stay the same.
    builder.environment().put("GIT_AUTHOR_DATE", "2026-12-01T09:00:00Z");
    builder.environment().put("GIT_COMMITTER_DATE", "2026-12-01T09:00:00Z");
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + ": " + said);
    }
    return said;
  }
}
