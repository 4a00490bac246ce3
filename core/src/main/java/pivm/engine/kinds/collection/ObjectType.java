package pivm.engine.kinds.collection;

import java.util.Set;
import java.util.TreeSet;

/**
 * The fields of the objects that have one {@code type}. The API's schema lists the fields of all
 * types together; each of Proxmox's plugins refuses those of the others.
 *
 * @param required the fields that an object always has
 * @param needed the fields that a new object must be given
 * @param fixed the fields that can't change after the object's creation
 */
public record ObjectType(
    String name, Set<String> fields, Set<String> required, Set<String> needed, Set<String> fixed) {

  /**
   * @param fields names separated by spaces, each followed by its marks: {@code *} must be given at
   *     creation, {@code +} Proxmox sets it if it isn't given, {@code !} can't change later
   */
  public static ObjectType of(String name, String fields) {
    var type =
        new ObjectType(name, new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    type.fields.add("type");
    for (String marked : fields.split(" ", -1)) {
      String field = marked.replace("*", "").replace("+", "").replace("!", "");
      type.fields.add(field);
      if (marked.contains("*")) {
        type.needed.add(field);
      }
      if (marked.contains("*") || marked.contains("+")) {
        type.required.add(field);
      }
      if (marked.contains("!")) {
        type.fixed.add(field);
      }
    }
    return type;
  }
}
