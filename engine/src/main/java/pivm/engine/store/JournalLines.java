package pivm.engine.store;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.proxmox.json.JsonText;

/** What a store has to know about journals to order and index them. */
public final class JournalLines {
  private static final Pattern GUEST = Pattern.compile("\"(\\d{1,9})/");
  private static final String END = "run-ended";

  /** Returns the VMIDs in the ids of a line's steps. */
  public static Stream<String> guests(String line) {
    return GUEST.matcher(line).results().map(found -> found.group(1));
  }

  public static boolean endsRun(String line) {
    return line.contains(END) && member(line, "record").equals(END);
  }

  /**
   * A name contains the start time, accurate to one second. Within a second, the first lines
   * decide.
   */
  public static Comparator<String> newestFirst(UnaryOperator<String> text) {
    var starts = new HashMap<String, Instant>();
    Function<String, Instant> start = name -> began(text.apply(name));
    // The start-up cache can't hold the lambdas of Comparator's own methods.
    return (one, other) -> {
      int order = second(other).compareTo(second(one));
      return order != 0
          ? order
          : starts.computeIfAbsent(other, start).compareTo(starts.computeIfAbsent(one, start));
    };
  }

  private static String second(String name) {
    return name.substring(0, Math.max(0, name.indexOf('-')));
  }

  private static Instant began(String journal) {
    try {
      return Instant.parse(member(journal.lines().findFirst().orElse(""), "at"));
    } catch (DateTimeParseException torn) {
      return Instant.EPOCH;
    }
  }

  private static String member(String line, String name) {
    return JsonText.readLeniently(line).asObject().text(name, "");
  }

  private JournalLines() {}
}
