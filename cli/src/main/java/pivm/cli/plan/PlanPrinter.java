package pivm.cli.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Coverage;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.PreflightText;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.report.NodeScript;
import pivm.engine.report.PendingRestart;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanComment;
import pivm.engine.report.plan.PlanDetails;
import pivm.engine.report.plan.PlanJson;
import pivm.engine.report.plan.PlanMarkdown;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanText;
import pivm.engine.request.Request;
import pivm.proxmox.TimeSource;
import pivm.proxmox.config.GuestConfig;

/** Shows judged plans. */
public final class PlanPrinter {
  static final String CHANGE_MANIFEST = "Next: change the manifest, then pivm plan";
  static final String NO_EFFECT = "This edit changes nothing in Proxmox.";

  /** Prints a plan that the user asked for or that is about to be applied. */
  public static void show(CommandCall call, PlanningResult planned) {
    show(call, planned, null);
  }

  /**
   * Prints a plan.
   *
   * @param applied time at which a timer applies it; null without a timer
   */
  public static void show(CommandCall call, PlanningResult planned, @Nullable Instant applied) {
    PlanReport report = planned.report();
    CommandOutput output = call.output();
    switch (call.format()) {
      case JSON -> output.json(PlanJson.of(report));
      case MARKDOWN -> markdown(call, report);
      case TABLE -> {
        String text =
            call.parsed().has(CommandOptions.APPLY)
                ? PlanText.brief(report, output.screen())
                : PlanText.of(report, output.screen(), applied);
        output.text(text.isEmpty() ? NO_EFFECT + "\n" : text);
        if (call.parsed().has("--commands") && !report.steps().isEmpty()) {
          output.text("\nEquivalent commands:\n" + NodeScript.of(planned.withBackups().report()));
        }
      }
    }
  }

  /** Only {@code --markdown} is meant for comments, so {@code --output markdown} stays whole. */
  private static void markdown(CommandCall call, PlanReport report) {
    String text = PlanMarkdown.of(report, call.output().dates());
    if (text.length() > PlanComment.LONGEST && call.parsed().has("--markdown")) {
      text = PlanMarkdown.shortened(report, call.output().dates());
      call.printProgress(
          "warning: the plan was shortened to fit in a comment; --output markdown prints all of it.");
    }
    call.output().text(text);
    warnOfLength(call, text.length());
  }

  /** Warns if Markdown with this many characters can't be posted as a comment. */
  public static void warnOfLength(CommandCall call, int length) {
    if (length > PlanComment.LONGEST) {
      call.printProgress(
          String.format(
              Locale.ROOT,
              "warning: this is longer than the %,d characters that forges accept in a comment.",
              PlanComment.LONGEST));
    }
  }

  /** Prints the plan for a request. If no guest can be rehearsed, that isn't "nothing to do". */
  static void show(CommandCall call, PreparedPlan prepared) {
    if (prepared.request() instanceof Request.Rehearse
        && !prepared.leftOut().isEmpty()
        && !call.output().json()
        && prepared.planned().report().isEmpty()) {
      call.output().line("No backup can be rehearsed.");
    } else if (prepared.leftovers() != null && call.output().json()) {
      call.output()
          .json(
              PlanJson.of(prepared.planned().report())
                  .with("leftovers", prepared.leftovers().json()));
    } else if (prepared.leftovers() != null) {
      if (!prepared.planned().report().isEmpty()) {
        show(call, prepared.planned());
      }
      leftovers(call, prepared);
    } else if (prepared.revertsNothing() && !call.output().json()) {
      call.output().line("Nothing in the cluster can be reverted.");
    } else {
      show(call, prepared.planned());
    }
  }

  /** Prints the total of a clean-up, and what it leaves out; nothing for other plans. */
  static void leftovers(CommandCall call, PreparedPlan prepared) {
    if (prepared.leftovers() != null) {
      if (!prepared.planned().report().isEmpty()) {
        call.output().line("");
      }
      prepared
          .leftovers()
          .lines(call.output().dates())
          .forEach(one -> call.output().line(PrintableText.line(one)));
    }
  }

