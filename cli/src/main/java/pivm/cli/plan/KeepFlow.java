package pivm.cli.plan;

import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.orders.ChangeAdoption;
import pivm.engine.orders.Keeping;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.orders.keep.KeptChanges;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;

/**
 * A person's apply in a folder that keeps: the plan's question also covers the changes in Proxmox.
 */
public final class KeepFlow {
  private static final String KEEP = "--keep";
  private static final String REVERT = "--revert";

  private final CommandCall call;
  private final Manager manager;
  private final boolean asks;
  private final Keeping keeping;
  private boolean askedSides;
  private boolean replans;
  private boolean incomplete;

  private KeepScreen screen;
  private NamedChanges named;

  KeepFlow(CommandCall call, Manager manager, Request.Reconcile request) {
    this.call = call;
    this.manager = manager;
    this.keeping = new Keeping(manager, request);
    this.asks = new Prompt(call).present() && !call.parsed().has("--yes");
    this.screen = new KeepScreen(call, KeptChanges.NONE);
    this.named = new NamedChanges(call, List.of());
  }

  private void use(KeptChanges next) {
    screen = new KeepScreen(call, next);
    named = named.renewed(asks ? screen.byName() : List.of());
  }

  private List<ProxmoxChange> toWrite() {
    return Stream.concat(screen.kept().toWrite().stream(), named.chosen().stream()).toList();
  }

  static CommandOptions declare(CommandOptions options) {
    return options
        .flag(
            KEEP,
            "keep the changes that were made in Proxmox, whatever the setting manual_changes says")
        .flag(REVERT, "revert them to what the manifests say");
  }

  /** Gives a request the choice that the options make. */
  static Request.Reconcile chosen(CommandCall call, Request.Reconcile request) {
    boolean keep = call.parsed().has(KEEP);
    boolean revert = call.parsed().has(REVERT);
    if (keep && revert) {
      throw call.parsed().usage("give " + KEEP + " or " + REVERT + ", not both");
    }
    return keep || revert ? request.keeping(keep) : request;
  }

  /** Passes that choice on to a suggested command, which would otherwise do the opposite. */
  static String withChoice(CommandCall call, String command) {
    return Stream.of(KEEP, REVERT)
        .filter(call.parsed()::has)
        .findFirst()
        .map(option -> command.replace("network apply", "apply network") + " " + option)
        .orElse(command);
  }

  static boolean keeps(CommandCall call) {
    return call.parsed().has(KEEP)
        || (!call.parsed().has(REVERT) && FolderKeys.keeps(call.settings()));
  }

  /**
   * @param partial true if the caller knows of differences outside the request
   */
  ExitCode apply(boolean partial) throws InterruptedException {
    ApplyFlow flow;
    ExitCode exit;
    do {
      replans = false;
      flow = new ApplyFlow(call, manager, keeping.request()).keeping(this).partial(partial);
      exit = flow.apply();
    } while (replans);
    if (flow.outcome().run() == null
        && exit != ExitCode.UNCONFIRMED
        && !screen.kept().toWrite().isEmpty()
        && (exit == ExitCode.DONE || !call.parsed().has("--atomic"))) {
      if (!confirm()) {
        return end(ExitCode.UNCONFIRMED);
      }
      write(toWrite(), null);
    } else if (flow.outcome().run() == null && exit != ExitCode.UNCONFIRMED) {
      offerNamed();
    }
    return end(exit);
  }

  /**
   * Offers to write all changes in Proxmox to the manifests, and applies nothing.
   *
   * @param withNew false to leave out undeclared guests
   * @return null if there are none
   */
  public static @Nullable ExitCode catchUp(CommandCall call, Manager manager, boolean withNew)
      throws InterruptedException {
    return new KeepFlow(
            call, manager, SelectedResources.of(call, ResourceKinds.planned()).keeping(true))
        .catchUp(withNew);
  }

  private @Nullable ExitCode catchUp(boolean withNew) throws InterruptedException {
    PlanningResult planned = manager.plan(keeping.request()).planned();
    use(keeping.toImport(planned, withNew, asks));
    ExitCode exit =
        call.printUnread(
            planned.plan().coverage().completeForApply()
                ? List.of()
                : planned.plan().coverage().unseen());
    if (planned.plan().guests().isMassLoss()) {
      call.printReason(
          "Most guests are gone, and their entries stay. To bring back a lost cluster: pivm rebuild");
      exit = ExitCode.PARTLY_DONE;
    }
    if (screen.kept().changes().isEmpty()) {
      return exit == ExitCode.DONE ? null : exit;
    }
    call.output().text(screen.text().headline() + "\n" + screen.text().sections());
    if (!screen.kept().toWrite().isEmpty()) {
      if (!confirm()) {
        return ExitCode.UNCONFIRMED;
      }
      write(toWrite(), null);
    } else {
      offerNamed();
    }
    return end(exit);
  }

