package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/** Unpacks a kit's manifests as they were, edits included, inside their repository. */
record RepositoryRestore(Kit kit, Consumer<String> remarks) {
  /** Marks a folder that is only partly unpacked. */
  private static final String UNFINISHED = ".pivm-unpacking";

  Path into(Path target) throws IOException, InterruptedException {
    KitSummary.Repository repository = kit.summary().repository();
    Path folder = target.resolve(repository == null ? "" : repository.folder()).normalize();
    if (!kit.hasManifests() || !folder.startsWith(target)) {
      throw new PivmException(
          ExitCode.FAILED, "The kit has no manifests. Use a clone of the repository.");
    }
    Path mark = target.resolve(UNFINISHED);
    OwnerOnly.makeFolder(target);
    if (!Files.exists(mark) && !isEmpty(target)) {
      if (isUnpacked(folder)) {
        return folder;
      }
      throw new PivmException(
          ExitCode.FAILED, target + " isn't empty. Name a new folder. Nothing was changed.");
    }
    Files.writeString(mark, "");
    kit.files().writeMissing(KitFiles.MANIFESTS, folder);
    if (repository != null && kit.files().has(KitFiles.BUNDLE)) {
      try {
        history(target, folder, repository);
      } catch (IOException failed) {
        remarks.accept(
            "The manifests are unpacked without their history: "
                + failed.getMessage()
                + ". If git is missing, install it and unpack again.");
        return folder;
      }
    }
    Files.delete(mark);
    return folder;
  }

  private static boolean isEmpty(Path folder) throws IOException {
    try (Stream<Path> inside = Files.list(folder)) {
      return inside.findAny().isEmpty();
    }
  }

  private boolean isUnpacked(Path folder) throws IOException {
    for (String name : kit.files().below(KitFiles.MANIFESTS)) {
      Path file = folder.resolve(name);
      if (!Files.isRegularFile(file)
          || !Arrays.equals(
              Files.readAllBytes(file), kit.files().bytes(KitFiles.MANIFESTS + name))) {
        return false;
      }
    }
    return true;
  }

  private void history(Path target, Path folder, KitSummary.Repository repository)
      throws IOException, InterruptedException {
    git(target, "init", "--quiet");
    Path bundle = target.resolve(".git").resolve(KitFiles.BUNDLE);
    OwnerOnly.replace(bundle, kit.files().bytes(KitFiles.BUNDLE));
    git(target, "bundle", "unbundle", bundle.toString());
    Files.delete(bundle);
    git(target, "symbolic-ref", "HEAD", "refs/heads/" + repository.branch());
    git(target, "update-ref", "--", "HEAD", repository.commit());
    git(target, "reset", "--quiet");
    Set<Path> deleted =
        repository.deleted().stream().map(folder::resolve).collect(Collectors.toSet());
    String others =
        Stream.of(git(target, "ls-files", "-z", "--deleted").split("\0", -1))
            .filter(name -> !name.isBlank() && !deleted.contains(target.resolve(name)))
            .collect(Collectors.joining("\0"));
    git(target, others, List.of("checkout-index", "-z", "--stdin"));
    if (!repository.url().isEmpty()) {
      git(target, "config", "--", "remote.origin.url", repository.url());
      git(target, "config", "remote.origin.fetch", "+refs/heads/*:refs/remotes/origin/*");
      String branch = "branch." + repository.branch();
      git(target, "config", branch + ".remote", "origin");
      git(target, "config", branch + ".merge", "refs/heads/" + repository.branch());
    }
  }

  private static String git(Path folder, String... words) throws IOException, InterruptedException {
    return git(folder, null, List.of(words));
  }

  private static String git(Path folder, @Nullable String input, List<String> words)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("git", "-C", folder.toString(), "--git-dir=.git"));
    command.addAll(words);
    NodeShell.Result result = CommandRunner.local(null).run(command, input, _ -> {});
    if (!result.ok()) {
      throw new IOException(result.errors().strip());
    }
    return result.output();
  }
}
