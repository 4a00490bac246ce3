package pivm.engine.plan.stored;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;

/**
 * An action as somebody has asked for it.
 *
 * @param targets as given: VMIDs, names, selectors, nodes or a run
 */
public record Task(Action action, List<String> targets, Map<Parameter, String> values) {

  public Task {
    targets = List.copyOf(targets);
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  /** Returns a copy with a value set, or removed if it is null. */
  public Task with(Parameter parameter, @Nullable String value) {
    var all = new TreeMap<>(values);
    all.compute(parameter, (_, _) -> value);
    return new Task(action, targets, all);
  }

  public Task on(List<String> others) {
    return new Task(action, others, values);
  }

  /** Returns the value of the first parameter; empty if there is none. */
  public String detail() {
    return action.parameters().isEmpty()
        ? ""
        : values.getOrDefault(action.parameters().getFirst(), "");
  }

  /** Returns the targets as names of nodes. */
  public List<String> nodes() {
    return targets.stream().map(one -> one.replaceFirst("^node:", "")).toList();
  }

  /** {@code move 100, 101 to pve-2}. */
  String words() {
    var words =
        new StringBuilder(
            action.task().replace('_', ' ')
                + " "
                + String.join(", ", targets).replaceAll("\\ball_(?=[a-z]+\\b)", "all "));
    for (Parameter parameter : action.parameters()) {
      if (values.containsKey(parameter)
          && !parameter.field().isEmpty()
          && parameter != Parameter.COMMAND) {
        words
            .append(' ')
            .append(
                parameter == Parameter.BACKUP || parameter == Parameter.SOURCE
                    ? "from"
                    : parameter.field());
        words.append(' ').append(values.get(parameter));
      }
    }
    return words.toString();
  }
}
