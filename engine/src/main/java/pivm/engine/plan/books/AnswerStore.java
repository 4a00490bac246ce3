package pivm.engine.plan.books;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.Answer;
import pivm.engine.rails.BootTime;
import pivm.engine.rails.Question;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/** Stores questions, approvals and refusals. Their document also has the copy of the holds. */
public final class AnswerStore {
  private static final String CONFIRMATION = "confirmation";
  private static final String APPROVAL = "approved";
  private static final String DECLINE = "declined";

  private static final String LEFT_OUT = "left-out";

  /** Has the key of a refusal that the cluster was last seen with. */
  private static final String AGREED = "agreed-refusal";

  private static final String STANDING = "standing";

  private static final String DOCUMENT = "consents";

  /**
   * The maximum number of declines to keep that bind no change. The oldest are deleted first; most
   * of them concern old commands.
   */
  private static final int MOST_DECLINES = 200;

  private static final RecordCodec CODEC =
      RecordCodec.COMMON
          .withFlat(Question.Loss.class, BootTime.class, Answer.When.class)
          .with(
              Adapter.TEXT_OR_EMPTY,
              Adapter.word(GuestType.class, GuestType::name),
              new Adapter<>(Question.Loss.class, AnswerStore::form, AnswerStore::loss),
              new Adapter<>(BootTime.class, AnswerStore::form, AnswerStore::booted),
              new Adapter<>(
                  Answer.When.class,
                  when -> Json.object().put("inWindow", when == Answer.When.WINDOW).build(),
                  json ->
                      json.asObject().flag("inWindow")
                          ? Answer.When.WINDOW
                          : Answer.When.NEXT_RUN));

  private final Store store;
  private final List<Answer> reserved;

  private record Entry(String kind, Json.Obj value) {}

  /** The stored form of a standing approval. */
  private record StandingApproval(
      String subject, String words, String entry, String by, Instant at) {}

  public AnswerStore(Store store) {
    this(store, List.of());
  }

  /**
   * @param reserved the approvals of a stored plan, which only this object knows
   */
  public AnswerStore(Store store, List<Answer> reserved) {
    this.store = store;
    this.reserved = new CopyOnWriteArrayList<>(reserved);
  }

  /** Stores questions so that they can be answered by id later. Old questions are deleted. */
  public void asked(Collection<Question> questions, Instant now) {
    change(entries -> {
      var updated = new ArrayList<>(entries);
      updated.removeIf(one -> one.kind().equals(CONFIRMATION) && stale(confirmation(one), now));
      questions.forEach(one -> updated.add(new Entry(CONFIRMATION, CODEC.write(one))));
      return updated;
    });
  }

  private static boolean stale(Question one, Instant now) {
    return one.issued().plus(Question.VALID).isBefore(now);
  }

  private static boolean hasId(Entry entry, String id) {
    return entry.kind().equals(CONFIRMATION) && confirmation(entry).id().equals(id);
  }

  private static Question confirmation(Entry entry) {
    return CODEC.read(Question.class, entry.value());
  }

  /**
   * Finds a question by its id without marking the id as used; returns null if there is no such
   * question.
   */
  public @Nullable Question find(String id) {
    for (Entry entry : read()) {
      if (hasId(entry, id)) {
        return confirmation(entry);
      }
    }
    return null;
  }

  /**
   * Marks a question's id as used. Call this right before the run. If several callers use the same
   * id, only one succeeds.
   *
   * @return the question; null if it doesn't exist or was already used
   */
  public @Nullable Question use(String id) {
    List<Question> found = new ArrayList<>();
    change(entries -> {
      var remaining = new ArrayList<Entry>();
      for (Entry one : entries) {
        if (hasId(one, id)) {
          found.add(confirmation(one));
        } else {
          remaining.add(one);
        }
      }
      return remaining;
    });
    return found.isEmpty() ? null : found.getFirst();
  }

