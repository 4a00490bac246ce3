package pivm.engine;

import java.util.Collection;
import java.util.List;

/** The exit codes of commands. */
public enum ExitCode {
  DONE(0, "done"),
  FAILED(1, "failed"),
  /**
   * A plan has differences (only with {@code --detailed-exitcode}), or {@code health} or {@code
   * drift} has found a problem.
   */
  DIFFERENCES(2, "differences or risks were found"),
  BLOCKED(3, "blocked"),
  UNCONFIRMED(4, "needs approval"),
  PARTLY_DONE(5, "partly done"),
  WRONG_USAGE(64, "wrong usage"),
  BAD_MANIFEST(65, "a manifest has errors"),
  UNREACHABLE(69, "Proxmox can't be reached"),
  NOT_PERMITTED(77, "not permitted");

  /** The order in which exit codes take precedence if a command has several results. */
  private static final List<ExitCode> BY_WEIGHT =
      List.of(
          WRONG_USAGE,
          BAD_MANIFEST,
          UNREACHABLE,
          NOT_PERMITTED,
          FAILED,
          BLOCKED,
          UNCONFIRMED,
          PARTLY_DONE,
          DIFFERENCES,
          DONE);

  private final int code;
  private final String words;

  ExitCode(int code, String words) {
    this.code = code;
    this.words = words;
  }

  /** The description for help texts. */
  public String words() {
    return words;
  }

  public int code() {
    return code;
  }

  /** Returns the exit code for several results; {@link #DONE} if there are none. */
  public static ExitCode of(Collection<ExitCode> ends) {
    return BY_WEIGHT.stream().filter(ends::contains).findFirst().orElse(DONE);
  }
}
