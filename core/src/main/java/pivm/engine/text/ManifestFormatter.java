package pivm.engine.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Formats manifests. Each level is indented by two spaces, each field of an entry gets its own
 * line, short values stay on one line, and trailing commas are removed. Preserves order, spelling,
 * comments and single blank lines. A short entry that is already on a single line is not split.
 */
public final class ManifestFormatter {
  private static final int WIDTH = 100;
  private static final Pattern RULE =
      Pattern.compile("(?i)[\\s|]*((IN|OUT|FORWARD|GROUP)\\s+\\w|(always|never) .*->)");

  private final String text;
  private final boolean document;
  private final StringBuilder out = new StringBuilder();

  private ManifestFormatter(String text, boolean document) {
    this.text = text;
    this.document = document;
  }

  /**
   * Formats a manifest.
   *
   * @throws IllegalArgumentException if it is not valid JSON; the message includes line and column
   */
  public static String format(String manifest) {
    String text = UserText.withoutMark(manifest);
    JsonTree tree = JsonTreeReader.parse(text);
    var formatter = new ManifestFormatter(text, true);
    formatter.document(tree);
    return formatter.out.append('\n').toString();
  }

  /**
   * Formats a value.
   *
   * @param forced number of levels whose members always get their own line
   * @param column column in which the value starts
   */
  public static String layOut(Json value, int forced, int column) {
    String text = JsonText.write(value);
    var formatter = new ManifestFormatter(text, false);
    formatter.value(JsonTreeReader.read(text), 0, forced, column);
    return formatter.out.toString();
  }

  private void document(JsonTree tree) {
    TextGap head = TextGap.read(text, 0, tree.start());
    boolean first = true;
    for (TextGap.Comment comment : head.comments()) {
      blankLine(!first && comment.newlines() > 1);
      first = false;
      out.append(plain(comment)).append('\n');
    }
    blankLine(!first && head.newlines() > 1);
    value(tree, 0, tree instanceof JsonTree.Arr ? 2 : 1, 0);
    TextGap tail = TextGap.read(text, tree.end(), text.length());
    for (TextGap.Comment comment : tail.comments()) {
      if (comment.trailing()) {
        out.append(' ');
      } else {
        out.append('\n');
        blankLine(comment.newlines() > 1);
      }
      out.append(plain(comment));
    }
  }

  private void blankLine(boolean wanted) {
    if (wanted) {
      out.append('\n');
    }
  }

  private static String plain(TextGap.Comment comment) {
    List<String> lines = new ArrayList<>();
    comment.text().lines().forEach(line -> lines.add(line.stripTrailing()));
    return String.join("\n", lines);
  }

  private void value(JsonTree value, int level, int forced, int column) {
    List<Item> items = items(value);
    if (items == null) {
      out.append(text, value.start(), value.end());
      return;
    }
    boolean staysOnOneLine = document && level > 0 && forced == 1 && isOneLine(value);
    if (forced <= 0 || items.isEmpty() || staysOnOneLine) {
      String inline = inline(value, WIDTH - column);
      if (inline != null && column + inline.length() < WIDTH) {
        out.append(inline);
        return;
      }
    }
    boolean object = value instanceof JsonTree.Obj;
    out.append(object ? '{' : '[').append('\n');
    lines(value, items, level + 1, forced);
    indent(level);
    out.append(object ? '}' : ']');
  }

  private boolean isOneLine(JsonTree value) {
    return text.substring(value.start(), value.end()).indexOf('\n') < 0;
  }

