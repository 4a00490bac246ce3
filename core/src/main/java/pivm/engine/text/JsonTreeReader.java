package pivm.engine.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonTokens;
import pivm.proxmox.json.ReadValues;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;

/** Parses JSON with comments and trailing commas into a {@link JsonTree}. */
public final class JsonTreeReader {
  /**
   * Detects YAML: comments and blank lines, followed by a document marker, a list item or a key
   * without braces.
   */
  private static final Pattern YAML =
      Pattern.compile("(?:\\s*#.*\\R|\\s*\\R)*+\\s*(?:---|%YAML|- |[\\w.-]+:(?:\\s|$))");

  private static final String EMPTY = "is empty; write a list, or [] to declare nothing";

  /** Thrown if the text is not valid JSON; line and column start at 1. */
  public static final class Malformed extends RuntimeException {
    private final int line;
    private final int column;

    Malformed(int line, int column, String message) {
      super(message);
      this.line = line;
      this.column = column;
    }

    /** True if the text has nothing but white space and comments. */
    public boolean isEmpty() {
      return EMPTY.equals(getMessage());
    }

    public int line() {
      return line;
    }

    public int column() {
      return column;
    }
  }

  private final String text;
  private final JsonTokens tokens;

  private JsonTreeReader(String text, JsonTokens tokens) {
    this.text = text;
    this.tokens = tokens;
  }

  /**
   * Parses a text that contains one value.
   *
   * @throws Malformed if it is not valid JSON
   */
  public static JsonTree read(String text) {
    try {
      JsonTree tree = JsonTokens.read(text, tokens -> new JsonTreeReader(text, tokens).whole());
      ReadValues.report(() -> texts(tree));
      return tree;
    } catch (JacksonException malformed) {
      TokenStreamLocation place = malformed.getLocation();
      throw new Malformed(
          place == null ? 1 : Math.max(1, place.getLineNr()),
          place == null ? 1 : Math.max(1, place.getColumnNr()),
          YAML.matcher(UserText.withoutMark(text)).lookingAt()
              ? "is YAML, but PIVM reads JSON; convert it, or move it to another folder"
              : "is not JSON: " + JsonFault.words(malformed));
    }
  }

  /**
   * Parses a text; this variant is for callers that only need a message if parsing fails.
   *
   * @throws IllegalArgumentException if it is not valid JSON; the message includes line and column
   */
  public static JsonTree parse(String text) {
    try {
      return read(text);
    } catch (Malformed malformed) {
      throw new IllegalArgumentException(
          "line "
              + malformed.line()
              + ", column "
              + malformed.column()
              + ": the manifest "
              + malformed.getMessage(),
          malformed);
    }
  }

  private JsonTree whole() {
    JsonToken first = tokens.next();
    if (first == JsonToken.NOT_AVAILABLE) {
      throw new Malformed(1, 1, EMPTY);
    }
    JsonTree tree = value(first);
    if (tokens.next() != JsonToken.NOT_AVAILABLE) {
      throw new Malformed(tokens.line(), tokens.column(), "has extra text after the JSON value");
    }
    return tree;
  }

  private JsonTree value(JsonToken token) {
    int start = tokens.start();
    return switch (token) {
      case START_OBJECT -> object(start);
      case START_ARRAY -> array(start);
      case VALUE_STRING -> {
        // Jackson detects a missing closing quote only when the string's value is requested.
        String content = tokens.text();
        yield new JsonTree.Text(start, stringEnd(start, content), content);
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> {
        String literal = tokens.text();
        yield new JsonTree.Num(start, start + literal.length(), literal);
      }
      case VALUE_TRUE -> new JsonTree.Flag(start, start + 4, true);
      case VALUE_FALSE -> new JsonTree.Flag(start, start + 5, false);
      default -> new JsonTree.Null(start, start + 4);
    };
  }

  private JsonTree object(int start) {
    List<JsonTree.Member> members = new ArrayList<>();
    while (tokens.next() == JsonToken.PROPERTY_NAME) {
      int nameStart = tokens.start();
      String name = tokens.text();
      JsonTree value = value(tokens.next());
      members.add(new JsonTree.Member(nameStart, stringEnd(nameStart, name), name, value));
    }
    return new JsonTree.Obj(start, tokens.start() + 1, members);
  }

  private JsonTree array(int start) {
    List<JsonTree> elements = new ArrayList<>();
    for (JsonToken next = tokens.next(); next != JsonToken.END_ARRAY; next = tokens.next()) {
      elements.add(value(next));
    }
    return new JsonTree.Arr(start, tokens.start() + 1, elements);
  }

  /** Returns the position after the string's closing quote. */
  private int stringEnd(int start, String content) {
    // Escapes only make a string longer, so an unescaped quote at this place is the closing one.
    int earliest = start + content.length() + 1;
    if (text.charAt(earliest) == '"' && text.charAt(earliest - 1) != '\\') {
      return earliest + 1;
    }
    int at = start + 1;
    while (text.charAt(at) != '"') {
      at += text.charAt(at) == '\\' ? 2 : 1;
    }
    return at + 1;
  }

  /** Returns the strings of a tree in their places. */
  private static Json texts(JsonTree tree) {
    return switch (tree) {
      case JsonTree.Text text -> Json.of(text.value());
      case JsonTree.Arr list ->
          Json.array(list.elements().stream().map(JsonTreeReader::texts).toList());
      case JsonTree.Obj object -> {
        Json.Builder members = Json.object();
        object.members().forEach(one -> members.put(one.name(), texts(one.value())));
        yield members.build();
      }
      case JsonTree.Num _, JsonTree.Flag _, JsonTree.Null _ -> Json.Null.NULL;
    };
  }
}
