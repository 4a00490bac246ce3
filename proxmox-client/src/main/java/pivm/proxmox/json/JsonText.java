package pivm.proxmox.json;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/** Parses and writes {@link Json}. */
public final class JsonText {
  /** The default pool of buffers is slow until the optimizing compiler has seen it. */
  static final JsonFactory STRICT =
      JsonFactory.builder().recyclerPool(JsonRecyclerPools.threadLocalPool()).build();

  private JsonText() {}

  /** Thrown if a text is not valid JSON; the message contains line and column. */
  public static final class Malformed extends RuntimeException {
    Malformed(JacksonException cause) {
      super(cause.getMessage(), cause);
    }

    Malformed(CharacterCodingException cause) {
      super("it is not UTF-8 text", cause);
    }
  }

  /**
   * Parses a JSON value.
   *
   * @throws Malformed if the text is not valid JSON
   */
  public static Json read(String text) {
    return first(() -> STRICT.createParser(ObjectReadContext.empty(), text));
  }

  /** Returns {@link Json.Null#NULL} for a text that isn't JSON. */
  public static Json readLeniently(String text) {
    try {
      return read(text);
    } catch (Malformed other) {
      return Json.Null.NULL;
    }
  }

  /**
   * Parses a JSON value in UTF-8.
   *
   * @throws Malformed if the text is not valid JSON
   */
  public static Json read(byte[] utf8) {
    try {
      // Jackson has a second parser for bytes, which each start would have to compile as well.
      CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
      return first(
          () -> STRICT.createParser(ObjectReadContext.empty(), text.array(), 0, text.limit()));
    } catch (CharacterCodingException other) {
      throw new Malformed(other);
    }
  }

  /**
   * Parses a JSON value in UTF-8; doesn't close the stream.
   *
   * @throws Malformed if the text is not valid JSON, or the stream fails
   */
  public static Json read(InputStream utf8) {
    return first(() -> STRICT.createParser(ObjectReadContext.empty(), utf8));
  }

  private static Json first(Supplier<JsonParser> source) {
    try (JsonParser parser = source.get()) {
      var tokens = new JsonTokens(parser);
      Json value = value(tokens, tokens.next());
      ReadValues.report(() -> value);
      return value;
    } catch (JacksonException malformed) {
      throw new Malformed(malformed);
    }
  }

  private static Json value(JsonTokens tokens, JsonToken token) {
    return switch (token) {
      case START_OBJECT -> {
        var members = new LinkedHashMap<String, Json>();
        for (String name = tokens.nextName(); name != null; name = tokens.nextName()) {
          members.put(name, value(tokens, tokens.next()));
        }
        yield new Json.Obj(members);
      }
      case START_ARRAY -> {
        List<Json> values = new ArrayList<>();
        for (JsonToken next = tokens.next(); next != JsonToken.END_ARRAY; next = tokens.next()) {
          values.add(value(tokens, next));
        }
        yield new Json.Arr(values);
      }
      case VALUE_STRING -> new Json.Str(tokens.text());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Json.Num(tokens.text());
      case VALUE_TRUE -> new Json.Bool(true);
      case VALUE_FALSE -> new Json.Bool(false);
      default -> Json.Null.NULL;
    };
  }

  /** Writes the value on one line. */
  public static String write(Json json) {
    var text = new StringWriter();
    try (JsonGenerator generator = STRICT.createGenerator(ObjectWriteContext.empty(), text)) {
      write(generator, json);
    }
    return InvisibleCharacters.escaped(text.toString());
  }

  /** Writes the value on one line for another program, which needs no protection from escapes. */
  public static void write(Json json, OutputStream utf8) {
    try (JsonGenerator generator = STRICT.createGenerator(ObjectWriteContext.empty(), utf8)) {
      write(generator, json);
    }
  }

  private static void write(JsonGenerator generator, Json json) {
    switch (json) {
      case Json.Obj object -> {
        generator.writeStartObject();
        object
            .members()
            .forEach((name, value) -> {
              generator.writeName(name);
              write(generator, value);
            });
        generator.writeEndObject();
      }
      case Json.Arr array -> {
        generator.writeStartArray();
        array.values().forEach(value -> write(generator, value));
        generator.writeEndArray();
      }
      case Json.Str(String value) -> generator.writeString(value);
      case Json.Num(String literal) -> generator.writeNumber(literal);
      case Json.Bool(boolean value) -> generator.writeBoolean(value);
      case Json.Null _ -> generator.writeNull();
    }
  }
}
