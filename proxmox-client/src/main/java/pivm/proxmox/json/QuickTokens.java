package pivm.proxmox.json;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/** Finds the tokens of an ordinary, valid object or array, and gives up on anything else. */
final class QuickTokens extends JsonTokens {
  // These are below Jackson's limits, so that it still enforces them.
  private static final int DEEPEST = 64;
  private static final int LONGEST_NAME = 10_000;
  private static final int LONGEST_STRING = 1_000_000;
  private static final int MOST_DIGITS = 100;

  /** Thrown for a text that is left to Jackson. */
  static final class Unusual extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unusual() {
      super(null, null, false, false);
    }
  }

  private final String source;
  private final boolean lenient;

  /** The source and a NUL, which ends every loop because it is valid nowhere. */
  private final char[] chars;

  /** The closing brackets of the open objects and arrays. */
  private final char[] closers = new char[DEEPEST];

  /** Earlier strings by their hash, so that repeated names and values share their memory. */
  private final @Nullable String[] seen;

  private int depth;
  private int at;
  private int start;
  private JsonToken token = JsonToken.NOT_AVAILABLE;
  private String text = "";

  /** The offset up to which lines have been counted. */
  private int counted;

  private int line = 1;

  QuickTokens(String source, Syntax syntax) {
    this.source = source;
    this.lenient = syntax == Syntax.LENIENT;
    this.chars = new char[source.length() + 1];
    this.seen = new String[source.length() < 4096 ? 32 : 1024];
    source.getChars(0, source.length(), chars, 0);
  }

  @Override
  public JsonToken next() {
    token = depth == 0 ? outside() : inside(closers[depth - 1]);
    return token;
  }

  private JsonToken outside() {
    boolean first = at == 0;
    char next = peek();
    require(first ? next == '{' || next == '[' : at == source.length());
    return first ? value(next) : JsonToken.NOT_AVAILABLE;
  }

  private JsonToken inside(char closer) {
    char next = peek();
    if (token == JsonToken.PROPERTY_NAME) {
      return value(after(':'));
    }
    if (next != closer && token != JsonToken.START_OBJECT && token != JsonToken.START_ARRAY) {
      next = after(',');
      require(lenient || next != closer);
    }
    if (next == closer) {
      at++;
      depth--;
      return closer == '}' ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
    }
    if (closer == ']') {
      return value(next);
    }
    require(next == '"');
    text = string();
    require(at - start <= LONGEST_NAME);
    return JsonToken.PROPERTY_NAME;
  }

  private JsonToken value(char first) {
    return switch (first) {
      case '"' -> {
        text = string();
        yield JsonToken.VALUE_STRING;
      }
      case '{' -> open('}', JsonToken.START_OBJECT);
      case '[' -> open(']', JsonToken.START_ARRAY);
      case 't' -> word("true", JsonToken.VALUE_TRUE);
      case 'f' -> word("false", JsonToken.VALUE_FALSE);
      case 'n' -> word("null", JsonToken.VALUE_NULL);
      default -> number();
    };
  }

  private JsonToken open(char closer, JsonToken opening) {
    require(depth < DEEPEST);
    closers[depth++] = closer;
    at++;
    return opening;
  }

  private JsonToken word(String word, JsonToken meaning) {
    require(source.startsWith(word, at));
    at += word.length();
    text = word;
    return meaning;
  }

  private JsonToken number() {
    take('-');
    if (!take('0')) {
      digits();
    }
    int whole = at;
    if (take('.')) {
      digits();
    }
    if (take('e') || take('E')) {
      if (!take('+')) {
        take('-');
      }
      digits();
    }
    text = source.substring(start, at);
    return at == whole ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_NUMBER_FLOAT;
  }

  private void digits() {
    int first = at;
    while (chars[at] >= '0' && chars[at] <= '9') {
      at++;
    }
    require(at > first && at - first <= MOST_DIGITS);
  }

  private String string() {
    int first = ++at;
    int end = first;
    int hash = 0;
    for (char next = chars[end]; next != '"'; next = chars[++end]) {
      if (next < ' ' || next == '\\') {
        return withEscapes();
      }
      hash = 31 * hash + next;
    }
    require(end - first <= LONGEST_STRING);
    at = end + 1;
    int slot = hash & (seen.length - 1);
    String string = source.substring(first, end);
    String earlier = seen[slot];
    if (earlier != null && earlier.equals(string)) {
      return earlier;
    }
    seen[slot] = string;
    return string;
  }

  private String withEscapes() {
    var string = new StringBuilder();
    for (char next = chars[at++]; next != '"'; next = chars[at++]) {
      require(next >= ' ' && at - start <= LONGEST_STRING);
      string.append(next == '\\' ? escaped() : next);
    }
    return string.toString();
  }

  private char escaped() {
    if (!take('u')) {
      int known = "\"\\/bfnrt".indexOf(chars[at++]);
      require(known >= 0);
      return "\"\\/\b\f\n\r\t".charAt(known);
    }
    for (int i = 0; i < 4; i++) {
      require(HexFormat.isHexDigit(chars[at++]));
    }
    char code = (char) HexFormat.fromHexDigits(source, at - 4, at);
    require(!Character.isSurrogate(code));
    return code;
  }

  private char after(char separator) {
    require(chars[at++] == separator);
    return peek();
  }

  /** Skips white space and comments, and returns the character that follows. */
  private char peek() {
    while (true) {
      char next = chars[at];
      if (next == ' ' || next == '\n' || next == '\t' || (next == '\r' && chars[at + 1] == '\n')) {
        at++;
      } else if (next == '/' && lenient) {
        comment();
      } else {
        start = at;
        return next;
      }
    }
  }

  private void comment() {
    boolean block = chars[at + 1] == '*';
    int end = source.indexOf(block ? "*/" : "\n", at + 2);
    require(end >= 0 && (block || chars[at + 1] == '/'));
    for (; at < end; at++) {
      char next = chars[at];
      require(next >= ' ' || next == '\n' || next == '\t' || source.startsWith("\r\n", at));
    }
    at += block ? 2 : 1;
  }

  private boolean take(char wanted) {
    boolean found = chars[at] == wanted;
    if (found) {
      at++;
    }
    return found;
  }

  private static void require(boolean usual) {
    if (!usual) {
      throw new Unusual();
    }
  }

  @Override
  public String text() {
    return text;
  }

  @Override
  public int start() {
    return start;
  }

  @Override
  public int line() {
    for (; counted < start; counted++) {
      if (chars[counted] == '\n') {
        line++;
      }
    }
    return line;
  }

  @Override
  public int column() {
    return start - source.lastIndexOf('\n', start);
  }
}
