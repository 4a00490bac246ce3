package pivm.cli.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.manifests.Checkout;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.Side;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.orders.ChangeAdoption;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.orders.keep.OfferLog;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;

/**
 * A person's apply in a folder that keeps: the plan's question also covers the changes in Proxmox.
 * They are written after the run, so a run that is declined or killed leaves the manifests alone.
 */
public final class KeepFlow {
  private static final String KEEP = "--keep";
  private static final String REVERT = "--revert";

  private final CommandCall call;
  private final ClusterManager manager;
  private final boolean asks;
  private final List<ProxmoxChange> chosenSides = new ArrayList<>();
  private Request.Reconcile request;
  private boolean askedSides;
  private boolean replans;
  private boolean incomplete;
  private ChangeSurvey.@Nullable Result survey;
  private KeepScreen screen;
  private NamedChanges named;
  private ChangeAdoption.@Nullable Result adopted;

  KeepFlow(CommandCall call, ClusterManager manager, Request.Reconcile request) {
    this.call = call;
    this.manager = manager;
    this.request = request;
    this.asks = new Prompt(call).present() && !call.parsed().has("--yes");
    this.screen = new KeepScreen(call, List.of(), Set.of());
    this.named = new NamedChanges(call, List.of());
  }

  private void use(KeepScreen next) {
    screen = next;
    named = named.renewed(asks ? next.byName() : List.of());
  }

