package pivm.cli.install;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.backupserver.Datastore;
import pivm.engine.model.inventory.Storage;
import pivm.engine.observe.backupserver.ServerTokens;

/** {@code pivm backup-server logout}: forgets the tokens of backup servers. */
public final class BackupServerLogoutCommand implements Command {
  public static CommandEntry entry() {
    return CommandEntry.of(
        "backup-server logout",
        "stop reading a backup server",
        "Forgets the saved token. It stays valid until you delete it on the server.",
        BackupServerLogoutCommand::new,
        "pivm backup-server logout",
        "of all servers",
        "pivm backup-server logout pbs",
        "of this storage's server");
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("STORAGE", 0, 1, "a storage on that server");
    options.dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    Actors.needPerson(call, "log out of a backup server");
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      var tokens = new ServerTokens(connection.store(call.workspace()));
      var servers = new TreeSet<>(tokens.all().keySet());
      if (!call.parsed().parameters().isEmpty()) {
        Storage storage = BackupServerLoginCommand.storage(call, connection.observer().outline());
        servers.retainAll(Set.of(Objects.requireNonNull(Datastore.of(storage)).server()));
      }
      if (servers.isEmpty()) {
        call.printProgress("No token is saved.");
        return ExitCode.DONE;
      }
      String names = String.join(", ", servers);
      call.stopIfDryRun("forget the token for " + names);
      servers.forEach(tokens::forget);
      call.printProgress(
          "PIVM no longer reads " + names + ". The token stays valid until you delete it there.");
    }
    return ExitCode.DONE;
  }
}
