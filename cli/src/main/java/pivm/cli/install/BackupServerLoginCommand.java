package pivm.cli.install;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.cli.terminal.SecretOption;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.backupserver.Datastore;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.observe.backupserver.BackupServers;
import pivm.engine.observe.backupserver.ServerTokens;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.json.Json;

/** {@code pivm backup-server login}: tries a backup server's token, and saves it. */
public final class BackupServerLoginCommand implements Command {
  private static final String FROM = "--from";
  private static final String USUAL_TOKEN = "pivm@pbs!audit";
  private static final String RECIPE =
      """
      To create a token that can only read, run this as root on the backup server:

        proxmox-backup-manager user create pivm@pbs
        proxmox-backup-manager user generate-token pivm@pbs audit
        for id in pivm@pbs 'pivm@pbs!audit'; do
          proxmox-backup-manager acl update / Audit --auth-id "$id"
          proxmox-backup-manager acl update /remote RemoteAudit --auth-id "$id"
        done
      """;

  public static CommandEntry entry() {
    return CommandEntry.of(
        "backup-server login",
        "let PIVM read a backup server's verification, sync and pruning",
        "Tries a token of the storage's backup server, and saves it with PIVM's data for this cluster. The timers use it too if you run this as their user: on a node, as root. PIVM changes nothing on the server.",
        BackupServerLoginCommand::new,
        "pivm backup-server login",
        "shows how to create the token, and asks for it",
        "pivm backup-server login pbs --from env:PBS_TOKEN",
        "without a terminal");
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("STORAGE", 0, 1, "a storage on that server, if there are several servers");
    options
        .value(FROM, "SOURCE", "read USER@REALM!NAME=SECRET from env:NAME or file:PATH")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    Actors.needPerson(call, "log in to a backup server");
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      Inventory seen = connection.observer().outline();
      Storage storage = storage(call, seen);
      Datastore place = Objects.requireNonNull(Datastore.of(storage));
      call.stopIfDryRun("save a token for " + place.server());
      Credentials.ApiToken token = token(call, place);
      Instant now = TimeSource.system().now();
      String refusal = BackupServers.refusal(storage, place, token, now);
      if (refusal != null) {
        throw new PivmException(
            ExitCode.FAILED,
            "Nothing was saved, because the backup server can't be read: " + refusal);
      }
      Store store = connection.store(call.workspace());
      new ServerTokens(store).save(place.server(), token);
      if (call.output().json()) {
        call.output()
            .json(Json.object().put("server", place.server()).put("token", token.id()).build());
      } else {
        call.output()
            .line("PIVM now reads " + place.server() + " with the token " + token.id() + ".");
      }
      new BackupServers(store, seen, now)
          .read(false, one -> call.printReason("warning: " + one.subject() + ": " + one.reason()));
    }
    call.printProgress("Next: pivm backups");
    return ExitCode.DONE;
  }

  /** Returns the storage that the command names, or one on the only backup server. */
  static Storage storage(CommandCall call, Inventory seen) {
    List<String> named = call.parsed().parameters();
    List<String> all = new ArrayList<>();
    var byServer = new TreeMap<String, Storage>();
    for (Storage one : seen.storages().values()) {
      Datastore place = Datastore.of(one);
      if (place != null) {
        all.add(one.id());
        if (named.isEmpty() || named.contains(one.id())) {
          byServer.putIfAbsent(place.server(), one);
        }
      }
    }
    if (all.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED, "No storage is on a backup server. To add one: pivm storage add --help");
    }
    if (byServer.size() != 1) {
      throw call.parsed().usage("STORAGE must be on a backup server: " + String.join(", ", all));
    }
    return byServer.firstEntry().getValue();
  }

  private static Credentials.ApiToken token(CommandCall call, Datastore place) {
    String text = SecretOption.read(call, FROM, "token");
    if (text == null) {
      call.shell().err().println(RECIPE);
      text =
          new Prompt(call)
              .secret("Its value, or another USER@REALM!NAME=SECRET for " + place.server() + ": ");
    }
    if (text == null) {
      throw call.parsed()
          .usage(
              "PIVM can't ask for the token without a terminal; provide it with --from env:NAME");
    }
    return ServerTokens.parse(text.contains("!") ? text : USUAL_TOKEN + "=" + text.strip())
        .orElseThrow(() -> call.parsed().usage("the token must be USER@REALM!NAME=SECRET"));
  }
}
