package pivm.server.service;

/**
 * A search in the history.
 *
 * @param words search terms, all of which must match: parts of a guest's name, a user, a commit, a
 *     run, or a day such as {@code 2026-12-17}; empty for everything
 * @param by the exact user; empty for all
 * @param days number of days to search; 0 for all records
 */
public record HistorySearch(String words, String by, int days) {
  public static final HistorySearch ALL = new HistorySearch("", "", 0);
}
