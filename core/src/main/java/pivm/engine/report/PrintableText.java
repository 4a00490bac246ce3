package pivm.engine.report;

import java.util.regex.Pattern;
import pivm.proxmox.json.InvisibleCharacters;

/**
 * Escapes untrusted text for each output format. Names, descriptions, log lines, Proxmox's
 * responses and output of containers may contain terminal escape sequences, characters that change
 * the text direction, or lines that imitate PIVM's own messages.
 */
public final class PrintableText {
  private static final char PICTURES = '\u2400';
  private static final char DELETE = '\u007f';

  private static final String MARKDOWN = "\\`*[]|";

  /** Forges link these even if they are escaped, but not inside a code span. */
  private static final Pattern REFERENCE =
      Pattern.compile("(?:(?<![A-Za-z0-9])@\\w[\\w/-]*|[#!]\\d+)++");

  /** Replaces invisible characters with visible symbols, except line breaks. */
  public static String text(String text) {
    return InvisibleCharacters.occurIn(text) ? shown(text) : text;
  }

  /** Replaces all invisible characters, including line breaks, with visible symbols. */
  public static String line(String text) {
    return text(text).replace('\n', '\u21b5');
  }

  /** Escapes text for Markdown: a single line without formatting, HTML, mentions or references. */
  public static String markdown(String text) {
    var shown = new StringBuilder(text.length());
    for (char one : text(text).replace('\n', ' ').toCharArray()) {
      switch (one) {
        case '&' -> shown.append("&amp;");
        case '<' -> shown.append("&lt;");
        case '>' -> shown.append("&gt;");
        default -> shown.append(MARKDOWN.indexOf(one) < 0 ? "" : "\\").append(one);
      }
    }
    // Underscores only start emphasis at the beginning of a word.
    String plain =
        shown.indexOf("_") < 0
            ? shown.toString()
            : shown.toString().replaceAll("(?<![\\p{L}\\p{N}])_", "\\\\_");
    return REFERENCE.matcher(plain).replaceAll("`$0`");
  }

  /** Escapes text for the content or an attribute of an HTML element. */
  public static String html(String text) {
    return text(text)
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  private static String shown(String text) {
    var shown = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char one = text.charAt(i);
      if (one == '\n' || !InvisibleCharacters.is(one)) {
        shown.append(one);
      } else {
        shown.append(one < ' ' ? (char) (PICTURES + one) : one == DELETE ? '\u2421' : '\ufffd');
      }
    }
    return shown.toString();
  }

  private PrintableText() {}

  /** Adds a full stop to a sentence, unless it is a question. */
  public static String ended(String sentence) {
    return sentence.endsWith("?") ? sentence : sentence + ".";
  }

  /** Starts a text, which must not be empty, with a capital letter. */
  public static String capitalized(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }
}
