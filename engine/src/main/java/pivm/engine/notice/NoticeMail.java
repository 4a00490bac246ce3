package pivm.engine.notice;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * Formats a notification as mail. Names and titles may contain any characters, so headers are
 * always encoded.
 */
final class NoticeMail {
  private static final int WORD = 10;
  private static final int LONGEST = 200;
  private static final int LINE = 76;

  /**
   * Returns the message, without the headers that the sender adds, such as {@code From}.
   *
   * @param end line ending
   */
  static String of(Notice notice, String cluster, List<String> to, String end) {
    return "To: "
        + String.join(", ", to)
        + end
        + "Subject: "
        + encoded("[" + cluster + "] " + notice.title(), end)
        + end
        + "Auto-Submitted: auto-generated"
        + end
        + "MIME-Version: 1.0"
        + end
        + "Content-Type: text/plain; charset=utf-8"
        + end
        + "Content-Transfer-Encoding: base64"
        + end
        + end
        + Base64.getMimeEncoder(LINE, end.getBytes(StandardCharsets.US_ASCII))
            .encodeToString(notice.text().getBytes(StandardCharsets.UTF_8))
        + end;
  }

  /** Splits the text into encoded words of at most 75 characters (RFC 2047). */
  private static String encoded(String text, String end) {
    var words = new StringBuilder();
    int[] letters = text.codePoints().limit(LONGEST).toArray();
    for (int at = 0; at < letters.length; at += WORD) {
      String part = new String(letters, at, Math.min(WORD, letters.length - at));
      words
          .append(words.isEmpty() ? "" : end + " ")
          .append("=?utf-8?B?")
          .append(Base64.getEncoder().encodeToString(part.getBytes(StandardCharsets.UTF_8)))
          .append("?=");
    }
    return words.toString();
  }

  private NoticeMail() {}
}
