package pivm.gitops.agent;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The status of a cluster that follows a repository. Each status is reported once.
 *
 * @param sentence the status text, with the next command if a person has to act
 * @param plain the text without commands, for a page with buttons
 * @param details such as changes or errors
 * @param since the start of this status
 */
public record SyncStatus(
    State state, String sentence, String plain, List<String> details, Instant since) {

  /** The possible states. */
  public enum State {
    /** The newest commit is applied. */
    APPLIED,
    /** Part of the commit needs a person's approval; the rest is applied. */
    NEEDS_APPROVAL,
    /** A person has declined part of the commit; the rest is applied. */
    DECLINED,
    /** The newest commit is applied, but guests have been changed manually since then. */
    DIFFERS,
    /** The commit is waiting for the maintenance window. */
    SCHEDULED,
    /**
     * A safety rail, a lock or the maintenance window is delaying part of the commit; PIVM will try
     * again.
     */
    WAITS,
    /** Part of the commit failed; PIVM will try again. */
    FAILED,
    /** The newest commit wasn't applied and has to be corrected. */
    REFUSED,
    /** The git server or the cluster is unreachable; PIVM tries again. */
    UNREACHABLE,
    /** A person has suspended the agent to make manual changes. */
    SUSPENDED
  }

  /** In a stored status, the start time and the plain version of the sentence may be missing. */
  @SuppressWarnings(
      "NullAway") // A record component that is missing from the stored JSON is read as null.
  public SyncStatus {
    plain = Objects.requireNonNullElse(plain, sentence);
    details = List.copyOf(details);
    since = Objects.requireNonNullElse(since, Instant.EPOCH);
  }

  public static SyncStatus of(State state, String sentence, Instant since) {
    return of(state, StatusSentence.of(sentence), List.of(), since);
  }

  static SyncStatus of(State state, StatusSentence message, List<String> details, Instant since) {
    return new SyncStatus(state, message.sentence(), message.plain(), details, since);
  }

  /** Variant with an additional detail. */
  SyncStatus and(String detail) {
    return with(Stream.concat(details.stream(), Stream.of(detail)));
  }

  /** Adds the details that it lacks. */
  SyncStatus and(List<String> more) {
    return with(
        Stream.concat(details.stream(), more.stream().filter(one -> !details.contains(one))));
  }

  SyncStatus with(Stream<String> others) {
    return new SyncStatus(state, sentence, plain, others.toList(), since);
  }

  /** Returns the earlier status if nothing has changed, so that the original timestamp is kept. */
  SyncStatus after(SyncStatus before) {
    boolean same =
        state == before.state && sentence.equals(before.sentence) && details.equals(before.details);
    return same ? new SyncStatus(state, sentence, plain, details, before.since) : this;
  }
}
