package pivm.engine.model.plan;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.text.PackagedText;

/**
 * The text of an operation from which a plan's id is made. Stored plans are found by their ids, so
 * it must stay the same for the same operation.
 *
 * <p>{@code plan-id-components.txt} fixes the names of the components. They are matched by
 * position, so a component can be renamed, and a new one goes last.
 */
public final class PlanIdText {
  private static final String PACKAGE = "pivm.engine.model.";

  /** The names of the components, by the name of the record's class. */
  static final Map<String, List<String>> COMPONENTS = components();

  private PlanIdText() {}

  /** Returns the text of a value. Components that were added since are omitted by default. */
  public static String of(@Nullable Object value) {
    if (value instanceof Collection<?> all) {
      return all.stream().map(PlanIdText::of).toList().toString();
    }
    List<String> names = value == null ? null : COMPONENTS.get(value.getClass().getName());
    if (names == null || !(value instanceof Record known)) {
      return String.valueOf(value);
    }
    List<String> texts = new ArrayList<>();
    RecordComponent[] components = known.getClass().getRecordComponents();
    for (int i = 0; i < components.length; i++) {
      Object member = Fingerprint.read(components[i], known);
      if (i < names.size()) {
        texts.add(names.get(i) + "=" + of(member));
      } else if (!Fingerprint.isDefault(components[i], member)
          // This only describes the commands, and must not change a plan's id.
          && !(member instanceof MaintenanceOperation.Foreseen)) {
        texts.add(components[i].getName() + "=" + of(member));
      }
    }
    return known.getClass().getSimpleName() + texts;
  }

  private static Map<String, List<String>> components() {
    var all = new HashMap<String, List<String>>();
    String text = PackagedText.of(PlanIdText.class, "plan-id-components.txt");
    for (String line : text.split("\n", 0)) {
      List<String> words = List.of(line.split(" ", 0));
      all.put(PACKAGE + words.getFirst(), words.subList(1, words.size()));
    }
    return all;
  }
}
