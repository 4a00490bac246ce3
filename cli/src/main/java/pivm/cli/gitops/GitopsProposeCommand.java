package pivm.cli.gitops;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import pivm.cli.guests.GuestAddCommand;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;

/** {@code pivm gitops propose}: creates a merge request with changes to the manifests. */
public final class GitopsProposeCommand implements Command {
  private static final String MESSAGE = "--message";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST FIELD=VALUE", 2, Integer.MAX_VALUE, GuestAddCommand.FIELDS)
        .value("-m " + MESSAGE, "TEXT", "title (default: the change)")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    var git =
        new ManifestHome(
            ClusterSelection.one(call).settings(), ManifestHome.Kind.REPOSITORY, call.caller());
    List<String> words = call.parsed().parameters();
    String title =
        Objects.requireNonNullElse(
            call.parsed().text(MESSAGE),
            words.getFirst() + ": " + String.join(" ", words.subList(1, words.size())));
    List<String> fields = GuestAddCommand.fields(call);
    List<ManifestChange> changes;
    try (Manager manager = git.open()) {
      SortedSet<Integer> guests = manager.guests(words.subList(0, 1));
      ManifestChange typed =
          guests.size() == 1
                  && GuestManifests.of(manager.workspace()).declaring(guests.first()) == null
              ? new ManifestChange.AddGuest(guests.first(), fields)
              : new ManifestChange.SetFields(guests, fields);
      changes = git.completed(manager.workspace(), List.of(typed), call.isDryRun());
    }
    return new ProposalPrinter(call).send(git, changes, title);
  }
}
