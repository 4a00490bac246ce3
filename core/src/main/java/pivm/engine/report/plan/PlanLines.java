package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.Transaction;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.MarkedNote.Mark;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.report.DateText;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.LossText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ValueText;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.engine.report.plan.PlanReport.StepState;
import pivm.engine.text.SpelledNumbers;

/** Groups a plan's changes by the kind of decision that the user has to make. */
public final class PlanLines {
  private final PlanReport report;
  private final DateText dates;
  private final Map<String, List<Verdict>> blockingVerdicts = new HashMap<>();
  private final Map<String, String> protection = new HashMap<>();
  private final Map<Integer, List<StepLine>> steps = new HashMap<>();
  private final Set<String> asked = new HashSet<>();
  private final Set<String> approved = new HashSet<>();
  private final Map<String, Verdict> declined = new HashMap<>();
  private final Map<String, List<Verdict>> caveats = new HashMap<>();
  private final boolean together;
  private final List<PlanLine> lines = new ArrayList<>();

  private PlanLines(PlanReport report, DateText dates) {
    this.report = report;
    this.dates = dates;
    for (Verdict verdict : report.verdicts()) {
      String step = verdict.step();
      if (step != null && verdict.isDeclined()) {
        declined.put(step, verdict);
      }
      if (step != null && verdict.detail() instanceof VerdictDetail.Caveat) {
        caveats.computeIfAbsent(step, _ -> new ArrayList<>()).add(verdict);
      }
      if (step != null && verdict.isBlocked()) {
        blockingVerdicts.computeIfAbsent(step, _ -> new ArrayList<>()).add(verdict);
      }
      if (step != null
          && (verdict.rail() == Rail.DESTRUCTIVE || verdict.rail() == Rail.DECISION)
          && verdict.result() == Verdict.Result.ALLOWED
          && !(verdict.detail() instanceof VerdictDetail.Permitted)) {
        approved.add(step);
      }
      if (step != null
          && verdict.detail() instanceof VerdictDetail.Protection means
          && !means.note().isEmpty()) {
        protection.put(step, sentence(means.note()));
      }
    }
    report.confirmations().stream()
        .filter(question -> !question.isAboutWholePlan())
        .forEach(question -> asked.addAll(question.steps()));
    this.together = report.confirmations().stream().anyMatch(Question::isAboutWholePlan);
    report
        .steps()
        .forEach(
            line -> steps.computeIfAbsent(line.step().vmid(), _ -> new ArrayList<>()).add(line));
  }

  /** Returns one line for each object, sorted by group. */
  public static List<PlanLine> each(PlanReport report, DateText dates) {
    return each(report, dates, change -> change);
  }

  /** Says what a run does to each guest, by VMID. Values that it leaves alone aren't named. */
  public static Map<Integer, String> aims(PlanReport report, DateText dates) {
    Map<Integer, String> aims = new HashMap<>();
    for (PlanLine line : each(report, dates, one -> one.withFields(one.planned().toList()))) {
      String aim =
          line.sign() == PlanSign.DESTROYS || line.values().isEmpty()
              ? line.word(ChangeImpact::word)
              : line.values().replace(LineWrapper.TIE, ' ');
      line.subjects().stream()
          .filter(PlanSubject::isGuest)
          .forEach(guest -> aims.putIfAbsent(guest.vmid(), aim));
    }
    return aims;
  }

  /**
   * @param shown selects the part of a change whose values its line names
   */
  private static List<PlanLine> each(
      PlanReport report, DateText dates, UnaryOperator<Change> shown) {
    var builder = new PlanLines(report, dates);
    report.changes().forEach(change -> builder.change(change, shown.apply(change)));
    builder.lines.addAll(new UnplannedLines(report, dates).all());
    builder.lines.sort((one, other) -> one.category().compareTo(other.category()));
    return builder.lines;
  }

