package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.run.history.History;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.Store;
import pivm.proxmox.command.CommandRunner;

/**
 * Lists what {@code --purge} will permanently delete and requires confirmation of that exact list.
 */
final class PurgePreflight {
  private final Machine machine;
  private final InstallLayout layout;

  PurgePreflight(Machine machine) {
    this.machine = machine;
    this.layout = machine.layout();
  }

  /**
   * Returns the folders that will be deleted along with their contents: the folders created by
   * set-up, and PIVM's state folder.
   */
  List<Path> folders() {
    List<Path> folders = new ArrayList<>();
    for (SetupRecord.Entry entry : machine.setupRecord().entries()) {
      boolean isPurged =
          entry.name().equals(layout.install()) || entry.name().equals(layout.logs());
      if (entry.what().equals("folder") && isPurged && Files.exists(layout.at(entry.name()))) {
        folders.add(layout.at(entry.name()));
      }
    }
    if (Files.exists(layout.stateFolder())) {
      folders.add(layout.stateFolder());
    }
    return folders;
  }

  String text() throws IOException {
    var text = new StringBuilder("Pre-flight check: the following will be deleted permanently\n");
    for (Path folder : folders()) {
      List<String> files = files(folder);
      text.append("  ")
          .append(folder)
          .append("  ")
          .append(CountedNouns.of(files.size(), "file"))
          .append('\n');
    }
    int runs = new History(new FileStore(layout.stateFolder())).runs().size();
    for (Store cluster : FileStores.all(layout.stateFolder())) {
      runs += new History(cluster).runs().size();
    }
    text.append("  history  ").append(CountedNouns.of(runs, "run")).append('\n');
    Path tree = layout.at(layout.install());
    if (Files.exists(tree.resolve(".git"))) {
      text.append("  git      ").append(git(tree)).append('\n');
    }
    return text.toString();
  }

  /** Describes changes and commits that exist only in this repository. */
  private static String git(Path tree) throws IOException {
    String changed = output(tree, "status", "--porcelain");
    String unpushed = output(tree, "log", "--oneline", "--branches", "--not", "--remotes");
    return CountedNouns.of(changed.lines().count(), "file")
        + " changed or added since the last commit, "
        + CountedNouns.of(unpushed.lines().count(), "commit")
        + " that no other repository has";
  }

  private static String output(Path tree, String... words) throws IOException {
    var command = new ArrayList<>(List.of("git", "-C", tree.toString()));
    command.addAll(List.of(words));
    try {
      return CommandRunner.local(null).run(command).output();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  /**
   * Lists the files with their sizes and times. Omits the lock file and the setup record, because
   * they change each time the command runs.
   */
  private List<String> files(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    List<String> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(file -> !Files.isDirectory(file)).sorted().toList()) {
        if (!file.startsWith(layout.stateFolder()) || !file.endsWith("pivm.lock")) {
          var facts =
              Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
          files.add(file + " " + facts.size() + " " + facts.lastModifiedTime());
        }
      }
    }
    return List.copyOf(files);
  }

  /** Returns a confirmation ID, which becomes invalid as soon as a file in the folders changes. */
  private String id() throws IOException {
    var digest = new TextDigest();
    for (Path folder : folders()) {
      for (String file : files(folder)) {
        digest.add(file);
      }
    }
    return digest.hex(4);
  }

  /**
   * Asks the user to type the folder's name, or accepts the confirmation ID that the command
   * printed earlier.
   */
  boolean confirmed(CommandCall call) throws IOException {
    String id = id();
    String given = call.parsed().text("--confirm");
    if (id.equals(given)) {
      return true;
    }
    if (given != null) {
      call.printProgress(
          "\nThe id " + given + " is no longer valid, because the files have changed.");
    }
    String typed =
        new Prompt(call)
            .answer(
                "\nType "
                    + layout.install()
                    + " to remove all of it, or anything else to decline: ");
    if (layout.install().equals(typed)) {
      return true;
    }
    call.printProgress(
        typed != null
            ? "Declined. Nothing was changed."
            : "\nNothing was changed: this needs your approval. Run the same command with"
                + " --confirm "
                + id);
    return false;
  }
}
