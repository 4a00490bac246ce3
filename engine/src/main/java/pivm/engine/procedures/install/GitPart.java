package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/**
 * The git repository in the manifest folder.
 *
 * @param repository the URL to clone; null to create a new repository
 */
public record GitPart(Path place, String path, @Nullable String repository, CommandRunner commands)
    implements InstallPart {

  @Override
  public String type() {
    return "git";
  }

  @Override
  public String name() {
    return path;
  }

  @Override
  public boolean kept() {
    return true;
  }

  @Override
  public Inspection inspect() throws IOException {
    if (Files.exists(place.resolve(".git"))) {
      return Inspection.of(State.THERE);
    }
    if (repository != null && Files.isDirectory(place)) {
      try (var inside = Files.newDirectoryStream(place)) {
        if (inside.iterator().hasNext()) {
          return new Inspection(
              State.BARRED, "it is not empty, so " + repository + " can't be cloned");
        }
      }
    }
    return run("--version") == null
        ? Inspection.of(State.MISSING)
        : new Inspection(State.BARRED, "git is not installed");
  }

  @Override
  public void make() throws IOException {
    String failed =
        repository == null
            ? run("init", "--quiet", "--initial-branch=main", place.toString())
            : run("clone", "--quiet", repository, place.toString());
    if (failed != null) {
      throw new IOException("git can't create a repository in " + path + ": " + failed);
    }
  }

  /** Runs git; returns the error message, or null on success. */
  private @Nullable String run(String... words) throws IOException {
    var command = new java.util.ArrayList<>(List.of("git"));
    command.addAll(List.of(words));
    try {
      NodeShell.Result result = commands.run(command);
      return result.ok() ? null : result.errors().strip();
    } catch (IOException absent) {
      return "git is not installed";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  /**
   * The repository is removed together with its folder; if the folder contains other files, the
   * folder and the repository are kept.
   */
  @Override
  public String remove() {
    return Files.exists(place.resolve(".git")) ? "it holds the history of the manifests" : "";
  }
}