  private void change(Change change, Change shown) {
    List<StepLine> steps = steps(change);
    Category category = category(change, steps);
    boolean isBlocked = category == Category.BLOCKED || category == Category.HELD;
    List<Verdict> against = isBlocked ? blockingVerdicts(steps) : List.of();
    Verdict blocker = against.isEmpty() ? null : against.getFirst();
    boolean later = blocker != null && blocker.rail() == Rail.WINDOW;
    var happening = ChangeImpact.of(change, steps);
    List<String> notes = notes(change, category, steps, against);
    String values = ValueText.of(shown, report.preflights().get(vmid(change)));
    List<Verdict> plain =
        against.stream().map(one -> one.without(Advice.Kind.GUEST_ACTION)).toList();
    lines.add(
        new PlanLine(
            later ? Category.WAITING : category,
            category == Category.HELD
                ? PlanSign.HELD
                : !isBlocked ? happening.sign() : later ? PlanSign.DISTURBS : PlanSign.BLOCKED,
            change.action() == ChangeAction.GONE ? null : happening,
            !isBlocked
                ? null
                : blocker != null
                    ? BlockCause.of(blocker.rail())
                    : change.action() == ChangeAction.GONE
                        ? BlockCause.GONE
                        : BlockCause.DEPENDENCY,
            List.of(PlanSubject.of(change.about(), change.node())),
            category == Category.BLOCKED ? happening.whileBlocked(values) : values,
            NewGuestText.of(change),
            Stream.concat(decline(steps), notes.stream()).toList(),
            plain.equals(against) ? notes : notes(change, category, steps, plain),
            steps.stream().map(StepLine::id).toList()));
  }

  /** Says who declined the change and when. The web page shows that next to its button. */
  private Stream<String> decline(List<StepLine> steps) {
    return steps.stream()
        .map(step -> declined.get(step.id()))
        .filter(Objects::nonNull)
        .limit(1)
        .map(verdict -> sentence(verdict.advice().text().substring("; ".length())));
  }

  private List<String> notes(
      Change change, Category category, List<StepLine> steps, List<Verdict> against) {
    List<Verdict> noShell = against.stream().filter(RightsRail::lacksShell).toList();
    if (!noShell.isEmpty() && !report.coverage().compares()) {
      // Root has all privileges, and sees what can't be read from here.
      return sentences(
          change,
          against.stream()
              .filter(one -> one.rail() != Rail.RIGHTS || noShell.contains(one))
              .toList());
    }
    var happening = ChangeImpact.of(change, steps);
    List<String> notes =
        new ArrayList<>(
            switch (category) {
              case APPROVAL, DECLINED -> lost(change, happening, steps);
              case HELD -> held(change, against, steps);
              case BLOCKED ->
                  against.isEmpty() ? waitsFor(change, steps) : sentences(change, against);
              case FREE, SCHEDULED, APPROVED, TOGETHER -> harmless(change, happening, steps);
              case WAITING -> waiting(change, happening, steps);
              case KEPT, LEFT, UNCHECKED ->
                  change.notes().stream().map(LossText::sentence).toList();
            });
    notes.addAll(0, FirewallDiff.text(change.fields()).stream().map(PrintableText::line).toList());
    // Always show how work on a node affects the node's guests, and what a backup contains.
    if (change.kind().ofNode()
        || change.kind().equals(PowerOperation.KIND)
        || (isOfBackup(change) && category == Category.FREE)) {
      List<String> rows = DrainRows.of(steps, report, dates);
      List<String> lists =
          change.notesWith(Mark.GUEST_LIST).stream().map(MarkedNote::text).toList();
      change.notesWithout(Mark.EMPTY).stream()
          .filter(note -> rows.isEmpty() || !lists.contains(note))
          .map(LossText::sentence)
          .filter(note -> !notes.contains(note))
          .forEach(notes::add);
      notes.addAll(rows);
    }
    // A guest's update only restarts it if needed, so its services are only listed in a question.
    // A drain lists them in the rows of its guests.
    boolean mayRun =
        category != Category.BLOCKED && category != Category.HELD && category != Category.WAITING;
    if (mayRun && !steps.isEmpty()) {
      notes.addAll(SideText.notes(report.coverage().comparison(), change));
    }
    if (mayRun && !caveats.isEmpty()) {
      notes.addAll(
          sentences(
              change,
              steps.stream()
                  .flatMap(step -> caveats.getOrDefault(step.id(), List.of()).stream())
                  .toList()));
    }
    if (mayRun
        && steps.stream()
            .map(line -> line.step().operation())
            .noneMatch(one -> one instanceof PatchOperation || one instanceof DrainOperation)) {
      services(change, steps).stream().filter(note -> !notes.contains(note)).forEach(notes::add);
    }
    notes.replaceAll(dates::inZone);
    return notes;
  }

