package pivm.engine.model.plan;

import java.util.List;

/**
 * The end of a message about a problem, which says what the user can do about it.
 *
 * @param text the words that follow the problem, starting with their punctuation
 * @param commands the commands in the text that can be suggested as the next step
 */
public record Advice(Kind kind, String text, List<String> commands) {
  /** The advice of a problem whose message has none. */
  public static final Advice NONE = inline("");

  /** Decides which reports omit advice. */
  public enum Kind {
    /** A separate clause, which summaries omit. */
    CLAUSE,
    /**
     * A separate clause that grants privileges. A plan may instead offer a single command that
     * grants all missing privileges.
     */
    GRANT,
    /** Text that is always shown with the problem. */
    INLINE,
    /** Starts, restarts or releases a guest. The web page shows a button instead. */
    GUEST_ACTION
  }

  public Advice {
    commands = List.copyOf(commands);
  }

  /** Returns a separate clause that mentions the given commands. */
  public static Advice of(String clause, String... commands) {
    return new Advice(Kind.CLAUSE, "; " + clause, List.of(commands));
  }

  /**
   * Returns a separate clause that ends with a command: {@code create one: pivm guest backup 100}.
   */
  public static Advice command(String purpose, String command) {
    return of(purpose + ": " + command, command);
  }

  public static Advice grant(String purpose, String command) {
    return new Advice(Kind.GRANT, command(purpose, command).text, List.of(command));
  }

  public static Advice inline(String text, String... commands) {
    return new Advice(Kind.INLINE, text, List.of(commands));
  }

  /**
   * Returns the advice to run {@code pivm guest VERB VMID}.
   *
   * @param lead the punctuation and words between the problem and the command
   */
  public static Advice guest(String lead, String verb, int vmid) {
    String command = "pivm guest " + verb + " " + vmid;
    return new Advice(Kind.GUEST_ACTION, lead + command, List.of(command));
  }

  /** Returns advice that consists of this one's text and another clause. */
  public Advice and(String clause) {
    return new Advice(Kind.CLAUSE, text + "; " + clause, commands);
  }

  /** Returns the description of the problem, followed by this advice. */
  public String after(String finding) {
    return finding + text;
  }

  /** Returns {@link #NONE} if this advice is of the given kind. */
  public Advice unless(Kind omitted) {
    return kind == omitted ? NONE : this;
  }
}