  private void lines(JsonTree value, List<Item> items, int level, int forced) {
    int from = value.start() + 1;
    boolean first = true;
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      TextGap before = TextGap.read(text, from, item.start());
      // After an opening bracket, there is no previous value to which a comment could belong.
      List<TextGap.Comment> leading = i == 0 ? before.comments() : before.leading();
      leading(leading, level, first);
      blankLine(before.newlines() > 1 && !(first && leading.isEmpty()));
      item(item, level, forced);
      first = false;
      boolean last = i == items.size() - 1;
      TextGap after =
          TextGap.read(text, item.end(), last ? value.end() - 1 : items.get(i + 1).start());
      out.append(last ? "" : ",");
      after.trailing().forEach(comment -> out.append(' ').append(plain(comment)));
      out.append('\n');
      from = item.end();
    }
    TextGap end = TextGap.read(text, from, value.end() - 1);
    leading(items.isEmpty() ? end.comments() : end.leading(), level, first);
  }

  private void leading(List<TextGap.Comment> comments, int level, boolean first) {
    boolean top = first;
    for (TextGap.Comment comment : comments) {
      blankLine(!top && comment.newlines() > 1);
      top = false;
      indent(level);
      out.append(plain(comment)).append('\n');
    }
  }

  private void item(Item item, int level, int forced) {
    if (item.nameEnd() < 0) {
      indent(level);
      value(item.value(), level, forced - 1, 2 * level);
      return;
    }
    for (TextGap.Comment comment :
        TextGap.read(text, item.nameEnd(), item.value().start()).comments()) {
      indent(level);
      out.append(plain(comment)).append('\n');
    }
    indent(level);
    String name = text.substring(item.start(), item.nameEnd());
    out.append(name).append(": ");
    int inner = level == 1 && document ? forcedUnder(name) : 0;
    value(item.value(), level, inner, 2 * level + name.length() + 2);
  }

  /**
   * In a manifest with a top-level object, each guest starts on its own line, as in a plain list.
   */
  private static int forcedUnder(String name) {
    return switch (name) {
      case "\"guests\"", "\"profiles\"" -> 2;
      case "\"defaults\"" -> 1;
      default -> 0;
    };
  }

  private void indent(int level) {
    out.append("  ".repeat(level));
  }

  /**
   * Returns the value on one line; null if it has a comment or several firewall rules, or as soon
   * as it outgrows the room.
   */
  private @Nullable String inline(JsonTree value, int room) {
    List<Item> items = items(value);
    if (items == null) {
      return text.substring(value.start(), value.end());
    }
    if (items.size() > 1
        && value instanceof JsonTree.Arr list
        && list.elements().stream().anyMatch(ManifestFormatter::isRule)) {
      return null;
    }
    boolean object = value instanceof JsonTree.Obj;
    List<String> parts = new ArrayList<>();
    int from = value.start() + 1;
    int left = room;
    for (Item item : items) {
      String inner = left < 0 ? null : inline(item.value(), left);
      if (inner == null
          || commented(from, item.start())
          || (object && commented(item.nameEnd(), item.value().start()))) {
        return null;
      }
      parts.add(object ? text.substring(item.start(), item.nameEnd()) + ": " + inner : inner);
      left -= parts.getLast().length();
      from = item.end();
    }
    if (commented(from, value.end() - 1)) {
      return null;
    }
    String joined = String.join(", ", parts);
    return object ? (parts.isEmpty() ? "{}" : "{ " + joined + " }") : "[" + joined + "]";
  }

  private static boolean isRule(JsonTree value) {
    return value instanceof JsonTree.Text line && RULE.matcher(line.value()).lookingAt();
  }

  private boolean commented(int from, int to) {
    return !TextGap.read(text, from, to).comments().isEmpty();
  }

  /**
   * A member or an array element.
   *
   * @param nameEnd -1 for an element
   */
  record Item(int start, int nameEnd, JsonTree value) {
    int end() {
      return value.end();
    }
  }

  /** Returns the members or elements of a value; null if its type has none. */
  static @Nullable List<Item> items(JsonTree value) {
    return switch (value) {
      case JsonTree.Obj object ->
          object.members().stream()
              .map(member -> new Item(member.start(), member.nameEnd(), member.value()))
              .toList();
      case JsonTree.Arr list ->
          list.elements().stream().map(element -> new Item(element.start(), -1, element)).toList();
      default -> null;
    };
  }
}
