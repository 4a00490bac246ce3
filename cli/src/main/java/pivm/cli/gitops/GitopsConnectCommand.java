package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.GitAccess;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;
import pivm.gitops.proposal.ProposalDelivery;

/**
 * {@code pivm gitops connect}: configures the credentials that PIVM uses to create merge requests.
 */
public final class GitopsConnectCommand implements Command {
  private static final String TOKEN = "--forge-token";

  @Override
  public void declare(CommandOptions options) {
    options
        .value(TOKEN, "WHERE", "API token of PIVM's account on the forge: file:PATH or env:NAME")
        .value(
            "--forge",
            "URL",
            "the forge's address (default: https:// plus the repository's host name)")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "let PIVM make proposals");
    ManagedCluster cluster = ClusterSelection.one(call);
    var settings = new AgentSettings(call, new ManagedClusters(call.workspace()), cluster.name());
    RepositoryAddress address = RepositorySettings.of(cluster.settings()).address();
    if (address.host().isEmpty()) {
      call.output()
          .line("There is nothing to do: PIVM can already write to " + address.path() + ".");
      return ExitCode.DONE;
    }
    Map<SettingKey, String> given = new HashMap<>();
    Map.of(TOKEN, GitKeys.FORGE_TOKEN, "--forge", GitKeys.FORGE)
        .forEach((option, key) -> {
          String text = call.parsed().given(option);
          if (text != null) {
            given.put(key, text);
          }
        });
    if (given.isEmpty() && address.https()) {
      throw call.parsed().usage(TOKEN + " is missing");
    }
    call.stopIfDryRun("check this login, and use it for proposals in " + address.name());
    Path draft = settings.changed(given);
    ProposalDelivery delivery =
        checked(call, settings.as(draft).settings(), given.containsKey(GitKeys.FORGE_TOKEN));
    settings.take(draft);
    call.output().line("PIVM can create proposals in " + address.name() + " from now on.");
    if (delivery.forge() == null) {
      call.printProgress(
          "PIVM pushes each proposal as a branch; you open the pull requests yourself.");
    }
    call.printProgress("Next: pivm gitops propose GUEST memory=2048");
    return ExitCode.DONE;
  }

  /** Tests the credentials; if the server doesn't know PIVM's ssh key yet, shows the key. */
  private static ProposalDelivery checked(CommandCall call, Workspace settings, boolean token)
      throws IOException, InterruptedException {
    var prompt = new Prompt(call);
    while (true) {
      RepositorySettings repository = RepositorySettings.of(settings);
      String key = "";
      if (!token && repository.address().ssh()) {
        Path own = ProposalDelivery.key(settings);
        key =
            new ServerKeys(call, prompt)
                .own(new GitAccess(own, repository.access().knownHosts(), null));
      }
      try {
        MergePreview mergePreview = MergePreview.of(settings, CommandCall.version());
        ProposalDelivery delivery = ProposalDelivery.of(mergePreview);
        if (token && delivery.forge() == null && repository.address().ssh()) {
          throw new PivmException(
              ExitCode.FAILED,
              "No supported forge responds at https://" + repository.address().host() + ".",
              "If the forge's web interface is at a different address, add --forge https://HOST:PORT");
        }
        delivery.check(mergePreview.newest());
        return delivery;
      } catch (GitException refused) {
        boolean unknown = refused.kind() == GitException.Kind.REFUSED && !key.isEmpty();
        if (!unknown) {
          throw new PivmException(
              refused.kind() == GitException.Kind.UNREACHABLE
                  ? ExitCode.UNREACHABLE
                  : ExitCode.NOT_PERMITTED,
              refused,
              repository.address().name() + ": " + refused.reason() + ".",
              "Nothing was changed.");
        }
        new ServerKeys(call, prompt)
            .awaitDeployKey(
                "PIVM can't write to "
                    + repository.address().name()
                    + " yet. Add this key to the repository as a deploy key with write access:",
                key,
                repository.address(),
                refused);
      }
    }
  }
}
