package pivm.engine.model.inside;

/** What keeps PIVM out of a guest, and can be removed by a user. */
public enum Barrier {
  NO_ROOT("PIVM has no root shell on its node"),
  NO_EXEC("PIVM's account may not run commands through its guest agent"),
  NO_AGENT("it has no guest agent"),
  SILENT_AGENT("its guest agent doesn't answer"),
  AGENT_REFUSES("its guest agent runs no commands");

  private final String words;

  Barrier(String words) {
    this.words = words;
  }

  /** A fragment of a sentence. */
  public String words() {
    return words;
  }
}