  /**
   * Stores approvals and refusals, including standing ones. Each answer replaces earlier answers to
   * the same question; expired approvals are deleted.
   */
  public void answer(Collection<Answer> answers, Instant now) {
    change(entries -> {
      var updated = new ArrayList<>(entries);
      updated.removeIf(one -> one.kind().equals(APPROVAL) && !answer(one).isValid(now));
      // One permission can cover several steps, each of which has its own standing approval.
      updated.removeIf(one -> isAnswer(one) && isReplaced(answer(one), answers));
      answers.forEach(answer -> updated.add(entry(answer)));
      updated.removeAll(
          updated.reversed().stream()
              .filter(one -> one.kind().equals(DECLINE))
              .filter(one -> answer(one).question().changes().isEmpty())
              .skip(MOST_DECLINES)
              .toList());
      return updated;
    });
  }

  /** A refusal stays as long as it has a change that no later answer is about. */
  private static boolean isReplaced(Answer old, Collection<Answer> later) {
    Question asked = old.question();
    return later.stream()
        .anyMatch(one ->
            (old.isRefusal() && !asked.changes().isEmpty())
                ? asked.isWithin(one.question().changes())
                : asked.sameQuestion(one.question()) || one.refuses(asked));
  }

  private static boolean isAnswer(Entry entry) {
    return List.of(APPROVAL, DECLINE, LEFT_OUT, STANDING).contains(entry.kind());
  }

  private static Answer answer(Entry entry) {
    if (entry.kind().equals(STANDING)) {
      StandingApproval one = CODEC.read(StandingApproval.class, entry.value());
      Question permission = Question.standing(one.subject(), one.words(), one.entry());
      return new Answer(permission, Answer.When.STANDING, one.by(), one.at(), false);
    }
    Answer one = CODEC.read(Answer.class, entry.value());
    Answer.When when = entry.kind().equals(DECLINE) ? Answer.When.NEVER : Answer.When.LEFT_OUT;
    return entry.kind().equals(APPROVAL)
        ? one
        : new Answer(one.question(), when, one.by(), one.at(), false);
  }

  private static Entry entry(Answer answer) {
    Question asked = answer.question();
    return answer.isStanding()
        ? new Entry(
            STANDING,
            CODEC.write(
                new StandingApproval(
                    asked.subject(), asked.question(), asked.content(), answer.by(), answer.at())))
        : new Entry(
            answer.isDecline() ? DECLINE : answer.isRefusal() ? LEFT_OUT : APPROVAL,
            CODEC.write(answer));
  }

  private static boolean isAnswerTo(Entry entry, Question question) {
    return isAnswer(entry) && answer(entry).question().overlaps(question);
  }

  /** Returns the approvals that were not used yet, the standing ones, and the refusals. */
  public List<Answer> answers() {
    List<Answer> shared =
        read().stream().filter(AnswerStore::isAnswer).map(AnswerStore::answer).toList();
    return Stream.concat(
            shared.stream(),
            reserved.stream()
                .filter(own ->
                    shared.stream()
                        .noneMatch(one ->
                            one.isRefusal()
                                && one.question().overlaps(own.question())
                                && !one.at().isBefore(own.at()))))
        .toList();
  }

  /** Returns the approvals that were not used yet. */
  public List<Answer> approvals() {
    return answers().stream().filter(Answer::isApproval).toList();
  }

  public List<Answer> declines() {
    return answers().stream().filter(Answer::isDecline).toList();
  }

  /** Returns the declines, and the answers that have left changes out. */
  public List<Answer> refusals() {
    return answers().stream().filter(Answer::isRefusal).toList();
  }

  /** Deletes approvals and refusals. */
  public void withdraw(Collection<Question> questions) {
    remove(one -> questions.stream().anyMatch(one.question()::overlaps));
  }

  /** Deletes some answers, and writes nothing if there are none. */
  public void remove(Predicate<Answer> which) {
    Predicate<Entry> gone = one -> isAnswer(one) && which.test(answer(one));
    if (read().stream().anyMatch(gone)) {
      change(entries -> entries.stream().filter(gone.negate()).toList());
    }
  }

