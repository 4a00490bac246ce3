package pivm.cli.gitops;

import java.util.ArrayList;
import java.util.List;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.orders.edit.EditCompletion;
import pivm.engine.plan.stored.Edit;

/**
 * {@code pivm gitops update} and {@code pivm gitops ignore}: accept a manual change by proposing a
 * change to the manifests in git.
 */
public final class GitopsDriftAnswerCommand implements Command {
  private final boolean updates;

  /**
   * @param updates true to write the current value to git, false to ignore it
   */
  public GitopsDriftAnswerCommand(boolean updates) {
    this.updates = updates;
  }

  @Override
  public void declare(CommandOptions options) {
    if (updates) {
      options.parameters(
          "GUEST|KIND[/ID]",
          1,
          Integer.MAX_VALUE,
          "web-1, 401-410, tag:web; storages, network/pve-1/vmbr0");
    } else {
      options.parameters(
          "GUEST|KIND/ID FIELD",
          2,
          Integer.MAX_VALUE,
          "fields as shown by pivm drift: memory, power");
    }
    options.dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    var git =
        new ManifestHome(
            ClusterSelection.one(call).settings(), ManifestHome.Kind.REPOSITORY, call.caller());
    List<String> words = call.parsed().parameters();
    List<String> fields = updates ? List.of() : words.subList(1, words.size());
    Edit.Verb verb = updates ? Edit.Verb.UPDATE_GIT : Edit.Verb.IGNORE;
    List<Edit> edits = new ArrayList<>();
    List<String> guests = new ArrayList<>();
    try (Manager manager = git.open()) {
      for (String word : updates ? words : words.subList(0, 1)) {
        List<ObjectName> named = SelectedResources.objects(manager, word);
        for (ObjectName one : named) {
          edits.add(manager.ask(EditCompletion.of(one.edit(verb, fields), List.of())));
        }
        if (named.isEmpty()) {
          guests.add(word);
        }
      }
      if (!guests.isEmpty()) {
        edits.add(new Edit(verb, Edit.GUEST, "", fields).on(manager.guests(guests)));
      }
    }
    String title =
        updates
            ? String.join(", ", words) + " as it runs"
            : words.getFirst() + ": ignore " + String.join(", ", fields);
    return new ProposalPrinter(call).send(git, git.changes(edits), title);
  }
}
