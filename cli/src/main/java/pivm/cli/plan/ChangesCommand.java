package pivm.cli.plan;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.CatchUp;
import pivm.engine.answers.ChangesQuery;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineRow;
import pivm.engine.answers.timeline.TimelineUndos;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Manager;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/**
 * {@code pivm changes}: lists all recent changes on the cluster, whether or not the affected
 * objects are in a manifest.
 */
public final class ChangesCommand implements Command {
  private static final String SINCE = "--since";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST|KIND/ID",
            0,
            Integer.MAX_VALUE,
            "only show these guests: VMIDs, ranges, names, tag:NAME; or objects such as storage/nas")
        .value(SINCE, "TIME", "24h (default), 7d, or a day such as 2026-12-17")
        .value("--by", "USER", "only show changes made by this user or by the user's API tokens")
        .flag("--others", "leave out PIVM's own changes")
        .allClusters()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    Instant since = call.parsed().moment(SINCE, "24h", call.output().dates());
    try (Manager manager = call.manager()) {

      ChangesQuery.Changes changes =
          manager.ask(new ChangesQuery(since, guests(call.parsed().parameters(), manager), null));
      Timeline all = changes.timeline();
      Predicate<TimelineRow> wanted =
          selected(call.parsed().parameters(), manager, all)
              .and(row -> isBy(row, call.parsed().text("--by")));
      boolean others = call.parsed().has("--others");
      List<TimelineRow> scheduled =
          others ? List.of() : changes.scheduled().stream().filter(wanted).toList();
      List<TimelineRow> rows =
          (call.output().json()
                  ? Stream.concat(all.rows().stream(), scheduled.stream())
                      .sorted(Comparator.comparing(TimelineRow::at).reversed())
                  : all.brief().stream())
              .filter(wanted.and(row -> !others || !row.isPivms()))
              .toList();
      TimelineUndos undos = changes.undos();
      if (call.output().json()) {
        call.output().json(Json.array(rows, undos::json));
      } else {
        show(call, since, rows, undos);
        if (!scheduled.isEmpty()) {
          call.printProgress(
              "Left out: "
                  + CountedNouns.of(scheduled.size(), "task")
                  + " of scheduled snapshots. To include them, add --output json.");
        }
      }
      if (!all.gaps().isEmpty()) {
        call.printProgress("\nNot known:");
        all.gaps().forEach(gap -> call.printProgress("  " + gap));
      }
      return all.gaps().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
    }
  }

  /** Takes the reading that later changes are compared with, if a cluster is configured. */
  public static void beginRecord(CommandCall call, Supplier<Workspace> workspace) {
    try (Manager manager = Manager.open(workspace.get(), call.caller())) {
      manager.ask(CatchUp.FIRST);
    } catch (PivmException unconnected) {
      // The first command that reaches the cluster begins the record.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns none unless all words name present guests. */
  private static SortedSet<Integer> guests(List<String> words, Manager manager) {
    try {
      return words.isEmpty() || words.stream().anyMatch(word -> ObjectName.parse(word) != null)
          ? new TreeSet<>()
          : manager.guests(words);
    } catch (PivmException unknown) {
      // The record may still know the name.
      return new TreeSet<>();
    }
  }

  private static Predicate<TimelineRow> selected(
      List<String> words, Manager manager, Timeline all) {
    return words.stream()
        .map(word -> selected(word, manager, all))
        .reduce(Predicate::or)
        .orElse(_ -> true);
  }

  /** A VMID stands for all guests that have had it, and a name only for its own. */
  private static Predicate<TimelineRow> selected(String word, Manager manager, Timeline all) {
    ObjectName object = ObjectName.parse(word);
    if (object != null) {
      return row -> row.isAbout(object.kind(), object.id());
    }
    boolean vmids = word.matches("[\\d,-]+");
    Predicate<TimelineRow> named =
        row ->
            row.vmid() > 0
                && (vmids
                    ? word.equals(Integer.toString(row.vmid()))
                    : row.subject().endsWith(" " + word));
    try {
      Set<Integer> guests = manager.guests(List.of(word));
      // An entry may still give its name to the VMID that another guest has now.
      boolean gone =
          !vmids
              && all.rows().stream().anyMatch(named)
              && all.rows().stream()
                  .filter(named)
                  .allMatch(row -> row.earlier() && guests.contains(row.vmid()));
      return gone ? named : row -> guests.contains(row.vmid()) && (vmids || !row.earlier());
    } catch (PivmException unknown) {
      if (all.rows().stream().noneMatch(named)) {
        throw unknown;
      }
      return named;
    }
  }

  private static boolean isBy(TimelineRow row, @Nullable String user) {
    return user == null || row.by().equals(user) || row.by().startsWith(user + "!");
  }

  private static void show(
      CommandCall call, Instant since, List<TimelineRow> rows, TimelineUndos undos) {
    DateText dates = call.output().dates();
    if (rows.isEmpty()) {
      call.output().line("No changes have been recorded since " + dates.moment(since) + ".");
      return;
    }
    List<String> people =
        rows.stream().map(row -> row.by().replaceFirst("!.*", "")).distinct().toList();
    call.output()
        .line(
            CountedNouns.of(rows.size(), "change")
                + " since "
                + dates.moment(since)
                + (people.contains("") ? "" : ", by " + String.join(", ", people))
                + ".");
    call.output().line("");
    TextTable.Builder table = TextTable.of("ID", "When", "Who", "What").noWrap("ID");
    if (rows.stream().noneMatch(row -> row.when(dates).contains(" – "))) {
      table.noWrap("When");
    }
    for (TimelineRow row : rows) {
      table.row(
          row.id(),
          row.when(dates),
          row.run() == null ? PrintableText.line(row.who()) : "PIVM",
          PrintableText.line(
              row.sentence() + (row.failed() ? " (failed)" : "") + undos.noteWithReason(row)));
    }
    call.output().table(table.build());
    if (rows.stream().anyMatch(undos::isOpen)) {
      call.printProgress("\nTo get old values back: pivm undo ID");
      if (rows.stream().anyMatch(row -> row.id().isEmpty())) {
        call.printProgress(
            "A row without an ID is only in Proxmox's logs, which have no old values.");
      }
    }
  }
}
