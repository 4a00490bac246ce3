package pivm.engine.text;

import java.util.List;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.ManifestFormatter.Item;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Edits JSON text, matching the formatting of the surrounding lines. */
public final class TextEdit {
  private static final Pattern INDENTED = Pattern.compile("\\n([ \\t]+)\\S");

  private final String text;
  private final String newline;
  private final String unit;

  public TextEdit(String text) {
    this.text = text;
    this.newline = text.contains("\r\n") ? "\r\n" : "\n";
    Matcher indented = INDENTED.matcher(text);
    this.unit = indented.find() ? indented.group(1) : "  ";
  }

  /** Appends entries to a list. */
  public String append(JsonTree.Arr list, List<Json.Obj> entries) {
    return append(list, entries, false);
  }

  /**
   * @param compact true to write each entry on one line, if it fits
   */
  public String append(JsonTree.Arr list, List<Json.Obj> entries, boolean compact) {
    List<Item> items = items(list);
    String inner =
        items.isEmpty() || !startsLine(items.getLast().start())
            ? indentAt(list.start()) + unit
            : indentAt(items.getLast().start());
    String shown =
        entries.stream()
            .map(entry -> layOut(entry, compact ? 0 : 1, inner))
            .collect(Collectors.joining("," + newline + inner));
    if (items.isEmpty()) {
      return into(list, shown, inner);
    }
    return after(list, items, items.size() - 1, shown, inner, true);
  }

  /**
   * Inserts a member into an object.
   *
   * @param rank returns the sort position of a name; members with the same rank keep their order
   */
  public String insert(JsonTree.Obj object, ToIntFunction<String> rank, String name, Json value) {
    List<Item> items = items(object);
    int anchor = items.size() - 1;
    while (anchor > 0
        && rank.applyAsInt(object.members().get(anchor).name()) > rank.applyAsInt(name)) {
      anchor--;
    }
    String key = JsonText.write(Json.of(name)) + ": ";
    if (items.isEmpty()) {
      String inner = indentAt(object.start()) + unit;
      boolean commented =
          !TextGap.read(text, object.start() + 1, object.end() - 1).comments().isEmpty();
      return commented
          ? into(object, key + layOut(value, 0, inner), inner)
          : splice(object.start(), object.end(), "{ " + key + layOut(value, 0, inner) + " }");
    }
    String inner = indentAt(items.get(anchor).start());
    return after(object, items, anchor, key + layOut(value, 0, inner), inner, false);
  }

  /** Inserts an element on a line of its own. */
  public String insertAfter(JsonTree.Arr list, int index, Json value) {
    String inner = indentAt(list.elements().get(index).start());
    return after(list, items(list), index, layOut(value, 0, inner), inner, true);
  }

  public String replace(JsonTree.Member member, Json value) {
    return splice(
        member.value().start(), member.value().end(), layOut(value, 0, indentAt(member.start())));
  }

  /** Inserts text into a list or object which is empty or contains only comments. */
  private String into(JsonTree parent, String shown, String inner) {
    String gap = text.substring(parent.start() + 1, parent.end() - 1).stripTrailing();
    String outer = indentAt(parent.start());
    return splice(
        parent.start() + 1, parent.end() - 1, gap + newline + inner + shown + newline + outer);
  }

  /**
   * Inserts text after an item, and adds the separating comma before or after the text, as needed.
   */
  private String after(
      JsonTree parent, List<Item> items, int anchor, String shown, String inner, boolean ownLine) {
    boolean last = anchor == items.size() - 1;
    int end = items.get(anchor).end();
    TextGap gap = TextGap.read(text, end, last ? parent.end() - 1 : items.get(anchor + 1).start());
    int at = gap.comma() < 0 ? end : gap.comma() + 1;
    List<TextGap.Comment> trailing = gap.trailing();
    if (!trailing.isEmpty()) {
      at = Math.max(at, trailing.getLast().end());
    }
    String before = text.substring(0, end) + (gap.comma() < 0 ? "," : "") + text.substring(end, at);
    boolean lineEnds = ownLine || lineEnds(at);
    String comma = gap.comma() < 0 ? "" : ",";
    String lead = lineEnds ? newline + inner : " ";
    // If the list is on a single line, each new entry gets its own line, and so does the closing
    // bracket.
    boolean close = ownLine && last && !lineEnds(at);
    String tail = close ? newline + indentAt(parent.start()) : "";
    String rest = close ? text.substring(at).stripLeading() : text.substring(at);
    return before + lead + shown + comma + tail + rest;
  }

