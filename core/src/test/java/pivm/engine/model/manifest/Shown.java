package pivm.engine.model.manifest;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.proxmox.json.Json;

/** The content of a JSON text without its formatting. */
public final class Shown {
  private Shown() {}

  /** Formats the values without positions; members stay in order and may be repeated. */
  static String of(String text) {
    return of(JsonTreeReader.read(text));
  }

  public static String of(JsonTree tree) {
    return switch (tree) {
      case JsonTree.Obj object -> {
        List<String> members = new ArrayList<>();
        object.members().forEach(member -> members.add(member.name() + "=" + of(member.value())));
        yield "{" + String.join(",", members) + "}";
      }
      case JsonTree.Arr list ->
          "[" + String.join(",", list.elements().stream().map(Shown::of).toList()) + "]";
      case JsonTree.Text value -> "\"" + value.value() + "\"";
      case JsonTree.Num value -> value.literal();
      case JsonTree.Flag value -> Boolean.toString(value.value());
      case JsonTree.Null _ -> "null";
    };
  }

  /** Converts the values to JSON. If a member is repeated, the last one counts. */
  public static Json json(JsonTree tree) {
    return switch (tree) {
      case JsonTree.Obj object -> {
        var members = Json.object();
        object.members().forEach(member -> members.put(member.name(), json(member.value())));
        yield members.build();
      }
      case JsonTree.Arr list -> Json.array(list.elements().stream().map(Shown::json).toList());
      case JsonTree.Text value -> Json.of(value.value());
      case JsonTree.Num value -> new Json.Num(value.literal());
      case JsonTree.Flag value -> Json.of(value.value());
      case JsonTree.Null _ -> Json.Null.NULL;
    };
  }

  /** The comments in order, found independently of the tested code. */
  public static List<String> comments(String text) {
    List<String> comments = new ArrayList<>();
    int at = 0;
    while (at < text.length()) {
      if (text.charAt(at) == '"') {
        at++;
        while (text.charAt(at) != '"') {
          at += text.charAt(at) == '\\' ? 2 : 1;
        }
        at++;
      } else if (text.startsWith("//", at)) {
        int end = text.indexOf('\n', at) < 0 ? text.length() : text.indexOf('\n', at);
        comments.add(text.substring(at, end).strip());
        at = end;
      } else if (text.startsWith("/*", at)) {
        int end = text.indexOf("*/", at + 2) + 2;
        comments.add(text.substring(at, end).replaceAll("\\s+", " "));
        at = end;
      } else {
        at++;
      }
    }
    return comments;
  }
}
