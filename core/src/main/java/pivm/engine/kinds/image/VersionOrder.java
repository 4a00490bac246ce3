package pivm.engine.kinds.image;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Sorts versions, or file names that differ only in their version, in the natural order: {@code
 * 9.9}, {@code 9.10-rc1}, {@code 9.10}, {@code 9.10-1}, {@code 9.10.1}. Dates are compared as
 * numbers.
 *
 * <p>Names are split into tokens: numbers, words, and separators (dashes and underscores).
 * Pre-release words ({@code rc}) sort before the end of a name, and all other tokens sort after the
 * end of a name. Two different strings never compare as equal, so the order is always the same.
 */
public final class VersionOrder implements Comparator<String> {
  public static final VersionOrder NEWEST_LAST = new VersionOrder();

  /** Words that mark a pre-release, in the order in which they occur in a release cycle. */
  private static final Map<String, Integer> ANNOUNCING =
      Map.ofEntries(
          Map.entry("dev", 0),
          Map.entry("nightly", 0),
          Map.entry("snapshot", 0),
          Map.entry("alpha", 1),
          Map.entry("beta", 2),
          Map.entry("milestone", 3),
          Map.entry("pre", 3),
          Map.entry("preview", 3),
          Map.entry("rc", 4),
          Map.entry("cr", 4));

  /** The type of a token, in sort order. */
  private enum Kind {
    /** A tilde sorts before the end of the text, as in Debian versions. */
    TILDE,
    ANNOUNCING,
    END,
    PART_END,
    WORD,
    NUMBER
  }

  private record Token(Kind kind, String text) {}

  private static final Token END = new Token(Kind.END, "");

  private VersionOrder() {}

  @Override
  public int compare(String one, String other) {
    List<Token> left = pieces(one);
    List<Token> right = pieces(other);
    for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
      int order = compare(piece(left, i), piece(right, i));
      if (order != 0) {
        return order;
      }
    }
    return one.compareTo(other);
  }

  private static Token piece(List<Token> pieces, int index) {
    return index < pieces.size() ? pieces.get(index) : END;
  }

  private static int compare(Token one, Token other) {
    if (one.kind() != other.kind()) {
      return one.kind().compareTo(other.kind());
    }
    return switch (one.kind()) {
      case NUMBER -> {
        int longer = Integer.compare(one.text().length(), other.text().length());
        yield longer != 0 ? longer : one.text().compareTo(other.text());
      }
      case ANNOUNCING ->
          Integer.compare(
              ANNOUNCING.getOrDefault(one.text(), 0), ANNOUNCING.getOrDefault(other.text(), 0));
      case WORD -> one.text().compareTo(other.text());
      case TILDE, END, PART_END -> 0;
    };
  }

  private static List<Token> pieces(String text) {
    var pieces = new ArrayList<Token>();
    int at = 0;
    while (at < text.length()) {
      char c = text.charAt(at);
      int end = at + 1;
      if (digit(c)) {
        while (end < text.length() && digit(text.charAt(end))) {
          end++;
        }
        pieces.add(new Token(Kind.NUMBER, withoutZeros(text.substring(at, end))));
      } else if (Character.isLetter(c)) {
        while (end < text.length() && Character.isLetter(text.charAt(end))) {
          end++;
        }
        word(text.substring(at, end).toLowerCase(Locale.ROOT), end, text, pieces);
      } else if (c == '~') {
        pieces.add(new Token(Kind.TILDE, ""));
      } else if (c != '.' && !pieces.isEmpty() && pieces.getLast().kind() != Kind.PART_END) {
        pieces.add(new Token(Kind.PART_END, ""));
      }
      at = end;
    }
    return announcingFirst(pieces);
  }

  private static void word(String word, int end, String text, List<Token> pieces) {
    boolean marksVersion = word.equals("v") && end < text.length() && digit(text.charAt(end));
    if (!marksVersion) {
      pieces.add(new Token(ANNOUNCING.containsKey(word) ? Kind.ANNOUNCING : Kind.WORD, word));
    }
  }

  /**
   * Treats {@code 9.10-rc1} like {@code 9.10rc1}: the dash before a pre-release word is ignored.
   */
  private static List<Token> announcingFirst(List<Token> pieces) {
    var reordered = new ArrayList<Token>();
    for (int i = 0; i < pieces.size(); i++) {
      boolean last = i + 1 == pieces.size();
      boolean before = !last && pieces.get(i + 1).kind() == Kind.ANNOUNCING;
      if (pieces.get(i).kind() != Kind.PART_END || !(last || before)) {
        reordered.add(pieces.get(i));
      }
    }
    return reordered;
  }

  private static boolean digit(char c) {
    return c >= '0' && c <= '9';
  }

  private static String withoutZeros(String number) {
    int at = 0;
    while (at < number.length() - 1 && number.charAt(at) == '0') {
      at++;
    }
    return number.substring(at);
  }
}
