package pivm.cli.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.cli.CommandLineInterface;
import pivm.cli.plan.ChangesCommand;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Checkout;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;

/** {@code pivm init}: creates a manifest folder. */
public final class InitCommand implements Command {
  private static final int MOST_NAMED = 4;

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("FOLDER", 0, 1, "the folder (default: the current one)")
        .value(
            "--storage",
            "ID",
            "storage for the disks of new guests (defaults.storage in the manifest)")
        .flag("--import", "also import all guests of the cluster")
        .flag("--no-git", "don't create a git repository")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> named = call.parsed().parameters();
    Path folder =
        named.isEmpty()
            ? call.shell().directory()
            : call.shell().directory().resolve(named.getFirst()).normalize();
    call.stopIfDryRun("create the missing manifests and schemas in " + folder);
    var created = new ArrayList<String>();
    boolean hasManifest = Files.exists(folder.resolve(ManifestTree.GUESTS));
    boolean isNew = !folder.equals(Workspace.treeAbove(folder));
    String storage = hasManifest ? null : new StorageQuestion(call).answer();
    for (ManifestTree.Item item : ManifestTree.items(call.shell(), storage, folder)) {
      make(folder, item, created);
    }
    if (isNew) {
      new Checkout(call.workspace().at(folder, Map.of("--manifest", folder.toString()))).markNew();
    }
    if (created.size() > MOST_NAMED) {
      String files =
          hasManifest ? created.size() + " missing files" : "empty manifests, schemas for editors";
      created.clear();
      created.add(files);
    }
    if (!call.parsed().has("--no-git") && !Files.exists(folder.resolve(".git"))) {
      git(folder, created);
    }
    call.output()
        .line(
            created.isEmpty()
                ? folder + " is already complete."
                : "Created in " + folder + ": " + String.join(", ", created));
    if (hasManifest) {
      EditorFiles.noteOutdated(call, folder);
    }
    ChangesCommand.beginRecord(call, call::connected);
    if (call.parsed().has("--import")) {
      return new CommandLineInterface(call.shell().in(folder)).run("import");
    }
    call.output()
        .line(
            "Next: pivm import, or declare guests in "
                + GuestManifests.FOLDER
                + "/"
                + GuestManifests.FILE);
    return ExitCode.DONE;
  }

  private static void make(Path folder, ManifestTree.Item item, List<String> created)
      throws IOException {
    Path file = folder.resolve(item.name());
    if (!Files.exists(file)) {
      SafeFile.write(file, item.text());
      if (item.executable()) {
        file.toFile().setExecutable(true, false);
      }
      created.add(item.name());
    }
  }

  private static void git(Path folder, List<String> created) throws InterruptedException {
    try {
      Process git =
          new ProcessBuilder("git", "init", "--quiet", "--initial-branch=main", folder.toString())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (git.waitFor() == 0) {
        created.add("a git repository");
      }
    } catch (IOException absent) {
      created.add("no git repository, because git is not installed");
    }
  }
}
