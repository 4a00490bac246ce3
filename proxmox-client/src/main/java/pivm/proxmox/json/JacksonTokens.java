package pivm.proxmox.json;

import java.io.InputStream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** The tokens that Jackson finds. */
final class JacksonTokens extends JsonTokens implements AutoCloseable {
  static final JsonFactory STRICT = new JsonFactory();
  private static final JsonFactory LENIENT =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .build();

  private final JsonParser parser;

  JacksonTokens(String text, Syntax syntax) {
    parser =
        (syntax == Syntax.STRICT ? STRICT : LENIENT).createParser(ObjectReadContext.empty(), text);
  }

  JacksonTokens(byte[] utf8) {
    parser = STRICT.createParser(ObjectReadContext.empty(), utf8);
  }

  JacksonTokens(InputStream utf8) {
    parser = STRICT.createParser(ObjectReadContext.empty(), utf8);
  }

  @Override
  public JsonToken next() {
    JsonToken token = parser.nextToken();
    return token == null ? JsonToken.NOT_AVAILABLE : token;
  }

  @Override
  public String text() {
    return parser.getString();
  }

  @Override
  public int start() {
    return (int) parser.currentTokenLocation().getCharOffset();
  }

  @Override
  public int line() {
    return parser.currentTokenLocation().getLineNr();
  }

  @Override
  public int column() {
    return parser.currentTokenLocation().getColumnNr();
  }

  @Override
  public void close() {
    parser.close();
  }
}