  private void offerNamed() throws InterruptedException {
    named.offer();
    if (!named.chosen().isEmpty()) {
      write(named.chosen(), null);
    }
  }

  /**
   * Returns the plan for the edits alone; null if the answer to a conflict calls for another plan.
   */
  private @Nullable PreparedPlan edits(PreparedPlan prepared) {
    List<ProxmoxChange> conflicts = keeping.survey(prepared.planned());
    if (asks && !askedSides && !conflicts.isEmpty()) {
      askedSides = true;
      ConflictQuestion.Answers answers = new ConflictQuestion(call).ask(conflicts);
      keeping.choose(answers.proxmox(), answers.manifest());
      if (!answers.manifest().isEmpty()) {
        replans = true;
        return null;
      }
    }
    use(keeping.changes(prepared.planned(), asks));
    return call.output().json() ? prepared : prepared.with(screen.kept().edits(prepared.planned()));
  }

  /** Decides on the edits alone, and leaves out the blocked steps of the entries that are to go. */
  PlanDecision decide(PreparedPlan prepared, Function<PreparedPlan, PlanDecision> usual) {
    PreparedPlan edits = edits(prepared);
    PlanDecision decision = edits == null ? new PlanDecision.Cancel() : usual.apply(edits);
    if (edits == null || !(decision instanceof PlanDecision.Run run)) {
      return decision;
    }
    var leftOut = new TreeSet<>(prepared.planned().plan().steps().stream().map(Step::id).toList());
    edits.planned().plan().steps().forEach(step -> leftOut.remove(step.id()));
    leftOut.addAll(run.leftOut());
    return new PlanDecision.Run(run.answers(), leftOut);
  }

  /** Shows a dry run. */
  void preview(PlanningResult planned) throws InterruptedException {
    screen = KeepScreen.ofPlan(call, manager, keeping.request(), planned);
    screen.show(screen.kept().edits(planned), null);
  }

  KeepScreen screen() {
    return screen;
  }

  /** True if some changes in Proxmox still differ from their entries. */
  boolean leavesSome() {
    return screen.kept().changes().size()
        > Objects.requireNonNullElse(keeping.written(), List.of()).size();
  }

  /**
   * Writes what was agreed, and returns the plan of the edits that are left; null if that is
   * unknown.
   */
  @Nullable PlanningResult after(ApplyOutcome outcome, RunResult run) throws InterruptedException {
    PlanningResult left = outcome.left();
    if (!run.interrupted() && !toWrite().isEmpty()) {
      try {
        left = write(toWrite(), outcome.prepared().planned());
      } catch (PivmException | ProxmoxException unread) {
        // The run counts, so its result must still be told.
        incomplete = true;
        call.printReason(
            "The changes in Proxmox may not have been written, so run pivm apply again: "
                + String.valueOf(unread.getMessage()).replace("Nothing was changed.", ""));
      }
    }
    return left == null || !leavesSome() ? left : screen.kept().beside(left);
  }

  /** Commits, and returns the beginning of a verified run's last line. */
  String verified() {
    String id = keeping.commit();
    return id == null ? "Verified: " : "Verified, and committed as " + id + ": ";
  }

  private boolean confirm() {
    return screen.kept().toWrite().stream().allMatch(keeping::isChosen)
        || confirm("Write this to the manifests?");
  }

  /** Asks a question that a y answers, which may go on with the names of changes to keep. */
  boolean confirm(String question) {
    return named.confirm(question);
  }

  private PlanningResult write(List<ProxmoxChange> changes, @Nullable PlanningResult applied)
      throws InterruptedException {
    ChangeAdoption.Result result = keeping.write(changes, applied);
    incomplete = !result.problems().isEmpty();
    if (!result.written().isEmpty()) {
      String done =
          "Wrote "
              + CountedNouns.of(result.written().size(), "change")
              + " from Proxmox to the manifests.";
      if (call.output().json()) {
        call.printProgress(done);
      } else {
        call.output().line(done);
      }
    }
    result.problems().forEach(one -> call.printReason("Not written: " + PrintableText.line(one)));
    return result.left();
  }

  private ExitCode end(ExitCode exit) {
    boolean declined = exit == ExitCode.UNCONFIRMED && keeping.written() == null;
    List<ProxmoxChange> refused =
        keeping.end(declined && asks ? screen.kept().toWrite() : List.of());
    if (!refused.isEmpty()) {
      call.printProgress(
          "What is new is only offered once. To declare it later: pivm import "
              + refused.stream().map(ProxmoxChange::name).collect(Collectors.joining(" ")));
    }
    if (screen.kept().hasConflicts() && !declined) {
      call.printReason(
          "Some differences need your decision, which pivm apply asks for at a terminal. Or keep them with pivm import NAME, or revert them with pivm apply NAME "
              + REVERT
              + ".");
    }
    return exit == ExitCode.DONE && (screen.kept().hasConflicts() || incomplete)
        ? ExitCode.PARTLY_DONE
        : exit;
  }
}
