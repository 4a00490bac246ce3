package pivm.engine.plan.edit;

/** Translates between the field names in drift reports and those in manifest entries. */
final class EntryFieldNames {
  /**
   * Converts a field name used in drift reports to the name used in entries. A part of a config key
   * is mapped to the whole key.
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
