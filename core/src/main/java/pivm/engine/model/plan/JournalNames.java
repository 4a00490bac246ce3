package pivm.engine.model.plan;

import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.operation.JournalName;
import pivm.engine.model.operation.Operation;

/** The names of operations and their components in journals and fingerprints. */
public final class JournalNames {
  /** All types of operations, by their stored names. */
  public static final Map<String, Class<? extends Record>> OPERATIONS =
      records(Operation.class)
          .distinct()
          .collect(Collectors.toUnmodifiableMap(JournalNames::nameOf, type -> type));

  /**
   * The stored names that differ from the names of components, by {@code component} or {@code
   * Record.component}. To rename a component, add its old name here.
   */
  public static final Map<String, String> COMPONENTS =
      Map.of(
          "Create.parameters", "set", "timeoutSeconds", "timeout", "node", "on", "address", "url");

  private JournalNames() {}

  public static String of(Operation operation) {
    return nameOf(operation.getClass());
  }

  static String of(RecordComponent component) {
    String name = component.getName();
    return COMPONENTS.getOrDefault(
        component.getDeclaringRecord().getSimpleName() + "." + name,
        COMPONENTS.getOrDefault(name, name));
  }

  private static String nameOf(Class<?> type) {
    return Objects.requireNonNull(
            type.getAnnotation(JournalName.class), () -> type + " has no @JournalName")
        .value();
  }

  private static Stream<Class<? extends Record>> records(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type.asSubclass(Record.class))
        : Stream.of(type.getPermittedSubclasses()).flatMap(JournalNames::records);
  }
}
