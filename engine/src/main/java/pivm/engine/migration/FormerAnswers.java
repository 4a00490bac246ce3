package pivm.engine.migration;

import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.PlanIdText;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepId;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.review.ShownContent;
import pivm.engine.store.Documents;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * Converts questions and answers. An answer only gets today's fingerprint if the plan that it was
 * given for would have had the stored one.
 */
public final class FormerAnswers {
  private static final String DOCUMENT = "consents";

  private FormerAnswers() {}

  /** Tells the questions in a document what they are about. Until 1.1, they only had words. */
  static Json converted(Json document) {
    return inEachObject(
        document,
        form ->
            isQuestion(form) && !form.has("target")
                ? form.with("target", RecordCodec.COMMON.write(target(form)))
                : form);
  }

  private static Json inEachObject(Json value, UnaryOperator<Json.Obj> change) {
    if (!(value instanceof Json.Obj form)) {
      return Conversion.each(value, one -> inEachObject(one, change).asObject());
    }
    Json.Builder all = Json.object();
    form.members().forEach((name, member) -> all.put(name, inEachObject(member, change)));
    return change.apply(all.build());
  }

  private static boolean isQuestion(Json.Obj form) {
    return form.has("issued") && form.has("subject");
  }

  private static Question.Target target(Json.Obj question) {
    Subject about = FormerJournals.subject(question.text("subject", ""));
    var guests = new TreeSet<Integer>();
    question.list("steps").forEach(id -> guests.add(StepId.parse("" + id.asText()).vmid()));
    guests.remove(0);
    String words = question.text("question", "");
    boolean listsGuests =
        about.address().kind().equals(Address.PLANS) || words.endsWith(": " + about.text());
    int end = listsGuests ? words.lastIndexOf(": ") : -1;
    return new Question.Target(about, end < 0 ? words : words.substring(0, end), guests);
  }

  /**
   * Gives a review's answers today's fingerprints, also in the store.
   *
   * @return null if they all have them, or if the store can't be written
   */
  public static @Nullable ReviewRequest renewed(
      Documents store, ReviewRequest request, ReviewedPlan reviewed) {
    List<Answer> declines = request.overrides().declines();
    var contents = new HashMap<Question, String>();
    Stream.of(request.approvals(), request.given(), declines)
        .flatMap(List::stream)
        .forEach(
            one -> contents.computeIfAbsent(one.question(), _ -> content(one, request, reviewed)));
    if (contents.isEmpty()) {
      return null;
    }
    try {
      // A run must find an approval in the store again, or it couldn't use it up.
      Conversion.update(store, DOCUMENT, all -> inEachObject(all, one -> renewed(one, contents)));
    } catch (UncheckedIOException readOnly) {
      return null;
    }
    return request
        .withApprovals(renewed(request.approvals(), contents))
        .withGiven(renewed(request.given(), contents))
        .withDeclines(renewed(declines, contents));
  }

  private static List<Answer> renewed(List<Answer> answers, Map<Question, String> contents) {
    return answers.stream()
        .map(one -> {
          Question was = one.question();
          Question now = was.withContent(contents.getOrDefault(was, was.content()));
          return new Answer(now, one.when(), one.by(), one.at(), one.backup(), one.windowEnd());
        })
        .toList();
  }

  private static Json.Obj renewed(Json.Obj form, Map<Question, String> contents) {
    String member = form.has("words") ? "entry" : "content";
    for (var one : contents.entrySet()) {
      Question was = one.getKey();
      if (was.content().equals(form.text(member))
          && was.subject().equals(form.text("subject"))
          && was.id().equals(form.text("id", ""))) {
        return form.with(member, Json.of(one.getValue()));
      }
    }
    return form;
  }

  /** Returns today's fingerprint for an answer; null if it has that, or is for something else. */
  private static @Nullable String content(
      Answer answer, ReviewRequest request, ReviewedPlan reviewed) {
    Question stored = answer.question();
    if (answer.isStanding()) {
      return stored.content().length() != 12
          ? null
          : reviewed.plan().steps().stream()
              .filter(
                  one -> TextDigest.of(PlanIdText.of(one.operation()), 6).equals(stored.content()))
              .map(one -> Fingerprint.of(one).text())
              .findFirst()
              .orElse(null);
    }
    return Stream.of(
            reviewed.openConfirmations(),
            reviewed.laterConfirmations(),
            reviewed.singleConfirmations())
        .flatMap(List::stream)
        .filter(asked -> stored.sameQuestion(asked) && !answer.answers(asked))
        .filter(asked -> wasFor(stored, asked, request, reviewed))
        .map(asked -> asked.fingerprint() + stored.secretMarks())
        .findFirst()
        .orElse(null);
  }

  private static boolean wasFor(
      Question stored, Question asked, ReviewRequest request, ReviewedPlan reviewed) {
    Set<String> inserted =
        reviewed.plan().steps().stream()
            .map(Step::id)
            .collect(Collectors.toCollection(HashSet::new));
    request.plan().steps().forEach(step -> inserted.remove(step.id()));
    ShownContent shown = ShownContent.of(reviewed.plan(), asked.steps(), inserted);
    if (stored.content().contains(":")) {
      return !shown.withoutOtherObjects(asked.steps()).equals(shown)
          && withOtherObjects(shown, asked).equals(stored.fingerprint());
    }
    // Until 1.1, losses were only recorded in words, which always named the guest last.
    String words = Question.sentence(asked.action(), stored.subject());
    return hash(shown).equals(stored.content())
        && stored.subject().equals(asked.subject())
        && (stored.question().equals(asked.question()) || stored.question().equals(words));
  }

  /** Until 1.3, a question about an object also covered the other objects that it waits for. */
  private static String withOtherObjects(ShownContent shown, Question asked) {
    List<DestructiveAction> losses =
        shown.steps().stream()
            .filter(step -> asked.steps().contains(step.id()))
            .flatMap(step -> ((Work) step.operation()).description().destroys().stream())
            .toList();
    return Fingerprint.ofQuestion(shown.steps(), shown.changes(), losses).and(List.of()).text();
  }

  private static String hash(ShownContent shown) {
    var hash = new TextDigest();
    shown.steps().forEach(step -> hash.add(step.id()).add(approved(step.operation())));
    for (Change change : shown.changes()) {
      hash.add(change.subject()).add(change.action().name()).add(PlanIdText.of(change.fields()));
      change.notesWithout(MarkedNote.Mark.MOMENTARY).forEach(hash::add);
    }
    return hash.hex(8);
  }

  /** Returns the part of an operation's text that approvals covered until 1.1. */
  static String approved(Operation operation) {
    return switch (operation) {
      case NetworkOperation.Apply _ -> "apply";
      case MaintenanceOperation.Empty one ->
          List.of(
                  "empty",
                  one.node(),
                  one.targets().keySet(),
                  one.restarts(),
                  one.shutDown(),
                  one.stay(),
                  one.windowed())
              + (one.loses() == null ? "" : ", loses=" + PlanIdText.of(one.loses()));
      default -> PlanIdText.of(operation);
    };
  }
}
