package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A user's answer to a question about a plan. An answer for the current run expires when that run
 * ends. An advance approval is valid {@link #until} it expires. It ends earlier if it is used or
 * withdrawn, or if what the plan would do or destroy changes. A refusal binds its {@link
 * Question#changes} until a user approves them, or takes it back.
 *
 * @param by the user; empty for the one who started the current run
 * @param backup false if the person has chosen to lose data without a backup, or was told that none
 *     is possible
 * @param windowEnd the end of the maintenance window that was next when an approval for the window
 *     was given; otherwise null
 */
public record Answer(
    Question question,
    When when,
    String by,
    Instant at,
    boolean backup,
    @Nullable Instant windowEnd) {

  /** How long an advance approval is valid. */
  public static final Duration VALID = Duration.ofDays(7);

  /** The run or runs to which an answer applies. */
  public enum When {
    /** The answer applies to the current run and comes from the user who started it. */
    NOW,
    /**
     * The answer applies to the current run and is given by passing the id that an earlier call
     * returned: {@code --confirm ID}.
     */
    NOW_BY_ID,
    /**
     * Everything is applied now except the restart; the changes that need a restart wait until the
     * guest next restarts.
     */
    LATER,
    /**
     * The answer applies to the current run, which has the approver's login. It can't be stored.
     */
    IN_PERSON,
    /** The answer applies to the next run that contains the change. */
    NEXT_RUN,
    /** The answer applies to the next run during a maintenance window. */
    WINDOW,
    /**
     * The answer applies to every run until the manifest entry changes: see {@link
     * Question#standing}.
     */
    STANDING,
    /** Declined. Nobody is asked again, but a user can still approve it. */
    NEVER,
    /** Left out, withdrawn or stopped. The question stays open. */
    LEFT_OUT
  }

  public Answer(Question question, When when, String by, Instant at, boolean backup) {
    this(question, when, by, at, backup, null);
  }

  /**
   * Approves a question for the current run.
   *
   * @throws IllegalArgumentException if the question requires the guest's name: see {@link #typed}
   */
  public static Answer now(Question question) {
    return inThisRun(question, When.NOW);
  }

  /**
   * Answers a question for the current run. Every front end uses this method to approve data loss,
   * which is declined unless the user has typed the guest's name.
   */
  public static Answer typed(Question question, When when, @Nullable String typed) {
    boolean accepted = !question.takesName() || question.isApprovedBy(typed);
    return new Answer(question, accepted ? when : When.NEVER, "", question.issued(), true);
  }

  /** Uses a question's id to approve it for the current run. */
  public static Answer byId(Question question) {
    return inThisRun(question, When.NOW_BY_ID);
  }

  /**
   * Answers a question for the current run.
   *
   * @throws IllegalArgumentException if this would approve a question that requires the guest's
   *     name: see {@link #typed}
   */
  public static Answer inThisRun(Question question, When when) {
    if (question.takesName() && when != When.NEVER && when != When.NOW_BY_ID) {
      throw new IllegalArgumentException(question.name() + " must be typed to approve this");
    }
    return new Answer(question, when, "", question.issued(), true);
  }

  /**
   * Approves a question for the next run.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public static Answer approval(Question question, Actor actor, Instant at) {
    return new Answer(question, When.NEXT_RUN, person(question, actor, "approve"), at, true);
  }

  /**
   * Approves a permanent permission in a manifest.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public static Answer standing(Question permission, Actor actor, Instant at) {
    person(permission, actor, "approve");
    return new Answer(permission, When.STANDING, actor.label(), at, false);
  }

  /**
   * Declines a question.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public static Answer decline(Question question, Actor actor, Instant at) {
    return new Answer(question, When.NEVER, person(question, actor, "decline"), at, false);
  }

  /**
   * Keeps a question open, even if no rail asks it any more.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public static Answer leftOut(Question question, Actor actor, Instant at) {
    return new Answer(question, When.LEFT_OUT, person(question, actor, "leave out"), at, false);
  }

  private static String person(Question question, Actor actor, String verb) {
    if (!(actor instanceof Actor.Human human)) {
      throw new IllegalArgumentException(
          actor.label() + " cannot " + verb + " " + question.question() + ": only a person can");
    }
    return human.user();
  }

  /** Returns a copy of this approval that applies to the next maintenance window. */
  public Answer forWindow() {
    return new Answer(question, When.WINDOW, by, at, backup);
  }

  public Answer withBackup(boolean first) {
    return new Answer(question, when, by, at, first, windowEnd);
  }

  /** Returns a copy that stays valid until a maintenance window has closed. */
  public Answer lastingUntil(Instant end) {
    return new Answer(question, when, by, at, backup, end);
  }

  /** Returns the time at which an advance approval expires. */
  public Instant until() {
    return windowEnd != null && windowEnd.isAfter(at.plus(VALID)) ? windowEnd : at.plus(VALID);
  }

  /** True if the answer is valid only during a maintenance window. */
  public boolean inWindow() {
    return when == When.WINDOW;
  }

  /** True if the answer is an advance approval. */
  public boolean isApproval() {
    return when == When.NEXT_RUN || when == When.WINDOW || isInPerson();
  }

  public boolean isInPerson() {
    return when == When.IN_PERSON;
  }

  /** Returns a copy of this approval for a run that has the approver's login. */
  public Answer inPerson() {
    return new Answer(question, When.IN_PERSON, by, at, backup);
  }

  public boolean isStanding() {
    return when == When.STANDING;
  }

  public boolean isDecline() {
    return when == When.NEVER;
  }

  /** True if a user has declined the changes, or left them out. */
  public boolean isRefusal() {
    return isDecline() || when == When.LEFT_OUT;
  }

  /** Says who refused: {@code left out by mara@pam}. */
  public String refusedBy() {
    return (isDecline() ? "declined by " : "left out by ") + by;
  }

  /** Identifies a stored answer on every machine. */
  public String key() {
    return question.id() + " " + when + " " + at;
  }

  /** True if this is a refusal of a change that the given question is about. */
  public boolean refuses(Question asked) {
    return isRefusal()
        && (answers(asked) || !Collections.disjoint(question.changes(), asked.changes()));
  }

  /** True if an approval has not expired. */
  public boolean isValid(Instant now) {
    return !at.isAfter(now) && !until().isBefore(now);
  }

  /**
   * True if this answer applies to the given question, and what would be lost hasn't changed since
   * the answer was given.
   */
  public boolean answers(Question asked) {
    return question.sameQuestion(asked) && question.sameContent(asked);
  }

  /**
   * Explains why this answer no longer counts now that the question is being asked again. An
   * advance approval may be a week old, so it only becomes invalid if the action would now destroy
   * more than the user approved. An answer for the current run becomes invalid after any change to
   * the guest.
   *
   * @return empty if it counts
   */
  public String whyInvalid(Question asked, Instant now) {
    if (isApproval() && !isValid(now)) {
      return "it is older than " + VALID.toDays() + " days";
    }
    Duration age = Duration.between(question.issued(), now);
    if (!isApproval() && (age.isNegative() || age.compareTo(Question.VALID) > 0)) {
      return "it is older than " + Question.VALID.toMinutes() + " minutes";
    }
    if (!question.sameContent(asked)) {
      return isApproval()
          ? "the plan would now make different changes"
          : "the plan has changed since it was shown";
    }
    if (!question.sameSecrets(asked)) {
      return "a secret has another value than when the plan was shown";
    }
    QuestionBinding before = question.binding();
    QuestionBinding current = asked.binding();
    if (before == null || current == null) {
      return before == null && current == null ? "" : "it applies to something else";
    }
    if (isForEarlierGuest(asked)) {
      return "the guest has been re-created or restored since";
    }
    // A restart or shutdown loses no snapshot.
    QuestionBinding atStake =
        asked.loss() == Question.Loss.DATA ? current : current.withSnapshots(before.snapshots());
    return String.join(", ", isApproval() ? before.lostSince(atStake) : before.changed(current));
  }

  /** True if the question's guest has been re-created or restored since this answer was given. */
  public boolean isForEarlierGuest(Question asked) {
    QuestionBinding before = question.binding();
    QuestionBinding now = asked.binding();
    if (before == null || now == null || before.vmid() != now.vmid() || now.made() == null) {
      return false;
    }
    return now.made().isAfter(Objects.requireNonNullElse(before.made(), question.issued()));
  }

  /** Finds a question that still needs a guest's name to be typed; null if there is none. */
  public static @Nullable Question firstUntyped(
      Collection<Question> questions, List<Answer> answers) {
    return questions.stream()
        .filter(Question::takesName)
        .filter(question ->
            answers.stream().noneMatch(one -> !one.isDecline() && one.answers(question)))
        .findFirst()
        .orElse(null);
  }
}
