package pivm.engine.model.plan;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;

/**
 * Repeats the hashes of the releases before {@link Fingerprint}, so that their stored answers and
 * plan ids stay valid. They hashed the text that Java prints for a record.
 *
 * <p>{@code earlier-components.txt} lists the components that the records had then. They are
 * matched by position, so a component can be renamed, and a new one goes last.
 */
public final class EarlierFingerprints {
  private static final String PACKAGE = "pivm.engine.model.";

  /** The names of the components, by the name of the record's class. */
  static final Map<String, List<String>> COMPONENTS = components();

  private EarlierFingerprints() {}

  /** Returns the hash of the steps and changes that were shown with a question. */
  public static String ofQuestion(List<Step> steps, List<Change> changes) {
    var hash = new TextDigest();
    steps.forEach(step -> hash.add(step.id()).add(approved(step.operation())));
    for (Change change : changes) {
      hash.add(change.subject()).add(change.action().name()).add(text(change.fields()));
      change.notesWithout(MarkedNote.Mark.MOMENTARY).forEach(hash::add);
    }
    return hash.hex(8);
  }

  /** Returns the hash that a standing approval of an operation was bound to. */
  public static String ofStanding(Operation operation) {
    return TextDigest.of(text(operation), 6);
  }

  /** Returns the part of an operation's text that approvals covered. */
  public static String approved(Operation operation) {
    return switch (operation) {
      case NetworkOperation.Apply _ -> "apply";
      case MaintenanceOperation.Empty one ->
          List.of(
                  "empty",
                  one.node(),
                  one.targets().keySet(),
                  one.restarts(),
                  one.shutDown(),
                  one.stay(),
                  one.windowed())
              + (one.loses() == null ? "" : ", loses=" + text(one.loses()));
      default -> text(operation);
    };
  }

  /** Returns the text of a value. Components that were added since are omitted by default. */
  public static String text(@Nullable Object value) {
    if (value instanceof Collection<?> all) {
      return all.stream().map(EarlierFingerprints::text).toList().toString();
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
        texts.add(names.get(i) + "=" + text(member));
      } else if (!Fingerprint.isDefault(components[i], member)
          // This only describes the commands, and must not change a plan's id.
          && !(member instanceof MaintenanceOperation.Foreseen)) {
        texts.add(components[i].getName() + "=" + text(member));
      }
    }
    return known.getClass().getSimpleName() + texts;
  }

  private static Map<String, List<String>> components() {
    var all = new HashMap<String, List<String>>();
    try (InputStream list =
        EarlierFingerprints.class.getResourceAsStream("earlier-components.txt")) {
      String text = new String(Objects.requireNonNull(list).readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.split("\n", 0)) {
        List<String> words = List.of(line.split(" ", 0));
        all.put(PACKAGE + words.getFirst(), words.subList(1, words.size()));
      }
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
    return all;
  }
}