  private List<String> services(Change change, List<StepLine> steps) {
    return new ServicesText(report.preflights(), PrintableText::line)
        .of(change, steps.stream().map(StepLine::step).toList());
  }

  private static boolean isOfBackup(Change change) {
    return restoredBackup(change) != null;
  }

  private static @Nullable String restoredBackup(Change change) {
    return change.fields().stream()
        .filter(field -> field.path().equals("backup"))
        .findFirst()
        .map(FieldChange::to)
        .orElse(null);
  }

  private static int vmid(Change change) {
    return change.vmid() == null ? 0 : change.vmid();
  }

  private List<StepLine> steps(Change change) {
    List<StepLine> guestSteps = steps.getOrDefault(vmid(change), List.of());
    if (change.vmid() != null) {
      return guestSteps;
    }
    return guestSteps.stream().filter(line -> change.includes(line.step())).toList();
  }

  private Category category(Change change, List<StepLine> steps) {
    if (change.action() == ChangeAction.GONE) {
      return Category.BLOCKED;
    }
    if (steps.isEmpty()) {
      return change.waits() ? Category.WAITING : change.keeps() ? Category.KEPT : Category.LEFT;
    }
    if (steps.stream().anyMatch(step -> step.state() == StepState.BLOCKED)) {
      List<Verdict> against = blockingVerdicts(steps);
      return !against.isEmpty() && against.stream().allMatch(Hold::isBlocking)
          ? Category.HELD
          : Category.BLOCKED;
    }
    if (steps.stream().noneMatch(step -> step.state() == StepState.ASKS)) {
      return steps.stream().anyMatch(step -> approved.contains(step.id()))
          ? Category.APPROVED
          : Category.FREE;
    }
    if (steps.stream().anyMatch(step -> declined.containsKey(step.id()))) {
      return Category.DECLINED;
    }
    boolean hasOwnQuestion = steps.stream().anyMatch(step -> asked.contains(step.id()));
    return hasOwnQuestion || !together ? Category.APPROVAL : Category.TOGETHER;
  }

  private List<Verdict> blockingVerdicts(List<StepLine> steps) {
    return steps.stream()
        .flatMap(step -> blockingVerdicts.getOrDefault(step.id(), List.of()).stream())
        .toList();
  }

  /** For a stopped guest, adds a note on what will happen when its hold is released. */
  private List<String> held(Change change, List<Verdict> against, List<StepLine> steps) {
    List<String> notes = new ArrayList<>(sentences(change, against));
    if (steps.stream().noneMatch(line -> line.step().operation() instanceof Operation.Shutdown)
        && steps.stream().anyMatch(line -> line.step().operation() instanceof Operation.Start)) {
      notes.add("The next apply will then start it.");
    }
    return notes;
  }

  /** Removes the guest's name, which is already in the line above. */
  private List<String> sentences(Change change, List<Verdict> verdicts) {
    return verdicts.stream()
        .map(verdict ->
            verdict.subject().equals(change.subject())
                    || (change.vmid() != null
                        && verdict.subject().equals(change.about().type() + " " + change.vmid()))
                ? "it " + verdict.predicate()
                : verdict.message())
        .map(this::sentence)
        .distinct()
        .toList();
  }

  /** Describes a change that is only blocked because it depends on another one. */
  private List<String> waitsFor(Change change, List<StepLine> steps) {
    if (change.action() == ChangeAction.GONE) {
      return change.notes().stream().map(this::sentence).toList();
    }
    return before(steps, StepState.BLOCKED)
        .map(name -> List.of("It depends on " + name + ", which is blocked."))
        .orElse(List.of());
  }

