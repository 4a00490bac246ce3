package pivm.engine.kinds.collection;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Adds words to an object's list, or removes them: {@code vmid=+108}, {@code content=-iso}. */
public record ListEdit(String field, String words) {

  /** Returns null for any other assignment. */
  public static @Nullable ListEdit of(ClusterCollection row, String assignment) {
    String[] sides = assignment.split("=", 2);
    CollectionField field = row.fields().get(sides[0]);
    return field != null
            && field.form() == CollectionField.Form.SET
            && assignment.matches("[^=]+=[+-]\\w.*")
        ? new ListEdit(sides[0], sides[1])
        : null;
  }

  /**
   * Returns the assignment of the whole list. A word without a sign has that of the one before it.
   *
   * @param declared null if the entry lacks the field
   * @param actual null if the object doesn't exist yet
   * @throws IllegalArgumentException if the result may not be what was meant
   */
  public String whole(@Nullable Set<String> declared, @Nullable Set<String> actual) {
    if (declared != null && actual != null && !declared.equals(actual)) {
      throw unclear(
          "is \""
              + String.join(",", declared)
              + "\" in the manifest, but \""
              + String.join(",", actual)
              + "\" in Proxmox");
    }
    Set<String> before = declared != null ? declared : actual != null ? actual : Set.of();
    var after = new TreeSet<>(before);
    boolean adds = true;
    for (String signed : words.split("[,; ]+", -1)) {
      adds = signed.startsWith("+") || (adds && !signed.startsWith("-"));
      String word = signed.replaceFirst("^[+-]", "");
      if (adds) {
        after.add(word);
      } else if (!after.remove(word)) {
        throw unclear("doesn't list " + word);
      }
    }
    if ((before.isEmpty() || after.isEmpty()) && !field.equals("exclude")) {
      throw unclear((before.isEmpty() ? "is" : "would be") + " empty, which may stand for all");
    }
    return field + "=" + String.join(",", after);
  }

  private IllegalArgumentException unclear(String reason) {
    return new IllegalArgumentException(field + " " + reason + "; write the whole list.");
  }
}
