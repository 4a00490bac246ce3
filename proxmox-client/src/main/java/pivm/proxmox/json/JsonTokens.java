package pivm.proxmox.json;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** The tokens of a JSON text, with their places. */
public final class JsonTokens {
  private static final JsonFactory LENIENT =
      JsonText.STRICT
          .rebuild()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .build();

  private final JsonParser parser;

  JsonTokens(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Passes a text's tokens to a reader. The text may have comments, trailing commas and a byte
   * order mark.
   *
   * @throws tools.jackson.core.JacksonException if the reader reaches invalid JSON
   */
  public static <T> T read(String text, Function<JsonTokens, T> reader) {
    char[] letters = text.toCharArray();
    if (text.startsWith("\uFEFF")) {
      // A space preserves all positions.
      letters[0] = ' ';
    }
    try (JsonParser parser = LENIENT.createParser(ObjectReadContext.empty(), letters)) {
      return reader.apply(new JsonTokens(parser));
    }
  }

  /** Moves to the next token; returns {@link JsonToken#NOT_AVAILABLE} at the end of the text. */
  public JsonToken next() {
    JsonToken token = parser.nextToken();
    return token == null ? JsonToken.NOT_AVAILABLE : token;
  }

  /** The current name or scalar; a number is returned as it is written. */
  public String text() {
    return parser.getString();
  }

  /** The offset of the current token's first character. */
  public int start() {
    return (int) parser.currentTokenLocation().getCharOffset();
  }

  /** The current token's line, from 1. */
  public int line() {
    return parser.currentTokenLocation().getLineNr();
  }

  /** The current token's column, from 1. */
  public int column() {
    return parser.currentTokenLocation().getColumnNr();
  }

  /** Moves to the next member and returns its name; null at the end of the object. */
  public @Nullable String nextName() {
    return next() == JsonToken.PROPERTY_NAME ? text() : null;
  }

  /** Moves to the last token of the value that starts with the current token. */
  public void skip(JsonToken current) {
    for (int open = current.isStructStart() ? 1 : 0; open > 0; ) {
      JsonToken token = next();
      if (token.isStructStart()) {
        open++;
      } else if (token.isStructEnd()) {
        open--;
      }
    }
  }
}