  private List<ProxmoxChange> toWrite() {
    return Stream.concat(screen.toWrite().stream(), named.chosen().stream()).toList();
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

  /** True if a person calls, and the manifests may follow this cluster. */
  public static boolean mayWrite(ClusterManager manager) {
    return manager.context().actor() instanceof Actor.Human && ChangeSurvey.isPossible(manager);
  }

  /**
   * @param partial true if the caller knows of differences outside the request
   */
  ExitCode apply(boolean partial) throws InterruptedException {
    ApplyFlow flow;
    ExitCode exit;
    do {
      replans = false;
      flow = new ApplyFlow(call, manager, request).keeping(this).partial(partial);
      exit = flow.apply();
    } while (replans);
    if (flow.outcome().run() == null
        && exit != ExitCode.UNCONFIRMED
        && !screen.toWrite().isEmpty()
        && (exit == ExitCode.DONE || !call.parsed().has("--atomic"))) {
      if (!confirm()) {
        return end(ExitCode.UNCONFIRMED);
      }
      write(toWrite(), List.of());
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
  public static @Nullable ExitCode catchUp(
      CommandCall call, ClusterManager manager, boolean withNew) throws InterruptedException {
    return new KeepFlow(
            call, manager, SelectedResources.of(call, ResourceKinds.planned()).keeping(true))
        .catchUp(withNew);
  }

  private @Nullable ExitCode catchUp(boolean withNew) throws InterruptedException {
    PlanningResult planned = manager.plan(request).planned();
    ChangeSurvey.Result found = ChangeSurvey.of(manager, request, planned, withNew);
    boolean takesUnknown =
        asks
            && found.changes().stream().anyMatch(one -> one.difference().side() == Side.UNKNOWN)
            && !new Checkout(manager.workspace()).hasUncommittedEdits();
    survey = found;
    use(
        new KeepScreen(
            call,
            found.changes().stream()
                .filter(one ->
                    withNew
                        || !one.address().isGuest()
                        || planned.desired().guest(one.address().vmid()) != null)
                // Whoever imports takes Proxmox's side, unless that may lose an edit.
                .map(one ->
                    takesUnknown && one.difference().side() == Side.UNKNOWN && !one.isDeleted()
                        ? one.resolved()
                        : one)
                .toList(),
            asks ? KeepScreen.AFTER_QUESTION : Set.of(Treatment.KEEP)));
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
    if (screen.changes().isEmpty()) {
      return exit == ExitCode.DONE ? null : exit;
    }
    call.output().text(screen.text().headline() + "\n" + screen.text().sections());
    if (!screen.toWrite().isEmpty()) {
      if (!confirm()) {
        return ExitCode.UNCONFIRMED;
      }
      write(toWrite(), List.of());
    } else {
      offerNamed();
    }
    return end(exit);
  }

  private void offerNamed() throws InterruptedException {
    named.offer();
    if (!named.chosen().isEmpty()) {
      write(named.chosen(), List.of());
    }
  }

  /**
   * Returns the plan for the edits alone; null if the answer to a conflict calls for another plan.
   */
  private @Nullable PreparedPlan edits(PreparedPlan prepared) {
    ChangeSurvey.Result found = ChangeSurvey.of(manager, request, prepared.planned(), false);
    survey = found;
    List<ProxmoxChange> conflicts =
        found.changes().stream()
            .filter(one ->
                one.isConflict()
                    && prepared.planned().plan().differences().contains(one.difference()))
            .toList();
    if (asks && !askedSides && !conflicts.isEmpty()) {
      askedSides = true;
      ConflictQuestion.Answers answers = new ConflictQuestion(call).ask(conflicts);
      chosenSides.addAll(answers.proxmox());
      if (!answers.manifest().isEmpty()) {
        request =
            request.overwriting(
                answers.manifest().stream().map(ProxmoxChange::difference).toList());
        replans = true;
        return null;
      }
    }
    // A plan that was approved beforehand runs without a question.
    boolean asked =
        asks
            && (prepared.planned().reviewed().runnable().isEmpty()
                || !prepared.planned().answered());
    use(
        new KeepScreen(
            call,
            found.changes().stream().map(one -> isChosen(one) ? one.resolved() : one).toList(),
            asked ? KeepScreen.AFTER_QUESTION : Set.of(Treatment.KEEP)));
    return call.output().json() ? prepared : prepared.with(screen.edits(prepared.planned()));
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

  private boolean isChosen(ProxmoxChange change) {
    return chosenSides.stream().anyMatch(one -> one.isStill(change, List.of()));
  }

  /** Shows a dry run. */
  void preview(PlanningResult planned) {
    screen = KeepScreen.ofPlan(call, manager, request, planned);
    screen.show(screen.edits(planned), null);
  }

  KeepScreen screen() {
    return screen;
  }

  /** True if some changes in Proxmox still differ from their entries. */
  boolean leavesSome() {
    return screen.changes().size() > (adopted == null ? 0 : adopted.written().size());
  }

  /**
   * Writes what was agreed, and returns the plan of the edits that are left; null if that is
   * unknown.
   */
  @Nullable PlanningResult after(ApplyOutcome outcome, RunResult run) throws InterruptedException {
    PlanningResult left = outcome.left();
    if (!run.interrupted() && !toWrite().isEmpty()) {
      try {
        left =
            write(
                toWrite(),
                outcome.prepared().planned().plan().differences().stream()
                    .filter(one -> !one.spared())
                    .toList());
      } catch (PivmException | ProxmoxException unread) {
        // The run counts, so its result must still be told.
        incomplete = true;
        call.printReason(
            "The changes in Proxmox may not have been written, so run pivm apply again: "
                + String.valueOf(unread.getMessage()).replace("Nothing was changed.", ""));
      }
    }
    return left == null || !leavesSome()
        ? left
        : new KeepScreen(call, screen.changes(), Set.of()).edits(left);
  }

  /** Commits, and returns the beginning of a verified run's last line. */
  String verified() {
    String id = manager.commits().commit();
    return id == null ? "Verified: " : "Verified, and committed as " + id + ": ";
  }

  private boolean confirm() {
    return screen.toWrite().stream().allMatch(this::isChosen)
        || confirm("Write this to the manifests?");
  }

  /** Asks a question that a y answers, which may go on with the names of changes to keep. */
  boolean confirm(String question) {
    return named.confirm(question);
  }

  private PlanningResult write(List<ProxmoxChange> changes, List<Difference> applied)
      throws InterruptedException {
    ChangeAdoption.Result result = new ChangeAdoption(manager, request).write(changes, applied);
    adopted = result;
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
    boolean declined = exit == ExitCode.UNCONFIRMED && adopted == null;
    List<ProxmoxChange> written = adopted == null ? List.of() : adopted.written();
    List<ProxmoxChange> refused =
        declined && asks
            ? screen.toWrite().stream()
                .filter(one ->
                    one.isNew() && manager.declared().guests().guest(one.address().vmid()) == null)
                .toList()
            : List.of();
    if (survey != null) {
      new OfferLog(manager).note(survey, declined ? refused : written, written);
    }
    if (!refused.isEmpty()) {
      call.printProgress(
          "What is new is only offered once. To declare it later: pivm import "
              + refused.stream().map(ProxmoxChange::name).collect(Collectors.joining(" ")));
    }
    if (screen.hasConflicts() && !declined) {
      call.printReason(
          "Some differences need your decision, which pivm apply asks for at a terminal. Or keep them with pivm import NAME, or revert them with pivm apply NAME "
              + REVERT
              + ".");
    }
    return exit == ExitCode.DONE && (screen.hasConflicts() || incomplete)
        ? ExitCode.PARTLY_DONE
        : exit;
  }
}
