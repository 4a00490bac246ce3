package pivm.cli.nodes;

import java.io.IOException;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.orders.AcceptCluster;
import pivm.engine.orders.Manager;
import pivm.engine.plan.identity.IdentityFile;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.json.Json;

/** {@code pivm cluster accept}: records that the manifests are meant for the connected cluster. */
final class ClusterAcceptCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .flag("-y --yes", "don't ask; required without a terminal")
        .dryRun()
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "accept a cluster");
    try (Manager manager = call.manager()) {
      String fingerprint = manager.ask(ConnectionQuery.FINGERPRINT);
      call.stopIfDryRun("accept the cluster whose certificate authority is " + fingerprint);
      var manifests = manager.ask(AcceptCluster.Manifests.QUERY);
      if (!manager.ask(AcceptCluster.FITS)) {
        call.printProgress(
            "The certificate authority of "
                + manager.ask(new ConnectionQuery()).place()
                + " is "
                + fingerprint
                + ". An apply may then create its missing guests empty; "
                + call.workspace().command("rebuild")
                + " would restore them.");
        if (!new Prompt(call).confirmPlan("Accept this cluster as it is?")) {
          return ExitCode.UNCONFIRMED;
        }
      }
      boolean named = manifests.recorded().equals(manifests.wanted());
      boolean names = !named && hasOwnFolder(call);
      boolean recorded =
          manager.carryOut(new AcceptCluster(!manager.ask(AcceptCluster.FITS), names));
      if (call.format() == CommandCall.Format.JSON) {
        call.output()
            .json(
                Json.object()
                    .put("format", 1)
                    .put("fingerprint", fingerprint)
                    .put("recorded", recorded)
                    .build());
      } else if (named) {
        call.output().text(IdentityFile.PATH + " already names this cluster.\n");
      } else if (names) {
        call.output()
            .text(IdentityFile.PATH + " now names this cluster. Commit it with the manifests.\n");
      } else {
        call.output()
            .text(
                "Add this cluster to the repository's "
                    + IdentityFile.PATH
                    + ":\n"
                    + IdentityFile.text(manifests.wanted()));
      }
      return ExitCode.DONE;
    }
  }

  private static boolean hasOwnFolder(CommandCall call) {
    return (call.workspace().tree() != null
            || call.parsed().has("--manifest")
            || new ManagedClusters(call.workspace()).own() == null)
        && !call.workspace().borrowsSources();
  }
}
