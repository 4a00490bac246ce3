package pivm.cli.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.rebuild.RebuildClient;
import pivm.engine.rebuild.RebuildStart;
import pivm.engine.request.Request;

/** Follows a rebuild in the terminal, and sets PIVM up at its end. */
record RebuildTerminal(CommandCall call, Manager cluster, @Nullable Kit kit)
    implements RebuildClient {
  @Override
  public void stage(String title) {
    call.printProgress("\n" + title);
  }

  @Override
  public ApplyClient following(Manager manager, Request request) {
    return new ApplyFlow(call, manager, request).silentOnSuccess();
  }

  @Override
  public List<String> startServices(RebuildRecord record) throws IOException, InterruptedException {
    if (kit == null) {
      return List.of();
    }
    ConnectionQuery.Facts here = cluster.ask(new ConnectionQuery());
    boolean installed =
        here.node() != null
            && !here.simulated()
            && Files.isExecutable(Path.of(InstallLayout.PROGRAM));
    if (installed) {
      stage("Timers");
    }
    String folder = record.manifests().toString();
    boolean setUp =
        installed && succeeds(record, List.of("setup", "--dir", folder, "--new-token", "--yes"));
    List<String> notes = new ArrayList<>();
    notes.add(
        setUp
            ? "If timers applied manifests or updates before: pivm setup --enable-timers"
            : "To set up PIVM's token and timers: pivm setup --dir " + folder);
    KitSummary.Repository git = kit.summary().repository();
    if (git != null && git.followed()) {
      RebuildStart.restoreAgent(cluster, kit);
      List<String> enable =
          new ArrayList<>(List.of("gitops", "enable", git.url(), "--branch", git.branch()));
      enable.addAll(git.folder().isEmpty() ? List.of() : List.of("--folder", git.folder()));
      // The repository may have newer commits, whose plan the person has to see.
      if (!setUp
          || record.choices().renames()
          || !new Prompt(call).present()
          || !succeeds(record, enable)) {
        notes.add(
            "To start the git agent, push the changed files, then run: pivm "
                + String.join(" ", enable));
      }
    }
    notes.add("Remove the offline key from this machine, and write a new kit: pivm kit");
    return List.copyOf(notes);
  }

  private boolean succeeds(RebuildRecord record, List<String> words) {
    CommandEnvironment shell = call.shell().in(record.manifests());
    return new CommandLineInterface(call.output().json() ? shell.silent() : shell)
            .run(words.toArray(String[]::new))
        == ExitCode.DONE;
  }
}
