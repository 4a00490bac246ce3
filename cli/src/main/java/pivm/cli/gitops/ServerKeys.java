package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.report.PrintableText;
import pivm.engine.store.OwnerOnly;
import pivm.gitops.git.GitAccess;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/** Manages PIVM's ssh key for git servers, and the accepted host keys. */
final class ServerKeys {
  private final CommandCall call;
  private final Prompt prompt;
  private final CommandRunner commands = CommandRunner.local(null);

  ServerKeys(CommandCall call, Prompt prompt) {
    this.call = call;
    this.prompt = prompt;
  }

  /** Returns the public key; creates the key pair if there is none. */
  String own(GitAccess access) throws IOException, InterruptedException {
    Path key = access.key();
    if (!Files.exists(key)) {
      OwnerOnly.makeFolder(key.toAbsolutePath().resolveSibling(""));
      run(null, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "pivm", "-f", key.toString());
    }
    return run(null, "ssh-keygen", "-y", "-f", key.toString()).strip();
  }

  /** Shows the key that the repository lacks, and waits until a person has added it. */
  void awaitDeployKey(String request, String key, RepositoryAddress address, GitException refused) {
    List<String> lines = List.of(request, "", "  " + key, "", "Usually at " + address.keysPage());
    if (!prompt.present()) {
      throw new PivmException(ExitCode.NOT_PERMITTED, lines, refused);
    }
    lines.forEach(call::printProgress);
    if (prompt.answer("\nPress Enter when you have added it. ") == null) {
      throw new PivmException(ExitCode.UNCONFIRMED, "Nothing was changed.");
    }
  }

  /**
   * Asks the user once to accept the server's host keys.
   *
   * @return true if they are accepted
   */
  boolean accepted(RepositoryAddress address, GitAccess access)
      throws IOException, InterruptedException {
    Path known = access.knownHosts();
    if (Files.exists(known)
        && commands
                .run(List.of("ssh-keygen", "-F", address.knownHost(), "-f", known.toString()))
                .exitCode()
            == 0) {
      return true;
    }
    String port = address.port() == 0 ? "22" : String.valueOf(address.port());
    String keys = run(null, "ssh-keyscan", "-T", "15", "-p", port, "--", address.host());
    if (keys.isBlank()) {
      throw new PivmException(
          ExitCode.UNREACHABLE,
          address.host() + " doesn't respond on port " + port + ". Nothing was changed.",
          "Check that the address is correct and that this machine can reach the server over ssh.");
    }
    call.printProgress("The git server " + address.host() + " has these host keys:\n");
    run(keys, "ssh-keygen", "-l", "-f", "-")
        .lines()
        .forEach(line -> call.printProgress("  " + PrintableText.line(line)));
    if (!prompt.confirmPlan(
        "Are these keys correct? Compare them with the list on the server's website.")) {
      return false;
    }
    OwnerOnly.makeFolder(known.toAbsolutePath().resolveSibling(""));
    Files.writeString(known, keys, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    return true;
  }

  private String run(@Nullable String input, String... words)
      throws IOException, InterruptedException {
    NodeShell.Result result;
    try {
      result = commands.run(List.of(words), input, _ -> {});
    } catch (IOException absent) {
      throw new PivmException(
          ExitCode.FAILED,
          absent,
          words[0] + " is not installed.",
          "On Debian: apt install openssh-client");
    }
    if (result.exitCode() != 0 && !words[0].equals("ssh-keyscan")) {
      throw new PivmException(ExitCode.FAILED, words[0] + " failed: " + result.errors().strip());
    }
    return result.output();
  }
}