  /** Returns the keys of the refusals that the cluster was last seen with. */
  public Set<String> agreed() {
    return read().stream()
        .filter(one -> one.kind().equals(AGREED))
        .map(one -> one.value().text("key", ""))
        .collect(Collectors.toSet());
  }

  /**
   * Notes what has changed in the cluster's refusals, and does the same to those here.
   *
   * @param gone the keys of those that it no longer has
   */
  public void agree(Collection<Answer> added, Set<String> gone) {
    if (added.isEmpty() && gone.isEmpty()) {
      return;
    }
    change(entries -> {
      var updated = new LinkedHashSet<Entry>();
      var known = new HashSet<String>();
      for (Entry entry : entries) {
        Answer answer = isAnswer(entry) ? answer(entry) : null;
        String key =
            answer != null && answer.isRefusal()
                ? answer.key()
                : entry.kind().equals(AGREED) ? entry.value().text("key", "") : "";
        known.add(key);
        boolean overruled =
            answer != null
                && answer.isApproval()
                && added.stream()
                    .anyMatch(
                        one -> one.refuses(answer.question()) && one.at().isAfter(answer.at()));
        if (!gone.contains(key) && !overruled) {
          updated.add(entry);
        }
      }
      for (Answer refusal : added) {
        if (!known.contains(refusal.key())) {
          updated.add(entry(refusal));
        }
        updated.add(new Entry(AGREED, Json.object().put("key", refusal.key()).build()));
      }
      return List.copyOf(updated);
    });
  }

  /**
   * Deletes the approvals for these questions, either because the approved run is starting or
   * because a person has withdrawn the approvals.
   */
  public void forget(Collection<Question> questions) {
    reserved.removeIf(one -> questions.stream().anyMatch(one::answers));
    remove(one -> one.isApproval() && questions.stream().anyMatch(one::answers));
  }

  /** Stores approvals again that a run has taken, but not used. Later answers are kept. */
  public void giveBack(Collection<Answer> approvals) {
    change(entries ->
        Stream.concat(
                entries.stream(),
                approvals.stream()
                    .filter(
                        back -> entries.stream().noneMatch(one -> isAnswerTo(one, back.question())))
                    .map(AnswerStore::entry))
            .toList());
  }

  /** True if an approval belongs to a stored plan. */
  public boolean isReserved(Answer approval) {
    return reserved.stream().anyMatch(one -> one.key().equals(approval.key()));
  }

  /** Returns the stored form of an approval. */
  public static Json form(Answer approval) {
    return CODEC.write(approval);
  }

  /** Reads the result of {@link #form(Answer)}. */
  public static Answer approval(Json.Obj form) {
    return CODEC.read(Answer.class, form);
  }

  private List<Entry> read() {
    return CODEC.list(Entry.class, store.read(DOCUMENT));
  }

  private void change(UnaryOperator<List<Entry>> change) {
    store.change(DOCUMENT, before -> CODEC.json(change.apply(CODEC.list(Entry.class, before))));
  }

  private static Json form(Question.Loss loss) {
    return Json.object()
        .put("restart", loss == Question.Loss.RESTART)
        .put("data", loss == Question.Loss.DATA)
        .build();
  }

  private static Question.Loss loss(Json question) {
    return question.asObject().flag("data")
        ? Question.Loss.DATA
        : question.asObject().flag("restart") ? Question.Loss.RESTART : Question.Loss.SERVICE;
  }

  private static Json form(BootTime booted) {
    return Json.object()
        .put("booted", booted.at().toString())
        .put("uptime", booted.uptime().toSeconds())
        .build();
  }

  private static @Nullable BootTime booted(Json binding) {
    String at = binding.asObject().text("booted");
    Duration uptime = Duration.ofSeconds(binding.asObject().integer("uptime", 0));
    return at == null ? null : new BootTime(Instant.parse(at), uptime);
  }
}
