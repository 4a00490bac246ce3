package pivm.cli.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.OutdatedUnits;
import pivm.cli.install.UnseenTimers;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.DriftHistory;
import pivm.engine.answers.FollowsGit;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Side;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.TextTable;

/** {@code pivm drift}: shows the differences field by field, with the commands to resolve them. */
public final class DriftCommand implements Command {

  private static final List<String> COLUMNS =
      List.of("Guest", "Node", "Field", "Is", "Declared", "Effect", "Side");

  /**
   * Maps a field to its name in the manifests. The map only contains fields whose values have the
   * same format in manifests and in Proxmox.
   */
  private static final Map<String, String> SETTABLE =
      Map.of("memory", "memory", "swap", "swap", "cores", "cores", "power", "state");

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--detailed-exitcode", "exit with 2 if there are differences")
        .allClusters()
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    PlanningResult planned;
    DriftHistory past;
    boolean watched;
    boolean keeps;
    PromiseReport promises;
    List<OutdatedUnits.Difference> units = OutdatedUnits.of(call);
    List<String> ofUnits = units.stream().map(one -> one.sentence() + ".").toList();
    boolean outdated = units.stream().anyMatch(one -> !one.overridden());
    DeclaredIn source = call.followed().declaredIn();
    try (Manager manager = call.followed().manager()) {
      PreparedPlan prepared = manager.plan(SelectedResources.toPlan(call, manager).keeping(false));
      planned = prepared.planned();
      watched = manager.ask(FollowsGit.AT_ALL.forAdvice(planned.inventory()));
      manager.ask(RunQueries.OPEN_RESTARTS).forEach(one -> call.printProgress(one + "."));
      past =
          manager.ask(
              new DriftHistory.Of(
                  planned,
                  call.format() == CommandCall.Format.TABLE
                      ? DriftHistory.Authors.ALL
                      : DriftHistory.Authors.NONE));
      promises = manager.ask(new PromiseReport.Check(planned.inventory()));
      keeps = FolderKeys.keeps(manager.workspace().settings());

      if (manager.caller().actor() instanceof Actor.Timer && !isSettled(planned.plan())) {
        TimerNotices.drift(
            call,
            answer(planned.plan(), source),
            Stream.concat(fields(planned.plan()).stream(), ofUnits.stream()).toList());
      } else if (manager.caller().actor() instanceof Actor.Timer && outdated) {
        TimerNotices.drift(call, "This machine's timers differ from what is declared.", ofUnits);
      }
      if (manager.caller().actor() instanceof Actor.Timer) {
        TimerNotices.unread(call, planned.plan());
        TimerNotices.health(call, manager, planned.inventory());
        TimerNotices.promises(call, promises);
      }
    }
    UnseenTimers.note(call);
    VisibilityNote.warn(call, planned.inventory(), planned.request().access().identity());
    Plan plan = planned.plan();
    boolean none = isSettled(plan) && plan.obstacles().isEmpty();
    if (call.format() == CommandCall.Format.TABLE) {
      promises.problems().forEach(one -> call.output().line(one.sentence()));
      ofUnits.forEach(call.output()::line);
    }
    if (call.format() != CommandCall.Format.TABLE) {
      call.output().table(forPrograms(plan, promises, units, call.output().json()));
    } else if (none && plan.coverage().complete()) {
      boolean onlyPromises = plan.coverage().declared() == 0 && !promises.results().isEmpty();
      call.output()
          .line(
              onlyPromises
                  ? promises.totals() + " Nothing else is declared here."
                  : planned.report().status());
    } else {
      var table = new DriftTable(plan, past.since(), past.authors());
      call.output().line(answer(plan, source) + table.edits());
      call.output().line("");
      call.output().table(table.forPeople(source, call.output().dates()));
      answers(call, planned, watched, keeps);
    }
    return ExitCode.of(
        List.of(
            plan.coverage().complete() && promises.isComplete()
                ? ExitCode.DONE
                : ExitCode.PARTLY_DONE,
            (none && !promises.isBroken() && !outdated) || !call.parsed().has("--detailed-exitcode")
                ? ExitCode.DONE
                : ExitCode.DIFFERENCES));
  }

  /** True if the only differences are in values that PIVM never changes. */
  private static boolean isSettled(Plan plan) {
    return plan.changes().stream().allMatch(Change::isLeft);
  }

  private static List<String> fields(Plan plan) {
    return plan.changes().stream()
        .map(change ->
            change.subject()
                + ": "
                + String.join(", ", change.fields().stream().map(FieldChange::text).toList()))
        .toList();
  }

  private static String answer(Plan plan, DeclaredIn source) {
    long guests = plan.changes().stream().filter(change -> change.vmid() != null).count();
    long others = plan.changes().size() - guests;
    String summary = guests > 0 || others == 0 ? source.differing(guests) : "";
    if (others > 0) {
      summary += (summary.isEmpty() ? "" : " ") + CountedNouns.of(others, "other difference") + ".";
    }
    if (!plan.obstacles().isEmpty()) {
      summary +=
          " " + CountedNouns.of(plan.obstacles().size(), "entry", "entries") + " can't be planned.";
    }
    int unseen = plan.coverage().unseen().size();
    return unseen == 0 ? summary : summary + " " + unseen + " could not be checked.";
  }

  /**
   * Shows ready-to-run commands that resolve the drift, using the first suitable field as an
   * example.
   *
   * @param watched true if the cluster follows git, so that changes are proposed
   */
  private static void answers(
      CommandCall call, PlanningResult planned, boolean watched, boolean keeps) {
    Plan plan = planned.plan();
    for (Change change : plan.changes()) {
      for (FieldChange field : change.compared()) {
        String name = SETTABLE.get(field.path());
        boolean settable = name != null && field.from() != null && field.to() != null;
        boolean edited = plan.comparison().side(change, field) == Side.MANIFEST;
        if (change.vmid() != null && (watched || (settable && !edited))) {
          String set = "pivm guest set " + change.vmid() + " " + name + "=";
          Hold hold = planned.request().activeHold(change.vmid());
          String release =
              hold == null || hold.isManualChange()
                  ? ""
                  : "pivm guest release " + change.vmid() + " && ";
          answers(
              call,
              watched,
              field.path().equals("node")
                  ? "pivm guest migrate " + change.vmid() + " " + field.to()
                  : release
                      + (watched
                          ? "pivm gitops reset "
                          : keeps ? "pivm apply --revert " : "pivm apply ")
                      + change.vmid(),
              watched
                  ? "pivm gitops update " + change.vmid()
                  : field.path().equals("node")
                      ? set + field.from()
                      : "pivm import " + change.vmid(),
              (watched
                      ? "pivm gitops ignore " + change.vmid() + " " + field.path()
                      : "pivm guest set "
                          + change.vmid()
                          + " ignore="
                          + ignored(planned.desired().guest(change.vmid()), name))
                  + "     no longer compared");
          if (!watched && changedInProxmox(plan) > 1) {
            call.printProgress("Declare all    pivm import     at a terminal");
          }
          return;
        }
      }
    }
    if (!plan.changes().isEmpty()) {
      call.printProgress("\nNext: pivm plan     shows what an apply would change");
      if (!watched && changedInProxmox(plan) > 0) {
        call.printProgress(
            "      pivm import     at a terminal, offers to keep the changes in Proxmox");
      }
    }
  }

  private static long changedInProxmox(Plan plan) {
    return plan.differences().stream()
        .filter(one -> one.side() == Side.PROXMOX)
        .map(Difference::about)
        .distinct()
        .count();
  }

  /** Returns the fields that the entry already ignores, plus one more. */
  private static String ignored(@Nullable DesiredGuest entry, @Nullable String name) {
    var all = new TreeSet<>(entry == null ? Set.of() : entry.ignored());
    all.add(String.valueOf(name));
    return String.join(",", all);
  }

  private static void answers(
      CommandCall call, boolean git, String reset, String update, String ignore) {

    call.printProgress(
        (git ? "\nReset to git   " : "\nRevert it      ")
            + reset
            + (git ? "\nUpdate git     " : "\nDeclare it     ")
            + update
            + "\nIgnore         "
            + ignore);
  }

  /** Other programs parse this output, so the format and the column titles must not change. */
  private static TextTable forPrograms(
      Plan plan, PromiseReport promises, List<OutdatedUnits.Difference> units, boolean withSides) {
    List<List<String>> rows = new ArrayList<>();
    plan.changes().forEach(change -> rows(change, plan.comparison(), rows));
    for (Obstacle obstacle : plan.obstacles()) {
      String side =
          plan.comparison().differences(obstacle.about().address()).stream()
              .map(Difference::side)
              .reduce(Side::and)
              .map(Side::word)
              .orElse("");
      rows.add(List.of(obstacle.subject(), "", "", "", "", obstacle.sentence(), side));
    }
    for (UnreadPart unseen : plan.coverage().unseen()) {
      rows.add(List.of(unseen.subject(), "", "", "not known", "", unseen.reason(), ""));
    }
    promises
        .problems()
        .forEach(one ->
            rows.add(
                List.of(
                    "promise",
                    "",
                    "",
                    one.isBroken() ? "broken" : "not known",
                    one.promise(),
                    one.finding(),
                    "")));
    for (OutdatedUnits.Difference one : units) {
      rows.add(
          List.of(one.unit(), "", one.field(), one.actual(), one.declared(), one.sentence(), ""));
    }
    int columns = COLUMNS.size() - (withSides ? 0 : 1);
    TextTable.Builder table = TextTable.of(COLUMNS.subList(0, columns).toArray(String[]::new));
    rows.forEach(row -> table.row(row.subList(0, columns).toArray(String[]::new)));
    return table.build();
  }

  private static void rows(Change change, Comparison sides, List<List<String>> rows) {
    String node = change.node() == null ? "" : change.node();
    if (change.fields().isEmpty()) {
      rows.add(
          List.of(
              change.subject(),
              node,
              "",
              "",
              change.action().word(),
              "",
              sides.side(change, null).word()));
    }
    for (FieldChange field : change.fields()) {
      rows.add(
          List.of(
              change.subject(),
              node,
              field.path(),
              field.from() == null ? "" : field.recorded(field.from()),
              field.to() == null ? "" : field.recorded(field.to()),
              field.effect().word(),
              sides.side(change, field).word()));
    }
  }
}
