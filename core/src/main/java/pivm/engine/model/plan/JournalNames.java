package pivm.engine.model.plan;

import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;

/** The names of operations and their components in journals and fingerprints. */
public final class JournalNames {
  /** All types of operations, by their stored names. */
  public static final Map<String, Class<? extends Record>> OPERATIONS = operations();

  /**
   * The stored names that differ from the names of components, by {@code component} or {@code
   * Record.component}. To rename a component, add its old name here.
   */
  public static final Map<String, String> COMPONENTS =
      Map.of(
          "Create.parameters", "set", "timeoutSeconds", "timeout", "node", "on", "address", "url");

  private static final Map<Class<?>, String> WORDS = new HashMap<>();

  static {
    OPERATIONS.forEach((word, type) -> WORDS.put(type, word));
  }

  private JournalNames() {}

  public static String of(Operation operation) {
    return Objects.requireNonNull(WORDS.get(operation.getClass()), "no name in journals");
  }

  static String of(RecordComponent component) {
    String name = component.getName();
    return COMPONENTS.getOrDefault(
        component.getDeclaringRecord().getSimpleName() + "." + name,
        COMPONENTS.getOrDefault(name, name));
  }

  private static Map<String, Class<? extends Record>> operations() {
    var words = new HashMap<>(Operation.Call.JOURNAL_WORDS);
    words.putAll(Work.journalWords());
    return Map.copyOf(words);
  }
}
