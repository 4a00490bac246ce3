package pivm.cli.guests;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.CommandFlow;
import pivm.cli.plan.RunOptionFlags;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.Manager;
import pivm.engine.orders.inside.FileDelivery;
import pivm.engine.orders.inside.FileFetch;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/** {@code pivm guest cp}: copies one file out of guests, or into them. */
public final class GuestCopyCommand implements Command {
  /** A selector may have colons of its own, and a path on Windows begins with a drive. */
  private static final Pattern IN_GUESTS =
      Pattern.compile("(?s)([^./][^/]*?):((?:/|[A-Za-z]:\\\\).*)");

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "FROM TO",
            2,
            2,
            "a file here, and GUEST:/PATH, in either order; GUEST may be a list, tag:NAME or pool:NAME")
        .flag(CommandFlow.NO_SNAPSHOT, "write without a snapshot");
    RunOptionFlags.declare(options);
    ApplyFlow.declare(options, "--parallel").manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> words = call.parsed().parameters();
    Matcher from = IN_GUESTS.matcher(words.getFirst());
    Matcher to = IN_GUESTS.matcher(words.getLast());
    boolean reads = from.matches();
    if (reads == to.matches()) {
      throw call.parsed()
          .usage(
              "one of the two must be in a guest, with its whole path, as in: pivm guest cp wiki:/etc/motd .");
    }
    Matcher inside = reads ? from : to;
    String local = reads ? words.getLast() : words.getFirst();
    Path here = call.shell().directory().resolve(local);
    List<String> selector = List.of(inside.group(1));
    try (Manager manager = call.followed().entering()) {
      SortedSet<Integer> vmids = manager.guests(selector);
      boolean one = vmids.size() == 1 && GuestExecCommand.namesOne(selector);
      Inventory seen = manager.ask(InventoryQuery.OUTLINE);
      if (!reads) {
        boolean snapshot = !call.parsed().has(CommandFlow.NO_SNAPSHOT);
        return write(
            call, manager, new FileDelivery(vmids, seen, here, inside.group(2), snapshot), one);
      }
      call.stopIfDryRun("copy " + words.getFirst() + " to " + local);
      var place =
          one
              ? (local.endsWith("/") ? FileFetch.Place.FOLDER : FileFetch.Place.FILE_OR_FOLDER)
              : FileFetch.Place.FOLDER_FOR_EACH;
      return print(call, manager.ask(new FileFetch(vmids, seen, inside.group(2), here, place)));
    }
  }

  private static ExitCode print(CommandCall call, List<FileFetch.Fetched> all) {
    if (call.output().json()) {
      call.output()
          .json(Json.object().put("guests", Json.array(all, GuestCopyCommand::json)).build());
    }
    for (FileFetch.Fetched one : all) {
      if (one.file() != null && !call.output().json()) {
        call.output()
            .line(
                name(one.guest())
                    + ": copied to "
                    + call.shell().relative(one.file().normalize())
                    + " ("
                    + SpelledNumbers.size(one.size())
                    + ")");
      }
      if (!one.remark().isEmpty()) {
        call.printReason(
            "pivm: "
                + name(one.guest())
                + ": "
                + (one.file() == null ? "not copied: " : "")
                + PrintableText.line(one.remark()));
      }
    }
    long copied = all.stream().filter(one -> one.file() != null).count();
    return copied == all.size()
        ? ExitCode.DONE
        : copied == 0 ? ExitCode.FAILED : ExitCode.PARTLY_DONE;
  }

  private static Json json(FileFetch.Fetched one) {
    return Json.object()
        .put("vmid", one.guest().vmid())
        .put("name", one.guest().name())
        .put(
            "file",
            one.file() == null ? Json.Null.NULL : Json.of(one.file().normalize().toString()))
        .put("size", one.size())
        .put("reason", one.remark())
        .build();
  }

  private static ExitCode write(
      CommandCall call, Manager manager, FileDelivery delivery, boolean one)
      throws InterruptedException {
    FileDelivery.Prepared prepared = manager.ask(delivery);
    prepared.guests().stream()
        .collect(
            Collectors.groupingBy(
                FileDelivery.Compared::difference,
                LinkedHashMap::new,
                Collectors.mapping(compared -> name(compared.guest()), Collectors.joining(", "))))
        .forEach((difference, names) -> show(call, names, difference));
    Request.Act request = prepared.request();
    if (request != null) {
      return new CommandFlow(call, manager, request.in(RunOptionFlags.of(call)))
          .attached(one)
          .run();
    }
    return withoutRun(call);
  }

  static void show(CommandCall call, String subject, FileDelivery.Difference difference) {
    if (!call.quiet()) {
      call.shell().err().println(PrintableText.line(subject + ": " + difference.summary()));
      difference.lines().forEach(line -> call.shell().err().println("  " + line));
    }
  }

  static ExitCode withoutRun(CommandCall call) {
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("run", Json.Null.NULL)
                  .put("guests", Json.array(List.of()))
                  .build());
    }
    return ExitCode.DONE;
  }

  private static String name(ObservedGuest guest) {
    return PrintableText.line(guest.nameOrVmid());
  }
}
