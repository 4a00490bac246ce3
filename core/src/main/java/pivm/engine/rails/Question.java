package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.model.plan.Step;

/**
 * A question about a plan that only a user can answer. The questions and accepted answers are the
 * same in the terminal, on the web page and for assistants' plans.
 *
 * @param id accepted by {@code --confirm}; can be used once, and expires after {@link #VALID}
 * @param subject the object's name in messages, such as {@code lxc 210 proxy-01}
 * @param question the action: {@code destroy lxc 210 proxy-01 with its disks}
 * @param steps ids of the steps that need the answer
 * @param binding the state of the guest for which an answer is valid; null if the question isn't
 *     about a single guest
 * @param content the text of the {@link Fingerprint} of the actions and losses; an answer is only
 *     valid for these. The marks of the secrets that root sends follow, each after a {@code +}
 * @param issued the time of the question
 * @param loss determines how strictly the answer is checked
 * @param changes the marks of the changes that wait for the answer. A refusal binds these, whether
 *     or not a rail goes on asking. Empty for a command's own plan
 */
public record Question(
    String id,
    String subject,
    String question,
    SortedSet<String> steps,
    @Nullable QuestionBinding binding,
    String content,
    Instant issued,
    Loss loss,
    Target target,
    SortedSet<String> changes) {
  private static final int KEY_DIGITS = 8;

  /** How long an id is valid. */
  public static final Duration VALID = Duration.ofMinutes(15);

  /** The word that a user types to approve an action that doesn't destroy data. */
  public static final String YES = "yes";

  /** The text appended to a message if a manifest's permission hasn't been approved yet. */
  public static final String ONLY_BY_PERSON =
      ", which applies to assistants once a person has approved this entry";

  /** The type of loss. */
  public enum Loss {
    /**
     * The action destroys data that can only be restored from a backup. The user has to type the
     * guest's name.
     */
    DATA,
    /** The action is only a restart, which can be postponed while the other changes are applied. */
    RESTART,
    /** Any other action, such as powering a guest off. */
    SERVICE,
    /** Nothing is lost. The question is only asked because a user has refused the change before. */
    NONE
  }

  /**
   * What a question is about.
   *
   * @param action the question without the guests that it names at its end
   * @param guests the VMIDs of its steps
   */
  public record Target(Subject about, String action, SortedSet<Integer> guests) {
    public Target {
      guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
    }
  }

  public Question {
    steps = Collections.unmodifiableSortedSet(new TreeSet<>(steps));
    changes = Collections.unmodifiableSortedSet(new TreeSet<>(changes));
  }

  /** Returns a copy for other actions and losses. */
  public Question withContent(String other) {
    return new Question(
        id, subject, question, steps, binding, other, issued, loss, target, changes);
  }

  /** Returns a copy with an id that is only valid for the given plan and this moment. */
  public Question withIdFor(String planId) {
    String text = String.join("\n", planId, "" + steps, "" + binding, content, "" + issued);
    return new Question(
        TextDigest.of(text, 4),
        subject,
        question,
        steps,
        binding,
        content,
        issued,
        loss,
        target,
        changes);
  }

  /**
   * Creates the question about a permanent permission in a manifest, such as {@code restart:
   * allowed}. An assistant could have written the permission itself, so the permission only applies
   * to assistants once a user has approved it.
   *
   * @param words one of the phrases in {@link ManifestPermission}
   * @param entry hash of the whole entry; if that changes, a new approval is needed
   */
  public static Question standing(String subject, String words, String entry) {
    var target = new Target(Subject.plain(subject), words, new TreeSet<>());
    return new Question(
        "",
        subject,
        words,
        new TreeSet<>(),
        null,
        entry,
        Instant.EPOCH,
        Loss.SERVICE,
        target,
        new TreeSet<>());
  }

  /** Variant for a permission that covers one step, because there is no entry for a guest. */
  public static Question standing(String subject, String words, Step step) {
    return standing(subject, words, Fingerprint.of(step).text());
  }

  /**
   * Returns an identifier that stays the same as long as the actions and losses don't change. The
   * question's id, in contrast, changes with each plan.
   */
  public String key() {
    List<?> state =
        binding == null
            ? List.of()
            : List.of(binding.name(), binding.disks(), binding.snapshots(), binding.protection());
    return TextDigest.of(
        new Fingerprint(content).and(List.of(identity(), state)).text(), KEY_DIGITS);
  }

  /** Builds a question's sentence from an action and the guests that it affects. */
  public static String sentence(String action, String guests) {
    return action + ": " + guests;
  }

  /** Returns the question without the guests that {@link #sentence} has appended. */
  public String action() {
    return target.action();
  }

  public Subject about() {
    return target.about();
  }

  /** Returns the guests that the question's steps act on. */
  public SortedSet<Integer> guests() {
    return target.guests();
  }

  public boolean isOnlyRefused() {
    return loss == Loss.NONE;
  }

  /** True if the question is only about a restart. */
  public boolean restart() {
    return loss == Loss.RESTART;
  }

  /**
   * True if the user has to type the guest's name, because the action would destroy the guest's
   * data.
   */
  public boolean takesName() {
    return loss == Loss.DATA;
  }

  /**
   * Returns the word that the user must type to approve: the guest's name if its data would be
   * lost, otherwise {@link #YES}.
   */
  public String word() {
    return takesName() ? name() : YES;
  }

  /** Returns the guest's name, or its VMID if it has none. */
  public String name() {
    return about().shortName();
  }

  /**
   * True if the typed text approves the question. The guest's name is always accepted, because
   * typing it is a stronger confirmation than "yes".
   */
  public boolean isApprovedBy(@Nullable String typed) {
    return typed != null && (typed.strip().equals(word()) || typed.strip().equals(name()));
  }

  /** True if the question is about the number of changes made at once, not about one object. */
  public boolean isAboutWholePlan() {
    return about().address().kind().equals(Address.PLANS);
  }

  /** Returns the first guest that it covers; 0 if there is none. */
  public int vmid() {
    return guests().isEmpty() ? 0 : guests().first();
  }

  /** True if both questions are about the same steps or permission, however they are worded. */
  public boolean sameQuestion(Question other) {
    return identity().equals(other.identity());
  }

  /** True if both questions have a change in common. */
  public boolean overlaps(Question other) {
    return (changes.isEmpty() || other.changes.isEmpty())
        ? sameQuestion(other)
        : !Collections.disjoint(changes, other.changes);
  }

  /** True if the question has changes, and all of them are among the given ones. */
  public boolean isWithin(Set<String> marks) {
    return !changes.isEmpty() && marks.containsAll(changes);
  }

  private List<?> identity() {
    return steps.isEmpty()
        ? List.of(subject, question)
        : List.of(ScheduledSteps.folded(steps), isAboutWholePlan());
  }

  /** True if the given question asks for the same actions and losses as this stored one. */
  boolean sameContent(Question asked) {
    return fingerprint().equals(asked.fingerprint());
  }

  public static String contentOf(Fingerprint fingerprint, List<String> secretMarks) {
    return fingerprint.text() + (secretMarks.isEmpty() ? "" : "+" + String.join("+", secretMarks));
  }

  /** A decline doesn't depend on this, since whoever declines may not have the secrets. */
  boolean sameSecrets(Question asked) {
    return secretMarks().equals(asked.secretMarks());
  }

  public String fingerprint() {
    int marks = content.indexOf('+');
    return marks < 0 ? content : content.substring(0, marks);
  }

  public String secretMarks() {
    return content.substring(fingerprint().length());
  }
}
