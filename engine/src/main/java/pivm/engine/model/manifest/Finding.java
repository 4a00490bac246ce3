package pivm.engine.model.manifest;

/**
 * An error or warning about a manifest.
 *
 * @param subject the affected entry, such as {@code lxc 210 proxy-01}; may be empty
 * @param message the problem and its solution
 */
public record Finding(Severity severity, Place place, String subject, String message) {

  /** The severity of a finding. A manifest with warnings can be used. */
  public enum Severity {
    ERROR,
    WARNING
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /** An error that isn't in a file, such as one in a variable, has no line number. */
  @Override
  public String toString() {
    return (place.line() == 0 ? place.file() : place)
        + ": "
        + (subject.isEmpty() ? "" : subject + ": ")
        + message;
  }
}
