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

  /** Removes the places that a message gives in parentheses. */
  public static String removeFrom(String message) {
    return message.replaceAll(" \\([^()]*:\\d+:\\d+\\)", "");
  }
}
