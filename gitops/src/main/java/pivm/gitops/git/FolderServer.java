package pivm.gitops.git;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import pivm.engine.store.secret.ThisUser;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.command.ServiceSandbox;
import pivm.proxmox.command.WriteAccess;

/**
 * Builds the server-side git commands for a repository in a local folder. Git refuses to serve
 * another user's repository, because that user's hooks and settings could run as the caller.
 */
final class FolderServer {
  private static final int ROOT = 0;

  /**
   * Reading from a repository doesn't run hooks or configured commands, so it is enough to mark the
   * folder as safe.
   */
  static List<String> toRead(RepositoryAddress address) {
    return isOthers(address)
        ? List.of("--upload-pack=GIT_NO_LAZY_FETCH=1 git -c safe.directory='*' upload-pack")
        : List.of();
  }

  /**
   * A push can trigger hooks. If the caller is root, git runs as the folder's owner, who then owns
   * the new files. For other callers, hooks are disabled.
   */
  static List<String> toWrite(RepositoryAddress address) {
    return receiving(address, unit(address, () -> folder(address)), "");
  }

  /**
   * Variant that also updates the files of a checked-out branch, unless somebody has edited them.
   */
  static List<String> toMerge(RepositoryAddress address) {
    return address.host().isEmpty()
        ? receiving(
            address,
            unit(address, () -> Path.of(address.path())),
            " -c receive.denyCurrentBranch=updateInstead")
        : List.of();
  }

  private static List<String> receiving(RepositoryAddress address, String unit, String settings) {
    if (!isOthers(address)) {
      return (unit + settings).isEmpty()
          ? List.of()
          : List.of("--receive-pack=" + unit + "git" + settings + " receive-pack");
    }
    Path folder = folder(address);
    String git =
        ThisUser.isRoot()
            ? "setpriv --reuid=%d --regid=%d --clear-groups git"
                .formatted(id(folder, "uid"), id(folder, "gid"))
            : "git -c safe.directory='*' -c core.hooksPath=/dev/null";
    return List.of("--receive-pack=" + unit + git + settings + " receive-pack");
  }

  /** Returns the words that let a command write to a folder that is read-only for a service. */
  private static String unit(RepositoryAddress address, Supplier<Path> folder) {
    if (!address.host().isEmpty() || !ServiceSandbox.confinesThisProcess()) {
      return "";
    }
    return new ServiceSandbox.CommandUnit(WriteAccess.to(folder.get().toString()))
        .running(List.of("env", "GIT_CONFIG_NOSYSTEM=1")).stream()
            .map(word -> NodeCommand.quoted(word) + " ")
            .collect(Collectors.joining());
  }

  private static boolean isOthers(RepositoryAddress address) {
    return address.host().isEmpty()
        && Files.exists(folder(address))
        && id(folder(address), "uid") != ThisUser.number();
  }

  /** Returns the .git folder if the address is a working tree, and otherwise the folder itself. */
  private static Path folder(RepositoryAddress address) {
    Path inside = Path.of(address.path()).resolve(".git");
    return Files.isDirectory(inside) ? inside : Path.of(address.path());
  }

  private static int id(Path file, String kind) {
    try {
      return (Integer) Files.getAttribute(file, "unix:" + kind);
    } catch (IOException | UnsupportedOperationException hidden) {
      return ROOT;
    }
  }

  private FolderServer() {}
}
