package pivm.engine.model.manifest;

import pivm.engine.model.inventory.Address;

/**
 * An error or warning about a manifest.
 *
 * @param subject the affected entry, such as {@code lxc 210 proxy-01}; may be empty
 * @param message the problem and its solution
 * @param address the object that the entry declares, if that is known
 */
public record Finding(
    Severity severity, Place place, String subject, String message, Address address) {

  /** Variant for a finding that isn't about one known object. */
  public Finding(Severity severity, Place place, String subject, String message) {
    this(severity, place, subject, message, Address.NONE);
  }

  public static Finding error(Place place, String subject, String message) {
    return new Finding(Severity.ERROR, place, subject, message);
  }

  public static Finding warning(Place place, String subject, String message) {
    return new Finding(Severity.WARNING, place, subject, message);
  }

  /** The severity of a finding. A manifest that has only warnings can still be used. */
  public enum Severity {
    ERROR,
    WARNING
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /**
   * An error has no line number if it doesn't come from a file, for example if it comes from a
   * variable.
   */
  @Override
  public String toString() {
    return (place.line() == 0 ? place.file() : place)
        + ": "
        + (subject.isEmpty() ? "" : subject + ": ")
        + message;
  }
}
