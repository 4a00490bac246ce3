package pivm.server.service;

import java.util.List;

/**
 * A guest's manifest entry, as shown in the editor.
 *
 * @param followed true if the cluster follows git; otherwise nothing can be proposed
 * @param fields the commonly used fields, plus any others that the entry sets
 */
public record EditView(GuestLine guest, boolean followed, List<Field> fields) {

  /**
   * A field of a manifest entry.
   *
   * @param name the name in manifests: {@code memory}, {@code options.onboot}
   * @param value empty if the entry doesn't contain the field
   * @param choices the valid values; empty if any value is valid
   */
  public record Field(String name, String value, List<String> choices) {}
}
