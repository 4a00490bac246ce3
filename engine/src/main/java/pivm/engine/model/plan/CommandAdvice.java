package pivm.engine.model.plan;

/**
 * A command that resolves a problem. It ends the message about that problem.
 *
 * @param lead the punctuation and words between the problem and the command
 */
public record CommandAdvice(Purpose purpose, String lead, String command) {
  /** The purposes of commands that some reports replace with something else. */
  public enum Purpose {
    /** Grants privileges. A plan may offer one command for all of them instead. */
    GRANT,
    /** Starts, restarts or releases a guest. The web page has buttons for this. */
    GUEST_ACTION
  }

  /** Returns the advice to run {@code pivm guest VERB VMID}. */
  public static CommandAdvice guest(String lead, String verb, int vmid) {
    return new CommandAdvice(Purpose.GUEST_ACTION, lead, "pivm guest " + verb + " " + vmid);
  }

  /** Returns the message that consists of a problem and this advice. */
  public String after(String finding) {
    return finding + lead + command;
  }
}
