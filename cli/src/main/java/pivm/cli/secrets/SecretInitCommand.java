package pivm.cli.secrets;

import java.io.IOException;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.secret.AgeKey;
import pivm.engine.secret.ClusterKey;
import pivm.engine.store.Store;

/** {@code pivm secret init}: creates the key for a cluster's encrypted secrets. */
public final class SecretInitCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    Store store;
    try (ClusterManager manager = call.manager()) {
      store = manager.context().store();
    }
    ClusterKey known = ClusterKey.read(store);
    if (known != null) {
      SecretRecipients.write(call, known.recipients());
      call.output()
          .line(
              "The key already exists. Its recipients are in "
                  + call.shell().relative(SecretRecipients.file(call))
                  + ".");
      return ExitCode.DONE;
    }
    AgeKey offline = AgeKey.fresh();
    ClusterKey clusterKey = ClusterKey.make(store, offline.recipient());
    if (!clusterKey.recipients().contains(offline.recipient())) {
      SecretRecipients.write(call, clusterKey.recipients());
      call.output().line("Another command has just created the key.");
      return ExitCode.DONE;
    }
    // Print the offline key first, because it isn't stored anywhere and is never shown again.
    call.output()
        .line(
            "Keep this second key offline. If you lose this machine, you can use this key to decrypt all secrets:");
    call.output().line("");
    call.output().line(offline.secret());
    call.output().line("");
    SecretRecipients.write(call, clusterKey.recipients());
    call.output()
        .line(
            "The list of recipients for secrets is in "
                + call.shell().relative(SecretRecipients.file(call))
                + ". Commit this file.");
    call.printProgress("Next: pivm secret encrypt GUEST");
    return ExitCode.DONE;
  }
}
