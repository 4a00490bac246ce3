package pivm.engine.model.inside;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.InvisibleCharacters;

/**
 * The probe's lines, sorted by their parts. Whatever a guest has sent, they are few, short and
 * printable.
 */
public final class ProbeLines {
  private static final int MOST_LINES = 20_000;
  private static final int LONGEST_LINE = 700;
  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;]{0,30}[mK]");
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,15}");

  private final Map<String, List<String>> parts = new HashMap<>();

  /** The words of a line, after its part and its kind. A missing one is empty. */
  record Row(String text) {

    String word(int index) {
      String[] words = text.split("\\s+", index + 2);
      return index < words.length ? words[index] : "";
    }

    /** Everything from a word on. */
    String from(int index) {
      String[] words = text.split("\\s+", index + 1);
      return index < words.length ? words[index] : "";
    }

    /** Returns 0 for anything but a number. */
    long number(int index) {
      return NUMBER.matcher(word(index)).matches() ? Long.parseLong(word(index)) : 0;
    }

    int small(int index) {
      return Math.clamp(number(index), 0, Integer.MAX_VALUE);
    }
  }

  ProbeLines(String output) {
    // A last line without its end has been cut.
    int start = 0;
    for (int count = 0, end;
        count < MOST_LINES && (end = output.indexOf('\n', start)) >= 0;
        count++) {
      String line = printable(output.substring(start, Math.min(end, start + LONGEST_LINE)));
      int space = line.indexOf(' ');
      if (space > 0) {
        parts
            .computeIfAbsent(line.substring(0, space), _ -> new ArrayList<>())
            .add(line.substring(space + 1));
      }
      start = end + 1;
    }
  }

  /** Drops the colours of a log's line, and replaces all else that could steer a terminal. */
  public static String printable(String line) {
    var shown = new StringBuilder();
    for (char one : COLOUR.matcher(line).replaceAll("").stripTrailing().toCharArray()) {
      shown.append(one == '\t' ? ' ' : InvisibleCharacters.is(one) ? '\ufffd' : one);
    }
    return shown.toString();
  }

  Stream<Row> rows(String part) {
    return parts.getOrDefault(part, List.of()).stream().map(Row::new);
  }

  Stream<Row> rows(String part, String kind) {
    return parts.getOrDefault(part, List.of()).stream()
        .filter(line -> line.equals(kind) || line.startsWith(kind + " "))
        .map(line -> new Row(line.substring(kind.length()).strip()));
  }

  /** Returns an empty row if there is none. */
  Row row(String part, String kind) {
    return rows(part, kind).findFirst().orElse(new Row(""));
  }

  boolean has(String part, String kind) {
    return rows(part, kind).findAny().isPresent();
  }

  /** Returns the exit code of a part; null if it hasn't come to its end. */
  @Nullable Integer end(String part) {
    List<String> lines = parts.getOrDefault(part, List.of());
    return !lines.isEmpty() && lines.getLast().matches("end \\d{1,3}")
        ? new Row(lines.getLast()).small(1)
        : null;
  }
}
