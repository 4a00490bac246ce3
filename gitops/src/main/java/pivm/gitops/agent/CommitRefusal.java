package pivm.gitops.agent;

import java.time.Instant;
import java.util.List;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;

/** The reason why the newest commit can't be applied as it is. */
final class CommitRefusal extends Exception {
  private final transient StatusSentence statusSentence;
  private final List<String> details;

  /**
   * @param statusSentence the problem, its cause, and the next action
   */
  CommitRefusal(StatusSentence statusSentence, List<String> details) {
    super(statusSentence.sentence());
    this.statusSentence = statusSentence;
    this.details = List.copyOf(details);
  }

  /** Converts the refusal to an error, which is shown when a command asks for the commit's plan. */
  PivmException failure() {
    return new PivmException(
        ExitCode.BAD_MANIFEST, details.isEmpty() ? List.of(sentence()) : details, this);
  }

  List<String> details() {
    return details;
  }

  String sentence() {
    return statusSentence.sentence();
  }

  SyncStatus status(Instant now) {
    return SyncStatus.of(SyncStatus.State.REFUSED, statusSentence, details, now);
  }
}
