package pivm.engine.manager;

/** Translates the names of fields between drift and entries. */
final class EntryFieldNames {
  /** Converts a field's name from drift to that in an entry. Keys are compared as a whole. */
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
