package pivm.gitops.git;

/** A failure of git or a forge. The message is a sentence without its full stop. */
public final class GitException extends Exception {

  /** The kinds of failure, grouped by what can be done about them. */
  public enum Kind {
    /** The server is unreachable, slow or down; PIVM tries again. */
    UNREACHABLE,
    /** The server rejects the key or token, or presents a different host key. */
    REFUSED,
    /** The branch or commit doesn't exist. */
    MISSING,
    /**
     * The repository's content can't be used, for example because a path leads out of its folder.
     */
    UNUSABLE,
    /** Another cause, such as a full disk. */
    FAILED
  }

  private final Kind kind;

  public GitException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the reason as a phrase that can be embedded in a sentence. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
