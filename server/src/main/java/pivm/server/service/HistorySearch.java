package pivm.server.service;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.server.service.ChangeLine.Source;

/**
 * A search in the history.
 *
 * @param words search terms, all of which must match: parts of a guest's name, a field, a value, a
 *     user, a commit, a run, or a day such as {@code 2026-12-17}; empty for everything
 * @param by the exact user; empty for all
 * @param days number of days to search; 0 for all records
 * @param source null for all
 * @param vmid 0 for all objects
 * @param page counted from 1
 */
public record HistorySearch(
    String words, String by, int days, @Nullable Source source, int vmid, int page) {
  public static final HistorySearch ALL = ofGuest(0);

  public static HistorySearch ofGuest(int vmid) {
    return new HistorySearch("", "", 0, null, vmid, 1);
  }

  /** Returns null for an unknown word. */
  public static @Nullable Source sourceOf(String word) {
    return Stream.of(Source.values())
        .filter(one -> one.name().equalsIgnoreCase(word))
        .findFirst()
        .orElse(null);
  }

  public String sourceWord() {
    return source == null ? "" : source.name().toLowerCase(Locale.ROOT);
  }

  public HistorySearch from(@Nullable Source other) {
    return new HistorySearch(words, by, days, other, vmid, 1);
  }

  public HistorySearch onPage(int other) {
    return new HistorySearch(words, by, days, source, vmid, other);
  }

  public boolean filters() {
    return !onPage(1).equals(ALL);
  }

  public String address() {
    String query =
        parameter("q", words, "")
            + parameter("by", by, "")
            + parameter("days", days, 0)
            + parameter("source", sourceWord(), "")
            + parameter("vmid", vmid, 0)
            + parameter("page", page, 1);
    return query.isEmpty() ? "/history" : "/history?" + query.substring(1);
  }

  private static String parameter(String name, Object value, Object usual) {
    return value.equals(usual)
        ? ""
        : "&" + name + "=" + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
  }
}
