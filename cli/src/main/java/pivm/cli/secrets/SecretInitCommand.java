package pivm.cli.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.store.Store;
import pivm.engine.store.secret.AgeKey;
import pivm.engine.store.secret.ClusterKey;

/** {@code pivm secret init}: creates the key for a cluster's encrypted secrets. */
public final class SecretInitCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--rotate", "replace both keys, and encrypt the manifests' secrets again")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    boolean rotate = call.parsed().has("--rotate");
    if (rotate) {
      Actors.needPerson(call, "do this");
    }
    Store store;
    try (ClusterManager manager = call.manager()) {
      store = manager.context().store();
    }
    ClusterKey known = ClusterKey.read(store);
    if (known == null && rotate) {
      throw new PivmException(
          ExitCode.FAILED,
          "This machine has no key to replace. Run the command where PIVM applies the manifests.");
    }
    List<Path> manifests = rotate ? SecretRotation.manifests(call) : List.of();
    call.stopIfDryRun(
        rotate
            ? "replace both keys, and encrypt the secrets again"
            : known == null
                ? "create the cluster's key and an offline one"
                : "write the list of recipients");
    if (known != null && !rotate) {
      SecretRecipients.write(call.workspace(), known.recipients());
      call.output()
          .line(
              "The key already exists. Its recipients are in "
                  + call.shell().relative(SecretRecipients.file(call.workspace()))
                  + ".");
      return ExitCode.DONE;
    }
    ClusterKey clusterKey = create(call, call.workspace(), store, rotate);
    if (rotate) {
      return SecretRotation.reseal(call, manifests, clusterKey);
    }
    call.printProgress("Next: pivm secret encrypt GUEST");
    return ExitCode.DONE;
  }

  /** Creates the keys, prints the offline one, and lists both in a manifest folder. */
  static ClusterKey create(CommandCall call, Workspace manifests, Store store, boolean rotate)
      throws IOException {
    AgeKey offline = AgeKey.fresh();
    ClusterKey clusterKey =
        rotate
            ? ClusterKey.rotate(store, offline.recipient())
            : ClusterKey.make(store, offline.recipient());
    if (!clusterKey.recipients().contains(offline.recipient())) {
      SecretRecipients.write(manifests, clusterKey.recipients());
      call.output().line("Another command has just created the key.");
      return clusterKey;
    }
    // Print the offline key first, because it isn't stored anywhere and is never shown again.
    call.output()
        .line(
            "Keep this second key offline. If you lose this machine, you can use this key to decrypt all secrets and the recovery kit:");
    call.output().line("");
    call.output().line(offline.secret());
    call.output().line("");
    SecretRecipients.write(manifests, clusterKey.recipients());
    call.output()
        .line(
            "The list of recipients for secrets is in "
                + call.shell().relative(SecretRecipients.file(manifests))
                + ". Commit this file.");
    return clusterKey;
  }
}
