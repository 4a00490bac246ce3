package pivm.comparison;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The parameters and values in {@code values.txt}, by section. */
final class Values {
  private static final Map<String, List<Row>> SECTIONS = read();

  /**
   * @param wrong values that are unusual, or that Proxmox is expected to refuse
   */
  record Row(String key, List<String> valid, List<String> wrong) {}

  private Values() {}

  static List<Row> of(String section) {
    return Objects.requireNonNull(SECTIONS.get(section), section);
  }

  private static Map<String, List<Row>> read() {
    Map<String, List<Row>> sections = new HashMap<>();
    try (InputStream file =
        Objects.requireNonNull(Values.class.getResourceAsStream("values.txt"))) {
      List<Row> rows = new ArrayList<>();
      for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (line.startsWith("[")) {
          rows = new ArrayList<>();
          sections.put(line.substring(1, line.length() - 1), rows);
        } else if (!line.isBlank() && !line.startsWith("#")) {
          String[] halves = (line + " !! ").split("!!", -1);
          List<String> valid = values(halves[0]);
          rows.add(new Row(valid.getFirst(), valid.subList(1, valid.size()), values(halves[1])));
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return sections;
  }

  private static List<String> values(String text) {
    return Stream.of(text.split("\\|"))
        .map(String::strip)
        .filter(value -> !value.isEmpty())
        .map(value -> value.equals("''") ? "" : value.replace("\\n", "\n"))
        .toList();
  }
}
