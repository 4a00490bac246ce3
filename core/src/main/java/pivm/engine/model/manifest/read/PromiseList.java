package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Promises;
import pivm.engine.text.JsonTree;

/** Reads a manifest's list of promises. */
public final class PromiseList {
  private PromiseList() {}

  /** Reads only the promises, whatever errors the rest of the manifest has. */
  public static ReadManifest<List<String>> alone(
      String text, Function<String, List<String>> parser) {
    return ReadManifest.of(
        "",
        text,
        List::of,
        (tree, findings) -> {
          List<JsonTree.Member> lists =
              tree instanceof JsonTree.Obj top
                  ? top.members().stream().filter(one -> one.name().equals(Promises.LIST)).toList()
                  : List.of();
          if (lists.size() != 1) {
            findings.error(tree.start(), "write one list of promises");
          }
          return lists.stream().flatMap(list -> read(list, parser, findings).stream()).toList();
        });
  }

  /**
   * Returns the valid promises.
   *
   * @param parser returns a promise's warnings, or throws an {@link IllegalArgumentException}
   */
  public static List<String> read(
      JsonTree.@Nullable Member list, Function<String, List<String>> parser, Findings findings) {
    if (list == null) {
      return List.of();
    }
    if (!(list.value() instanceof JsonTree.Arr all)) {
      findings.wrong(list.value(), "promises", "write a list of sentences");
      return List.of();
    }
    List<String> valid = new ArrayList<>();
    for (JsonTree promise : all.elements()) {
      try {
        if (promise instanceof JsonTree.Text text) {
          parser.apply(text.value()).forEach(warning -> findings.warning(promise.start(), warning));
          valid.add(text.value());
        } else {
          findings.wrong(promise, "a promise", "write a sentence in quotes");
        }
      } catch (IllegalArgumentException wrong) {
        findings.error(promise.start(), String.valueOf(wrong.getMessage()));
      }
    }
    return List.copyOf(valid);
  }
}
