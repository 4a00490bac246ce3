package pivm.engine.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A manifest's text as a tree of named parts, which can be copied between versions of the text. The
 * parts of an object are its members. Those of a list are its entries, named by their ids. Each has
 * the comments above it and at the end of its line.
 */
public final class JsonParts {
  private static final List<String> IDS = List.of("vmid", "id", "iface", "os");

  private final String source;
  private final @Nullable JsonTree value;
  private final String lead;
  private final int start;
  private final int end;

  /** The rest of the line, with the comma at {@link #comma}; -1 if there is none. */
  private final String trail;

  private final int comma;

  /** The name of the part before this one; empty for the first. */
  private final String previous;

  private @Nullable SequencedMap<String, JsonParts> parts;

  /** A text that isn't JSON has no parts. */
  public JsonParts(String text) {
    this.source = text;
    this.value = parse(text);
    this.lead = "";
    this.start = 0;
    this.end = text.length();
    this.trail = "";
    this.comma = -1;
    this.previous = "";
  }

  /** A part whose text lies between {@code from} and {@code next}. */
  private JsonParts(String source, JsonTree.Member member, int from, int next, String previous) {
    this.source = source;
    this.value = member.value();
    this.start = member.start();
    this.end = member.end();
    this.previous = previous;
    TextGap gap = TextGap.read(source, end, next);
    int last = gap.trailing().isEmpty() ? end : gap.trailing().getLast().end();
    this.lead = source.substring(from, start);
    this.trail = source.substring(end, Math.max(last, gap.comma() + 1));
    this.comma = gap.comma() < 0 ? -1 : gap.comma() - end;
  }

  private static @Nullable JsonTree parse(String text) {
    try {
      return JsonTreeReader.read(text);
    } catch (JsonTreeReader.Malformed plain) {
      return null;
    }
  }

  /** Returns null if the text isn't JSON. */
  public @Nullable JsonTree value() {
    return value;
  }

  /** Returns the names of the parts, in their order. */
  public Set<String> names() {
    return parts().keySet();
  }

  /** Returns null if there is no such part. */
  public @Nullable JsonParts at(List<String> path) {
    if (path.isEmpty()) {
      return this;
    }
    JsonParts part = parts().get(path.getFirst());
    return part == null ? null : part.at(path.subList(1, path.size()));
  }

  /** True for an object, and for a list whose elements all have ids. */
  public boolean isDivisible() {
    return (value instanceof JsonTree.Obj object && object.members().size() == parts().size())
        || (value instanceof JsonTree.Arr list && list.elements().size() == parts().size());
  }

  /** True if both have the same text. The comments above only count after the same neighbour. */
  public boolean isSameAs(JsonParts other) {
    return body().equals(other.body())
        && trail(false).equals(other.trail(false))
        && (!previous.equals(other.previous) || lead.strip().equals(other.lead.strip()));
  }

  /**
   * Returns this text with some parts as another version has them: replaced, added or removed.
   *
   * @param other null for a version without any parts
   * @param paths none of them is empty
   */
  public String with(@Nullable JsonParts other, Collection<List<String>> paths) {
    if (paths.isEmpty() || value == null || !isDivisible()) {
      return body();
    }
    Map<String, List<List<String>>> taken =
        paths.stream()
            .collect(
                Collectors.groupingBy(
                    List::getFirst,
                    Collectors.mapping(one -> one.subList(1, one.size()), Collectors.toList())));
    Map<String, JsonParts> theirs = other == null ? Map.of() : other.parts();
    List<String> order = new ArrayList<>(names());
    int place = 0;
    for (String name : theirs.keySet()) {
      if (parts().containsKey(name)) {
        place = order.indexOf(name) + 1;
      } else if (isWhole(taken.get(name))) {
        order.add(place++, name);
      }
    }
    List<String> kept =
        order.stream().filter(one -> theirs.containsKey(one) || !isWhole(taken.get(one))).toList();
    JsonParts last = parts().isEmpty() ? null : parts().lastEntry().getValue();
    var text = new StringBuilder(source.substring(start, value.start() + 1));
    var added = new StringBuilder();
    for (String name : order) {
      JsonParts mine = parts().get(name);
      JsonParts their = theirs.get(name);
      boolean whole = isWhole(taken.get(name));
      JsonParts part = whole ? their : mine;
      if (part == null) {
        text.append(
            Objects.requireNonNull(mine)
                .commentsIn(other == null ? "" : other.source, added.toString()));
        continue;
      }
      added.append(mine == null ? part.lead : "");
      text.append(mine == null || mine.previous.equals(part.previous) ? part.lead : mine.lead)
          .append(whole ? part.body() : part.with(their, taken.getOrDefault(name, List.of())))
          .append(part.trail(!name.equals(kept.getLast()) || (last != null && last.comma >= 0)));
    }
    return text.append(source, last == null ? value.start() + 1 : last.lineEnd(), end).toString();
  }

  private static boolean isWhole(@Nullable List<List<String>> paths) {
    return paths != null && paths.contains(List.of());
  }

  /**
   * Comments that were there before a part was added below them stay when it goes, unless they came
   * back with another part.
   */
  private String commentsIn(String other, String added) {
    return lead.substring(
        0,
        TextGap.read(lead, 0, lead.length()).comments().stream()
            .filter(comment -> other.contains(comment.text()) && !added.contains(comment.text()))
            .mapToInt(TextGap.Comment::end)
            .max()
            .orElse(0));
  }

  private String body() {
    return source.substring(start, end);
  }

  private int lineEnd() {
    return end + trail.length();
  }

  private String trail(boolean withComma) {
    if (withComma) {
      return comma < 0 ? "," + trail : trail;
    }
    return comma < 0 ? trail : trail.substring(0, comma) + trail.substring(comma + 1);
  }

  private SequencedMap<String, JsonParts> parts() {
    if (parts != null) {
      return parts;
    }
    var found = new LinkedHashMap<String, JsonParts>();
    List<JsonTree.Member> members = members();
    for (int i = 0; value != null && i < members.size(); i++) {
      String name = members.get(i).name();
      int from = i == 0 ? value.start() + 1 : found.lastEntry().getValue().lineEnd();
      int next = i + 1 < members.size() ? members.get(i + 1).start() : value.end() - 1;
      String before = i == 0 ? "" : found.lastEntry().getKey();
      found.put(
          found.containsKey(name) ? name + " " + i : name,
          new JsonParts(source, members.get(i), from, next, before));
    }
    parts = found;
    return found;
  }

  private List<JsonTree.Member> members() {
    if (!(value instanceof JsonTree.Arr list)) {
      return value instanceof JsonTree.Obj object ? object.members() : List.of();
    }
    List<JsonTree.Member> entries = new ArrayList<>();
    for (JsonTree element : list.elements()) {
      String id = element instanceof JsonTree.Obj entry ? id(entry) : null;
      if (id == null) {
        return List.of();
      }
      entries.add(new JsonTree.Member(element.start(), element.start(), id, element));
    }
    return List.copyOf(entries);
  }

  private static @Nullable String id(JsonTree.Obj entry) {
    return entry.members().stream()
        .filter(member -> IDS.contains(member.name()))
        // A backup job has an id, and a list of guests that is called vmid.
        .filter(member -> member.name().equals("id") || entry.find("id") == null)
        .findFirst()
        .map(member -> member.value().scalar())
        .orElse(null);
  }
}
