package pivm.engine.manager;

/** Translates the names of fields between drift and entries. */
final class EntryFieldNames {
  /**
   * Converts a field name used in drift reports to the name used in entries. Keys are compared as a
   * whole.
   */
  static String ofDrift(String field) {
    String key = field.replaceFirst("\\..*", "");
    return switch (key) {
      case "power" -> "state";
      case "name" -> "hostname";
      default -> key;
    };
  }

  private EntryFieldNames() {}
}