  /** The name of the object whose change must come first. */
  private Optional<String> before(List<StepLine> steps, StepState state) {
    Set<String> own = steps.stream().map(StepLine::id).collect(Collectors.toSet());
    Set<String> first =
        steps.stream()
            .flatMap(step -> step.after().stream())
            .filter(id -> !own.contains(id))
            .collect(Collectors.toSet());
    return report.steps().stream()
        .filter(line -> line.state() == state && first.contains(line.id()))
        .map(this::name)
        .findFirst();
  }

  private String name(StepLine line) {
    return report.changes().stream()
        .filter(change -> change.includes(line.step()))
        .map(change -> change.about().name())
        .findFirst()
        .orElse(
            line.step().operation() instanceof Transaction commit
                ? "the change of " + commit.subject() + " as a whole"
                : line.id());
  }

  private List<String> lost(Change change, ChangeImpact happening, List<StepLine> steps) {
    Preflight check = report.preflights().get(vmid(change));
    List<String> notes = new ArrayList<>(RailRemarks.of(steps, report, check != null));
    if (steps.stream()
        .noneMatch(step ->
            asked.contains(step.id())
                || (step.step().operation() instanceof ObjectOperation write
                    && !write.hasCall()))) {
      before(steps, StepState.ASKS).ifPresent(name -> notes.add("Only after " + name + "."));
    }
    if (happening == ChangeImpact.RESTORED) {
      notes.add("It is restored from a backup. All data written since that backup is lost.");
    }
    if (check != null) {
      notes.addAll(
          happening.destroys()
              ? LossText.byDestroying(check, services(change, steps), restoredBackup(change), dates)
              : LossText.byStopping(check, services(change, steps), dates));
      if (!happening.destroys()
          && report.confirmations().stream()
              .anyMatch(one ->
                  one.takesName()
                      && steps.stream().anyMatch(step -> one.steps().contains(step.id())))) {
        notes.add(LossText.recovery(check, dates));
      }
    }
    if (happening != ChangeImpact.DESTROYED && !change.kind().ofNode()) {
      change.notesWithout(Mark.PROMINENT).forEach(note -> notes.add(LossText.sentence(note)));
    }
    notes.addAll(harmless(change, happening, steps));
    return notes;
  }

  /** Warns about devices that the guest's next restart would remove. */
  private List<String> waiting(Change change, ChangeImpact happening, List<StepLine> steps) {
    List<String> notes = new ArrayList<>(harmless(change, happening, steps));
    change.notesWith(Mark.DEVICE_LOSS).forEach(note -> notes.add(sentence(note.text())));
    return notes;
  }

  private List<String> harmless(Change change, ChangeImpact happening, List<StepLine> steps) {
    List<String> notes = new ArrayList<>(protection(steps));
    RunOptionNotes.of(change, steps.stream().map(StepLine::step).toList())
        .forEach(note -> notes.add(PrintableText.line(note)));
    change.notesWith(Mark.PROMINENT).stream()
        .map(MarkedNote::general)
        .map(LossText::sentence)
        .forEach(notes::add);
    change.fields().stream()
        .filter(_ -> happening == ChangeImpact.CREATED)
        .filter(field -> field.path().equals("setup") && field.to() != null)
        .forEach(field -> notes.add("Setup: " + PrintableText.line(field.to()) + "."));
    List<String> later =
        change.fields().stream()
            .filter(field -> field.effect() == ChangeEffect.PENDING)
            .map(FieldChange::path)
            .toList();
    if (!later.isEmpty()
        && (happening == ChangeImpact.PARTLY_LIVE || happening == ChangeImpact.PAUSES)) {
      notes.add(
          SpelledNumbers.list(later)
              + (later.size() == 1 ? " waits" : " wait")
              + " for a restart.");
    }
    return notes;
  }

  /**
   * Describes a guest's protection, but only where it matters: for changes that can't be undone,
   * and for changes that wait for a backup.
   */
  private List<String> protection(List<StepLine> steps) {
    return steps.stream().map(step -> protection.get(step.id())).filter(Objects::nonNull).toList();
  }

  private String sentence(String message) {
    return RailRemarks.sentence(message, dates);
  }
}
