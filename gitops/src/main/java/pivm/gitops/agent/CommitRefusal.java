package pivm.gitops.agent;

import java.time.Instant;
import java.util.List;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;

/** The reason why the newest commit can't be applied as it is. */
final class CommitRefusal extends Exception {
  private final transient StatusSentence told;
  private final List<String> details;

  /**
   * @param told the problem, its cause, and the next action
   */
  CommitRefusal(StatusSentence told, List<String> details) {
    super(told.sentence());
    this.told = told;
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
    return told.sentence();
  }

  SyncStatus status(Instant now) {
    return SyncStatus.of(SyncStatus.State.REFUSED, told, details, now);
  }
}