  /** Prints the plan that a merge would produce. This plan can't be approved yet. */
  public static void ofMerge(CommandCall call, PlanningResult planned) {
    if (call.format() == CommandCall.Format.TABLE) {
      call.output().text(PlanText.ofMerge(planned.report(), call.output().screen()));
    } else {
      show(call, planned);
    }
  }

  /** Prints the plan of an assistant or a timer, which a person approves as a whole. */
  static void ofAnother(CommandCall call, PlanningResult planned) {
    if (call.format() == CommandCall.Format.TABLE) {
      call.output().text(PlanText.ofAnother(planned.report(), call.output().screen()));
    } else {
      show(call, planned);
    }
  }

  /** Prints the whole plan for one guest, and for those whose IP sets change with it. */
  public static void details(CommandCall call, PlanningResult planned, int vmid) {
    PlanReport report = planned.report();
    String details = PlanDetails.of(report, vmid, call.output().screen());
    call.output().text(details.isEmpty() ? report.status() + "\n" : details);
    report.changes().stream()
        .flatMap(change -> Stream.ofNullable(change.vmid()))
        .filter(other -> other != vmid)
        .distinct()
        .forEach(other ->
            call.output().text("\n" + PlanDetails.of(report, other, call.output().screen())));
    call.output().text(PlanText.ofConsequences(report, call.output().screen()));
  }

  /** Prints the changed lines of files. */
  static void diff(CommandCall call, List<String> lines) {
    lines.forEach(line -> call.output().line(PrintableText.line(line.replace("\t", "    "))));
  }

  public static String preflight(Preflight check) {
    List<String> lines = PreflightText.lines(check, TimeSource.system().now());
    return String.join("\n", lines) + "\n";
  }

  /** Returns the exit code with which a read-only command reports what the plan found. */
  public static ExitCode found(PlanningResult planned) {
    PlanReport report = planned.report();
    List<ExitCode> ends = new ArrayList<>();
    if (planned.reviewed().notPermitted()) {
      ends.add(ExitCode.NOT_PERMITTED);
    }
    if (planned.reviewed().blocked()) {
      ends.add(ExitCode.BLOCKED);
    }
    if (!report.coverage().complete()) {
      ends.add(ExitCode.PARTLY_DONE);
    }
    if (!report.isEmpty() || !report.changes().isEmpty()) {
      ends.add(ExitCode.DIFFERENCES);
    }
    return ExitCode.of(ends);
  }

