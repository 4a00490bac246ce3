package pivm.cli.plan;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.NextTimers;
import pivm.cli.install.UnseenTimers;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.answers.FollowsGit;
import pivm.engine.manifests.SafeFile;
import pivm.engine.orders.AcceptCluster;
import pivm.engine.orders.Decision;
import pivm.engine.orders.Manager;
import pivm.engine.orders.edit.FileDiffs;
import pivm.engine.orders.keep.KeptChanges;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.report.SameReasons;
import pivm.engine.report.ValueText;
import pivm.engine.report.plan.PlanHtml;
import pivm.engine.report.plan.PlanJson;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;
import pivm.proxmox.json.JsonText;

/** {@code pivm plan}. */
public final class PlanCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    KeepFlow.declare(options)
        .parameters(
            "GUEST|KIND", 0, Integer.MAX_VALUE, SelectedResources.EXAMPLES + "; default: all")
        .flag(
            "--detailed-exitcode",
            "exit with 2 if there are differences, 3 if a safety rail blocks the plan, 5 if something"
                + " can't be read")
        .flag(
            "--diff",
            "also show the changed lines of cloud-init files, hooks, raw lines and the nodes' files, with any passwords in them")
        .flag("--commands", "also print the equivalent Proxmox commands")
        .flag(
            "--try",
            "also test the changes on copies restored from the latest backups; exits with 1 if a change breaks a copy")
        .flag("--upgrades", "with --try: also upgrade the packages of containers")
        .flag(
            "--markdown",
            "like --output markdown, but shortened if it doesn't fit in a pull request's comment")
        .value("--html", "FILE", "also write the plan as an HTML page")
        .value("--save", "FILE", "save the plan as JSON, for pivm apply FILE")
        .allClusters()
        .connection()
        .manifest();
  }

  /** If the plan can't be saved, it is still shown, but its ids can't be used. */
  public static void keep(CommandCall call, Manager manager, PreparedPlan prepared) {
    try {
      manager.carryOut(new Decision.AskLater(prepared));
    } catch (UncheckedIOException unwritable) {
      if (!prepared.planned().reviewed().openConfirmations().isEmpty()) {
        call.printProgress(
            "warning: --confirm won't work for this plan: " + unwritable.getMessage() + ".");
      }
    }
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (call.parsed().has("--upgrades") && !call.parsed().has("--try")) {
      throw call.parsed().usage("--upgrades needs --try");
    }
    boolean withDiff = call.parsed().has("--diff");
    if (withDiff
        && (call.format() != CommandCall.Format.TABLE || call.parsed().has("--markdown"))) {
      throw call.parsed()
          .usage("--diff may show passwords, so it only works with the usual output");
    }
    List<String> diff;
    SortedSet<Integer> guests;
    PreparedPlan prepared;
    PlanningResult planned;
    boolean follows;
    boolean isNew;
    KeepScreen screen;
    try (Manager manager = call.followed().manager()) {
      Request.Reconcile request = KeepFlow.chosen(call, SelectedResources.toPlan(call, manager));
      guests = request.guests();
      prepared = manager.plan(request);
      isNew = !manager.ask(AcceptCluster.FITS);
      planned = prepared.planned();
      if (call.parsed().parameters().isEmpty()) {
        UnseenTimers.noteOnce(call, manager);
      }
      screen = KeepScreen.ofPlan(call, manager, request, planned);
      keep(call, manager, prepared);
      diff = withDiff ? manager.ask(FileDiffs.of(planned)) : List.of();
      follows = manager.ask(FollowsGit.NOW.forAdvice(planned.inventory()));
    }
    SameReasons.ofLines(prepared.settled()).forEach(one -> call.printProgress(one + "."));
    // No timer applies the network.
    Instant applied =
        planned.plan().steps().stream().anyMatch(SkippedNetwork::includes) ? null : applied(call);
    KeptChanges kept = screen.kept();
    PlanningResult edits = kept.edits(planned);
    if (guests.size() == 1
        && call.format() == CommandCall.Format.TABLE
        && (kept.changes().isEmpty() || !edits.plan().changes().isEmpty())) {
      PlanPrinter.details(call, edits, guests.first());
      call.output().text(screen.text().sections());
    } else {
      screen.show(edits, applied);
    }
    PlanPrinter.diff(call, diff);
    boolean outdated = call.parsed().parameters().isEmpty() && SelectedResources.warnOfUnits(call);
    PlanReport report = planned.report();
    ExitCode tried = call.parsed().has("--try") ? PlanTrial.run(call, guests) : ExitCode.DONE;
    String page = call.parsed().text("--html");
    if (page != null) {
      SafeFile.write(call.shell().directory().resolve(page), PlanHtml.of(report));
      call.printProgress("Written as a page: " + page);
    }
    String file = call.parsed().text("--save");
    if (file != null) {
      SafeFile.write(
          call.shell().directory().resolve(file), JsonText.write(PlanJson.of(report)) + "\n");
      call.printProgress(
          "Saved as "
              + file
              + ". Next: "
              + call.parsed().lineOf(KeepFlow.withChoice(call, "apply"), List.of(file)));
    } else if (!PlanPrinter.isApplyNext(edits.reviewed())
        && (!kept.toWrite().isEmpty() || kept.hasConflicts())) {
      call.printProgress("\nNext: " + call.parsed().lineOf(KeepFlow.withChoice(call, "apply")));
    } else if (tried != ExitCode.FAILED
        && !isNew
        && call.format() == CommandCall.Format.TABLE
        && !PlanPrinter.next(planned).isEmpty()) {
      call.printProgress("\n" + next(call, edits, follows));
      if (guests.size() != 1 && call.output().terminal()) {
        report.changes().stream()
            .filter(change -> change.vmid() != null && !ValueText.omitted(change).isEmpty())
            .findFirst()
            .ifPresent(change ->
                call.printProgress(
                    "      pivm plan " + change.vmid() + "     shows all values of one guest"));
      }
      if (applied != null && !planned.reviewed().openConfirmations().isEmpty()) {
        call.printProgress(
            "      pivm approve "
                + planned.plan().id()
                + "     approve it now; it will be applied "
                + call.output().dates().next(applied));
      }
    }
    return tried == ExitCode.DONE && call.parsed().has("--detailed-exitcode")
        ? ExitCode.of(
            List.of(PlanPrinter.found(planned), outdated ? ExitCode.DIFFERENCES : ExitCode.DONE))
        : tried;
  }

  /** On a cluster that follows git, a manual apply would be refused. */
  private static String next(CommandCall call, PlanningResult planned, boolean follows) {
    if (!follows || !PlanPrinter.isApplyNext(planned.reviewed())) {
      return PlanPrinter.next(
          planned,
          command -> call.parsed().lineOf(KeepFlow.withChoice(call, command)),
          !call.parsed().parameters().isEmpty() || new Prompt(call).present());
    }
    return call.workspace().hasOwnManifests()
        ? "Next: commit and push it, because the cluster follows git"
        : "Next: pivm drift     shows how to resolve the drift";
  }

  /**
   * Returns the time when this machine's timer will next apply the manifests; null if there is no
   * such timer.
   */
  private static @Nullable Instant applied(CommandCall call) throws IOException {
    NextTimers timers = NextTimers.of(call);
    return timers == null
        ? null
        : timers.next().stream()
            .filter(next -> next.job().command().getFirst().equals("apply"))
            .map(NextTimers.NextRun::at)
            .findFirst()
            .orElse(null);
  }
}
