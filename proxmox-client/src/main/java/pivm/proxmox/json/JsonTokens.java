package pivm.proxmox.json;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * The tokens of a JSON text. Starting Jackson takes a tenth of a short command's time, so {@link
 * QuickTokens} tries first. Jackson decides about every unusual text, and reports all errors.
 */
public abstract sealed class JsonTokens permits QuickTokens, JacksonTokens {

  /** What a text may contain. */
  public enum Syntax {
    STRICT,
    /** Also comments and trailing commas. */
    LENIENT
  }

  JsonTokens() {}

  /**
   * Passes a text's tokens to a reader.
   *
   * @param reader may be abandoned and called again, so it must start afresh each time
   * @throws tools.jackson.core.JacksonException if the reader reaches invalid JSON
   */
  public static <T> T read(String text, Syntax syntax, Function<JsonTokens, T> reader) {
    try {
      return reader.apply(new QuickTokens(text, syntax));
    } catch (QuickTokens.Unusual unusual) {
      try (var tokens = new JacksonTokens(text, syntax)) {
        return reader.apply(tokens);
      }
    }
  }

  /** Moves to the next token; returns {@link JsonToken#NOT_AVAILABLE} at the end of the text. */
  public abstract JsonToken next();

  /** The current name or scalar; a number is returned as it is written. */
  public abstract String text();

  /** The offset of the current token's first character. */
  public abstract int start();

  /** The current token's line, from 1. */
  public abstract int line();

  /** The current token's column, from 1. */
  public abstract int column();

  /** Moves to the next member and returns its name; null at the end of the object. */
  public final @Nullable String nextName() {
    return next() == JsonToken.PROPERTY_NAME ? text() : null;
  }

  /** Moves to the last token of the value that starts with the current token. */
  public final void skip(JsonToken current) {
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