  /** Returns the exit code for an apply that has no changes left to make. */
  public static ExitCode left(PlanningResult planned) {
    return planned.report().isApplied() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  /** Returns the command that the user should run next; empty if there is none. */
  public static String next(PlanningResult planned) {
    return next(planned, command -> "pivm " + command, false);
  }

  /**
   * @param line completes the name of a command that applies the plan, so that it covers no more
   * @param selected true if apply would take the networks: they are named, or a person is there
   */
  static String next(PlanningResult planned, UnaryOperator<String> line, boolean selected) {
    String apply = line.apply("apply");
    ReviewedPlan reviewed = planned.reviewed();
    if ((reviewed.stopped() || !isApplyNext(reviewed))
        && reviewed.verdicts().stream().anyMatch(RightsRail::lacksShell)) {
      return "Next: " + RightsRail.AS_ROOT;
    }
    if (reviewed.isReadOnly()) {
      return "Next: "
          + apply
          + "     with PIVM_TOKEN set to the read-write token; the current token is read-only";
    }
    if (isApplyNext(reviewed) && reviewed.blocked() && !planned.plan().coverage().compares()) {
      // No manifest asks for this, so an apply wouldn't do it.
      return "Next: repeat the command without what is blocked";
    }
    if (isApplyNext(reviewed)) {
      if (!selected
          && planned.plan().steps().stream()
              .filter(SkippedNetwork::includes)
              .anyMatch(step ->
                  reviewed.runnable().contains(step)
                      || reviewed.openConfirmations().stream()
                          .anyMatch(one -> one.steps().contains(step.id())))) {
        return "Next: "
            + line.apply("network apply")
            + applyHint(planned)
            + (planned.plan().steps().stream().allMatch(SkippedNetwork::includes)
                ? ""
                : "\n      " + apply + "     afterwards, for the rest");
      }
      return "Next: " + apply + applyHint(planned);
    }
    if (reviewed.blocked()) {
      return unblocking(reviewed)
          .orElse(planned.plan().coverage().compares() ? CHANGE_MANIFEST : "");
    }
    if (!planned.plan().steps().isEmpty()) {
      return unblocking(reviewed).orElse("Next: pivm plan, once that has changed");
    }
    for (Change change : planned.report().waiting()) {
      if (change.vmid() != null) {
        DesiredGuest entry = planned.desired().guest(change.vmid());
        boolean later =
            entry != null
                && entry.restart() == DesiredGuest.Restart.WINDOW
                && !planned.request().window().open()
                && planned.request().window().opens() != null;
        return (later
                ? "The first apply in the maintenance window restarts it. Or now: "
                : "Next: ")
            + planned.report().waiting().stream()
                .flatMap(one -> Stream.ofNullable(one.vmid()))
                .distinct()
                .map(vmid -> restart(vmid, planned.inventory()))
                .collect(Collectors.joining("\n      "));
      }
      if (change.node() != null && change.waits()) {
        return reboots(planned.report().waiting());
      }
    }
    Coverage coverage = planned.plan().coverage();
    return coverage.compares()
            && coverage.complete()
            && coverage.declared() == 0
            && !planned.plan().foreign().isEmpty()
        ? "Next: pivm import"
        : "";
  }

  /** The command takes one node, so each node that waits gets a line. */
  private static String reboots(List<Change> waiting) {
    return waiting.stream()
        .filter(change -> change.vmid() == null && change.waits())
        .flatMap(change -> Stream.ofNullable(change.node()))
        .distinct()
        .sorted()
        .map(node -> "pivm node reboot " + node)
        .collect(Collectors.joining("\n      ", "Next: ", ""));
  }

  /** True if {@link #next} suggests applying the plan. */
  static boolean isApplyNext(ReviewedPlan reviewed) {
    boolean runs = !reviewed.runnable().isEmpty() || !reviewed.openConfirmations().isEmpty();
    return reviewed.isReadOnly() || (runs && !reviewed.stopped());
  }

  private static String applyHint(PlanningResult planned) {
    int questions = planned.reviewed().openConfirmations().size();
    int unseen = planned.plan().coverage().unseen().size();
    if (questions > 0) {
      return "     asks for your approval first";
    }
    if (planned.reviewed().blocked()) {
      return "     applies what isn't blocked";
    }
    return unseen > 0 ? "     skips what could not be checked" : "";
  }

  /** Returns the command that resolves a blocked change, as suggested by the safety rail. */
  private static Optional<String> unblocking(ReviewedPlan reviewed) {
    var commands = new LinkedHashSet<String>();
    for (Verdict one : reviewed.verdicts()) {
      if (one.isBlocked()) {
        commands.addAll(one.advice().commands());
      }
    }
    return switch (commands.size()) {
      case 0 ->
          reviewed.notPermitted()
              ? Optional.of("Next: follow the advice above, then try again")
              : Optional.empty();
      case 1 -> Optional.of("Next: " + commands.getFirst());
      default ->
          Optional.of(
              reviewed.notPermitted()
                  ? "Next: grant the privileges above, then try again"
                  : "Next: follow the advice above, then try again");
    };
  }

  static String restart(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    GuestConfig config = guest == null ? null : guest.config();
    if (config != null && PendingChange.of(config).stream().anyMatch(one -> one.losing() != null)) {
      return "pivm guest show " + vmid + "     a restart would remove one of its devices";
    }
    return "pivm " + PendingRestart.command(vmid, inventory);
  }

  private PlanPrinter() {}

  /** Returns the question to ask when some of a plan's changes are blocked. */
  static String applyTheRest(PlanningResult planned) {
    int blocked = planned.report().summary().blocked();
    return CountedNouns.of(blocked, "change")
        + (blocked == 1 ? " is" : " are")
        + " blocked. Apply the rest?";
  }
}