  /** Returns true if the object contains only this member and no comment. */
  public boolean isOnlyMember(JsonTree.Obj object, JsonTree.Member member) {
    return object.members().equals(List.of(member))
        && TextGap.read(text, object.start() + 1, member.start()).comments().isEmpty()
        && TextGap.read(text, member.end(), object.end() - 1).comments().isEmpty();
  }

  /** Removes an item. */
  public String remove(JsonTree parent, int index) {
    List<Item> items = items(parent);
    Item item = items.get(index);
    boolean last = index == items.size() - 1;
    TextGap after =
        TextGap.read(text, item.end(), last ? parent.end() - 1 : items.get(index + 1).start());
    int previousEnd = index == 0 ? parent.start() + 1 : items.get(index - 1).end();
    TextGap before = TextGap.read(text, previousEnd, item.start());
    int start = item.start();
    int end = Math.max(item.end(), after.comma() + 1);
    if (startsLine(start) && endsLine(end, after)) {
      end = lineEnd(Math.max(end, trailingEnd(after)));
      start = text.lastIndexOf('\n', start) + 1;
    } else if (!last && after.comments().isEmpty()) {
      end = items.get(index + 1).start();
    } else if (before.comments().isEmpty()) {
      start = index == 0 ? start : Math.max(previousEnd, before.comma() + 1);
    }
    String cut = text.substring(0, start) + text.substring(end);
    boolean dangling = last && after.comma() < 0 && before.comma() >= 0;
    return dangling ? cut.substring(0, before.comma()) + cut.substring(before.comma() + 1) : cut;
  }

  private static int trailingEnd(TextGap gap) {
    List<TextGap.Comment> trailing = gap.trailing();
    return trailing.isEmpty() ? 0 : trailing.getLast().end();
  }

  private boolean endsLine(int end, TextGap after) {
    return lineEnds(Math.max(end, trailingEnd(after)));
  }

  /** Returns true if the rest of the line contains only white space. */
  private boolean lineEnds(int at) {
    return text.substring(at, contentEnd(at)).isBlank() && contentEnd(at) < text.length();
  }

  private int contentEnd(int at) {
    int found = text.indexOf('\n', at);
    return found < 0 ? text.length() : found;
  }

  private int lineEnd(int at) {
    return Math.min(contentEnd(at) + 1, text.length());
  }

  private boolean startsLine(int at) {
    return text.substring(text.lastIndexOf('\n', at - 1) + 1, at).isBlank();
  }

  /** Returns the line's indentation. */
  private String indentAt(int at) {
    int start = text.lastIndexOf('\n', at - 1) + 1;
    int end = start;
    while (end < at && (text.charAt(end) == ' ' || text.charAt(end) == '\t')) {
      end++;
    }
    return text.substring(start, end);
  }

  private String layOut(Json value, int forced, String indent) {
    String canonical = ManifestFormatter.layOut(value, forced, indent.length());
    var shown = new StringBuilder();
    for (String line : canonical.split("\n", -1)) {
      String content = line.stripLeading();
      int levels = (line.length() - content.length()) / 2;
      shown
          .append(shown.isEmpty() ? "" : newline + indent)
          .append(unit.repeat(levels))
          .append(content);
    }
    return shown.toString();
  }

  private String splice(int from, int to, String with) {
    return text.substring(0, from) + with + text.substring(to);
  }

  private static List<Item> items(JsonTree parent) {
    @Nullable List<Item> items = ManifestFormatter.items(parent);
    return items == null ? List.of() : items;
  }
}
