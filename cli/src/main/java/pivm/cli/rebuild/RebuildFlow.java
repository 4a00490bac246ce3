package pivm.cli.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.Machine;
import pivm.cli.kit.OfflineKeyOption;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.Manager;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitLocation;
import pivm.engine.procedures.kit.KitRestore;
import pivm.engine.rebuild.Rebuild;
import pivm.engine.rebuild.RebuildPlaces;
import pivm.engine.rebuild.RebuildResult;
import pivm.engine.rebuild.RebuildStart;

/** Shows a rebuild, has a person confirm it, and runs or continues it. */
public record RebuildFlow(CommandCall call) {
  /** Lets {@code pivm resume} continue a rebuild, if one is unfinished. */
  public static Command before(Command resume) {
    return new Command() {
      @Override
      public void declare(CommandOptions options) {
        resume.declare(options);
      }

      @Override
      public ExitCode run(CommandCall call) throws IOException, InterruptedException {
        var rebuild = new RebuildFlow(call);
        if (!rebuild.places().hasUnfinished(call.caller())) {
          return resume.run(call);
        }
        call.stopIfDryRun("continue the rebuild");
        return rebuild.run();
      }
    };
  }

  private RebuildPlaces places() {
    return new RebuildPlaces(call.workspace(), () -> Machine.isSetUp(call));
  }

  public ExitCode run() throws IOException, InterruptedException {
    RebuildStart.needPerson(call.caller().actor());
    RebuildChoices choices = RebuildOptions.choices(call.parsed());
    try (Manager first = Manager.open(places().connected(), call.caller());
        var _ = RebuildStart.lock(first)) {
      return run(first, choices);
    }
  }

  private ExitCode run(Manager first, RebuildChoices choices)
      throws IOException, InterruptedException {
    RebuildRecord earlier = RebuildStart.earlier(first);
    Path file = kitFile(first, earlier);
    Path key =
        path(
            "--key",
            earlier == null || earlier.key() == null || !Files.isRegularFile(earlier.key())
                ? null
                : earlier.key());
    if (file == null && (key != null || call.parsed().has("--dir"))) {
      throw call.parsed().usage("--key and --dir need --kit");
    }
    Kit kit =
        file == null
            ? null
            : Kit.open(
                file,
                OfflineKeyOption.read(
                    call, key == null || key.endsWith("-") ? "-" : key.toString()));
    var start = new RebuildStart(first, kit);
    start.checkCluster(earlier);
    if (earlier == null) {
      checkOldCluster(start);
    }
    RebuildPlaces places = places();
    Path manifests =
        earlier != null && Files.exists(earlier.manifests())
            ? earlier.manifests()
            : places.manifests(
                kit,
                call.shell().directory(),
                call.parsed().given("--dir"),
                first,
                call::printReason);
    Workspace workspace = places.reading(manifests);
    String fingerprint = first.ask(ConnectionQuery.FINGERPRINT);
    RebuildRecord record;
    try (Manager manager = Manager.open(workspace, call.caller())) {
      if (!manager.ask(ConnectionQuery.FINGERPRINT).equals(fingerprint)) {
        throw new PivmException(
            ExitCode.BLOCKED,
            "Nothing was changed: the settings in "
                + manifests
                + " lead to another cluster. Correct them, then run it again.");
      }
      var fitted = new RebuildStart(manager, kit);
      record = fitted.record(earlier, manifests, file, key, choices);
      if (fitted.needsConfirmation(earlier, file)) {
        new RebuildText(call).overview(record, kit, manager);
        if (!confirmed(fingerprint) || !mayWriteFiles(kit)) {
          return ExitCode.UNCONFIRMED;
        }
      }
    }
    if (record.ended() && !triesAgain(record)) {
      return ExitCode.UNCONFIRMED;
    }
    if (kit != null && !record.ended()) {
      places.forgetConnection(manifests, first);
    }
    RebuildResult result =
        Rebuild.run(
            workspace,
            call.caller(),
            record,
            kit,
            new RebuildTerminal(call, first, kit),
            call.parsed().has("--finish"));
    return new RebuildText(call).result(result, fingerprint);
  }

  private @Nullable Path kitFile(Manager manager, @Nullable RebuildRecord earlier)
      throws InterruptedException {
    String named = call.parsed().given("--kit");
    if (named == null) {
      return earlier == null ? null : earlier.kit();
    }
    KitLocation location = KitLocation.find(named, call.shell().directory());
    Optional.ofNullable(location.warning()).ifPresent(call::printReason);
    return location.onThisMachine(RebuildStart.downloads(manager));
  }

  private @Nullable Path path(String option, @Nullable Path before) {
    String named = call.parsed().given(option);
    return named == null ? before : call.shell().directory().resolve(named);
  }

  private void checkOldCluster(RebuildStart start) {
    List<String> alive = call.parsed().has("--old-is-off") ? List.of() : start.stillAnswering();
    if (!alive.isEmpty()) {
      throw new PivmException(
          ExitCode.BLOCKED,
          "Nothing was changed: the old cluster still answers: " + String.join(", ", alive) + ".",
          "Two clusters would write to the same disks and backups. Power it off; if that is another machine, add --old-is-off.");
    }
  }

  /** The confirmation may be months old by now. */
  private boolean triesAgain(RebuildRecord record) {
    List<String> open =
        record.guests().stream().filter(LostGuest::isOpen).map(LostGuest::subject).toList();
    var prompt = new Prompt(call);
    return open.isEmpty()
        || !prompt.present()
        || prompt.confirmInPerson(
            "The rebuild has ended without " + String.join(", ", open) + ". Try again?");
  }

  /** With {@code --identity}, nobody has read the list of files. */
  private boolean mayWriteFiles(@Nullable Kit kit) {
    if (kit == null
        || !call.parsed().has("--identity")
        || call.parsed().has("--write-files")
        || new KitRestore(kit).missingFiles().isEmpty()) {
      return true;
    }
    call.printReason(
        "\nNothing was changed: check the files that the kit writes, then add --write-files.");
    return false;
  }

  private boolean confirmed(String fingerprint) {
    String given = call.parsed().given("--identity");
    var prompt = new Prompt(call);
    if (given == null && prompt.present()) {
      return prompt.confirmInPerson(
          "Is that the new cluster's fingerprint, and does the old cluster stay off?");
    }
    if (given != null
        && given.replaceAll(".*=|[:\\s]", "").equalsIgnoreCase(fingerprint.replace(":", ""))) {
      return true;
    }
    call.printReason(
        given == null
            ? "\nNothing was changed: without a terminal, confirm the fingerprint with --identity."
            : "\nNothing was changed: --identity isn't the fingerprint of this cluster's CA.");
    return false;
  }
}
