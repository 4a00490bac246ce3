package pivm.engine.model.manifest;

/**
 * A position in a manifest file.
 *
 * @param line counted from 1
 * @param column counted from 1
 */
public record Place(String file, int line, int column) {
  @Override
  public String toString() {
    return file + ":" + line + ":" + column;
  }

  /** Returns what stands for the file of an entry that is made for a one-time change. */
  public static String temporaryFile(int vmid) {
    return "guest " + vmid;
  }

  /** Removes the places that a message gives in parentheses. */
  public static String removeFrom(String message) {
    return message.replaceAll(" \\([^()]*:\\d+:\\d+\\)", "");
  }
}
