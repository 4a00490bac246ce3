package pivm.cli.nodes;

import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.identity.IdentityCheck;
import pivm.engine.plan.identity.IdentityFile;
import pivm.gitops.agent.FollowedManifests;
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
  public ExitCode run(CommandCall call) {
    Actors.needPerson(call, "accept a cluster");
    try (ClusterManager manager = call.manager()) {
      IdentityCheck identity = manager.identityCheck();
      call.stopIfDryRun(
          "accept the cluster whose certificate authority is " + identity.fingerprint());
      if (!identity.problem().isEmpty()) {
        call.printProgress(
            "The certificate authority of "
                + manager.connection().place()
                + " is "
                + identity.fingerprint()
                + ". An apply may then create its missing guests empty; "
                + call.workspace().command("rebuild")
                + " would restore them.");
        if (!new Prompt(call).confirmPlan("Accept this cluster as it is?")) {
          return ExitCode.UNCONFIRMED;
        }
        identity.accept();
      }
      String done = record(call, manager);
      if (call.format() == CommandCall.Format.JSON) {
        call.output()
            .json(
                Json.object()
                    .put("format", 1)
                    .put("fingerprint", identity.fingerprint())
                    .put("recorded", identity.recorded().contains(identity.fingerprint()))
                    .build());
      } else {
        call.output().text(done);
      }
      return ExitCode.DONE;
    }
  }

  private static String record(CommandCall call, ClusterManager manager) {
    IdentityCheck identity = manager.identityCheck();
    if (identity.recorded().equals(identity.toRecord())) {
      return IdentityFile.PATH + " already names this cluster.\n";
    }
    if ((call.workspace().tree() == null
            && !call.parsed().has("--manifest")
            && FollowedManifests.settings(call.workspace()) != null)
        || call.workspace().borrowsSources()) {
      return "Add this cluster to the repository's "
          + IdentityFile.PATH
          + ":\n"
          + IdentityFile.text(identity.toRecord());
    }
    identity.record();
    return IdentityFile.PATH + " now names this cluster. Commit it with the manifests.\n";
  }
}
