package pivm.engine.model.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;

/**
 * A field in which an object differs from its entry, and the side that has changed it.
 *
 * @param field as a plan names it: {@code net0.tag}, {@code tags}, or {@link #EXISTENCE}
 * @param actual the value in Proxmox, without secrets; null if it isn't set
 * @param declared null if it is unset or not declared
 * @param spared true if the plan leaves it alone
 * @param paths the same as a {@link FieldSelection} names it: {@code tags.web}. If the parts of a
 *     field have changed on different sides, there is one difference for each side
 */
public record Difference(
    Subject about,
    String field,
    @Nullable String actual,
    @Nullable String declared,
    Side side,
    boolean spared,
    List<String> paths) {
  /** The field of an object that only one side has. */
  public static final String EXISTENCE = "state";

  public static final String PRESENT = "present";
  public static final String ABSENT = "absent";

  public Difference {
    paths = List.copyOf(paths);
  }

  /** True if this is about a field of a plan, or about a key or a part of that field. */
  public boolean concerns(String path) {
    return path.equals(field)
        || path.startsWith(field + ".")
        || path.startsWith(field + "[")
        || field.startsWith(path + ".");
  }
}
