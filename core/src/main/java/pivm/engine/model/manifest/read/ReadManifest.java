package pivm.engine.model.manifest.read;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/**
 * The result of reading a manifest.
 *
 * @param value the entries that have no errors; invalid settings are replaced by their defaults
 * @param findings errors and warnings, by file, in the order of the text
 * @param doubts errors that only apply if the guest doesn't exist yet; they are not in the findings
 */
public record ReadManifest<T>(T value, List<Finding> findings, List<Finding> doubts) {
  public ReadManifest {
    findings = List.copyOf(findings);
    doubts = List.copyOf(doubts);
  }

  public ReadManifest(T value, List<Finding> findings) {
    this(value, findings, List.of());
  }

  /**
   * Parses a text and passes it to the reader for that kind of manifest. Text that isn't JSON is
   * reported as a single error.
   *
   * @param file the name of the file in findings
   * @param none the value to use if the text can't be parsed
   */
  public static <T> ReadManifest<T> of(
      String file, String text, Supplier<T> none, BiFunction<JsonTree, Findings, T> reader) {
    return of(file, text, List.of("[]", "{}"), none, reader);
  }

  /**
   * @param minimal texts that may declare nothing; the first valid one is suggested for an empty
   *     file
   */
  public static <T> ReadManifest<T> of(
      String file,
      String text,
      List<String> minimal,
      Supplier<T> none,
      BiFunction<JsonTree, Findings, T> reader) {
    JsonTree tree;
    try {
      tree = JsonTreeReader.read(text);
    } catch (JsonTreeReader.Malformed malformed) {
      var place = new Place(file, malformed.line(), malformed.column());
      String message = "the manifest " + malformed.getMessage();
      if (malformed.isEmpty()) {
        message =
            "the manifest is empty; "
                + minimal.stream()
                    .filter(one -> !of(file, one, none, reader).hasErrors())
                    .findFirst()
                    .map(one -> "write " + one + " to declare nothing")
                    .orElse("delete the file to declare nothing");
      }
      return new ReadManifest<>(none.get(), List.of(Finding.error(place, "", message)));
    }
    var found = new Findings(new SourceText(file, text));
    T value = reader.apply(tree, found);
    return new ReadManifest<>(value, found.all());
  }

  public boolean hasErrors() {
    return findings.stream().anyMatch(Finding::isError);
  }
}
