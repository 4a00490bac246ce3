package pivm.simulator.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Lines;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonIn;

/** Read-only calls with a constant answer, from {@code answers.txt}. */
public final class Answers {

  /** A constant answer or error. */
  @FunctionalInterface
  public interface Answer {
    /**
     * Returns the answer.
     *
     * @param values the call's parameters, used in error messages
     * @throws pivm.simulator.state.ApiError if the answer is an error
     */
    @Nullable Object to(Map<String, ?> values);
  }

  private Answers() {}

  /** Calls the consumer once for each path, passing the path and its answer. */
  public static void forEach(BiConsumer<String, Answer> each) {
    for (String line : Lines.of("answers.txt")) {
      int space = line.indexOf(' ');
      each.accept(line.substring(0, space), read(line.substring(space + 1)));
    }
  }

  private static Answer read(String text) {
    if (text.matches("\\d{3} .*")) {
      var refusal = Refusal.read(text);
      return values -> {
        throw refusal.with(values);
      };
    }
    if (text.matches("\\w+: .*")) {
      int colon = text.indexOf(':');
      List<Doc> entries = new ArrayList<>();
      for (String word : text.substring(colon + 2).split(" ")) {
        entries.add(Doc.of(text.substring(0, colon), word));
      }
      return values -> entries;
    }
    Object data = JsonIn.read(text);
    return values -> data;
  }
}
