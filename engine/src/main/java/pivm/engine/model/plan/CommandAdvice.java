package pivm.engine.model.plan;

/**
 * A command that resolves a problem. The command appears at the end of the message about the
 * problem.
 *
 * @param lead the punctuation and words between the problem and the command
 */
public record CommandAdvice(Purpose purpose, String lead, String command) {
  /** The purpose of a command. Some reports use it to offer an alternative to the command. */
  public enum Purpose {
    /**
     * Grants privileges. A plan may instead offer a single command that grants all missing
     * privileges.
     */
    GRANT,
    /** Starts, restarts or releases a guest. The web page has buttons for this. */
    GUEST_ACTION
  }

  /** Returns the advice to run {@code pivm guest VERB VMID}. */
  public static CommandAdvice guest(String lead, String verb, int vmid) {
    return new CommandAdvice(Purpose.GUEST_ACTION, lead, "pivm guest " + verb + " " + vmid);
  }

  /** Returns the description of the problem, followed by this advice. */
  public String after(String finding) {
    return finding + lead + command;
  }
}
