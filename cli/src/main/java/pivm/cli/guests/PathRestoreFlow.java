package pivm.cli.guests;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.CommandFlow;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.answers.RemovedGuests;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.files.PastState;
import pivm.engine.orders.Manager;
import pivm.engine.orders.inside.PathFetch;
import pivm.engine.orders.inside.PathReturn;
import pivm.engine.orders.inside.PathSearch;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/** {@code pivm guest restore --path}: brings back one file or folder. */
record PathRestoreFlow(CommandCall call) {
  static final String PATH = "--path";

  private static final String IN_PLACE = "--in-place";
  private static final String BACKUPS = "--backups";
  private static final int MOST_OMISSIONS = 20;

  static void declare(CommandOptions options) {
    declareBound(
        options
            .value(PATH, "PATH", "only fetch this file or folder, to this machine")
            .flag(IN_PLACE, "with --path: show the difference, and write it into the running guest")
            .flag(CommandFlow.NO_SNAPSHOT, "with --in-place: write without a snapshot"));
  }

  static CommandOptions declareBound(CommandOptions options) {
    return options.value(
        BACKUPS, "N", "search only the newest N backups for the path (default: 20; for a VM, 5)");
  }

  static @Nullable Integer bound(CommandCall call) {
    return call.parsed().has(BACKUPS) ? call.parsed().number(BACKUPS, 0, 0, 100_000) : null;
  }

  /** A forgotten path mustn't turn into a restore of the whole guest. */
  static void checkWithoutPath(ParsedArguments given) {
    refuse(given, " needs --path", IN_PLACE, BACKUPS, CommandFlow.NO_SNAPSHOT);
  }

  private static void refuse(ParsedArguments given, String why, String... options) {
    for (String option : options) {
      if (given.has(option)) {
        throw given.usage(option + why);
      }
    }
  }

  ExitCode run() throws InterruptedException {
    ParsedArguments given = call.parsed();
    boolean inPlace = given.has(IN_PLACE);
    refuse(
        given,
        " is for a whole guest, not for --path",
        "--as",
        "--live",
        "--start",
        "--storage",
        "--" + RestoreOptions.SKIP_FILES);
    if (inPlace) {
      refuse(given, " doesn't go with --in-place", "--to");
    }
    if (given.has("--from")) {
      refuse(given, " doesn't go with --from", "--backup");
    }
    try (Manager manager = call.followed().entering()) {
      var search =
          new PathSearch(
              manager.ask(RemovedGuests.vmid(given.parameters().getFirst())),
              given.text(PATH, ""),
              given.text(given.has("--from") ? "--from" : "--backup"),
              bound(call),
              call::printProgress);
      return inPlace ? write(manager, search) : fetch(manager, search);
    }
  }

  private ExitCode fetch(Manager manager, PathSearch search) throws InterruptedException {
    String to = call.parsed().text("--to", ".");
    Path here = call.shell().directory().resolve(to);
    if (to.endsWith("/") && !Files.isDirectory(here)) {
      throw call.parsed().usage("there is no folder " + to);
    }
    PathFetch.Fetched fetched = manager.ask(new PathFetch(search, here, call.isDryRun()));
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("source", json(fetched.source()))
                  .put("file", fetched.target().toString())
                  .put("files", fetched.files())
                  .put("size", fetched.entry().size())
                  .put("left_out", Json.array(fetched.omissions(), Json::of))
                  .build());
    } else {
      call.output()
          .line(
              "%s %s (%s, %s) from the %s."
                  .formatted(
                      call.isDryRun() ? "Would write" : "Wrote",
                      call.shell().relative(fetched.target()),
                      CountedNouns.of(fetched.files(), "file"),
                      SpelledNumbers.size(fetched.entry().size()),
                      words(fetched.source())));
    }
    remark(fetched.remarks(), fetched.omissions());
    return fetched.whole() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private ExitCode write(Manager manager, PathSearch search) throws InterruptedException {
    PathReturn.Prepared prepared =
        manager.ask(new PathReturn(search, !call.parsed().has(CommandFlow.NO_SNAPSHOT)));
    Request.Act request = prepared.request();
    call.printProgress(
        request == null
            ? "There is nothing to write from the " + words(prepared.source()) + "."
            : "From the " + words(prepared.source()) + ":");
    prepared
        .differences()
        .forEach((path, difference) -> GuestCopyCommand.show(call, path, difference));
    remark(prepared.remarks(), prepared.omissions());
    if (request == null) {
      call.printProgress(
          "For other versions: "
              + call.parsed().lineOf("guest versions", List.of("" + search.vmid(), search.path())));
    }
    ExitCode exit =
        request == null
            ? GuestCopyCommand.withoutRun(call)
            : new CommandFlow(call, manager, request).run();
    return exit == ExitCode.DONE && !prepared.whole() ? ExitCode.PARTLY_DONE : exit;
  }

  private void remark(List<String> remarks, List<String> omissions) {
    remarks.forEach(one -> call.printReason(PrintableText.line(one)));
    omissions.stream()
        .limit(MOST_OMISSIONS)
        .forEach(one -> call.printReason("Left out: " + PrintableText.line(one) + "."));
    if (omissions.size() > MOST_OMISSIONS) {
      call.printReason("Left out: " + (omissions.size() - MOST_OMISSIONS) + " more.");
    }
  }

  private String words(PastState source) {
    return source.words() + " of " + call.output().dates().moment(source.taken());
  }

  static Json json(PastState source) {
    return Json.object()
        .put("kind", source.noun())
        .put("name", source.name())
        .put("time", source.taken().toString())
        .build();
  }
}
