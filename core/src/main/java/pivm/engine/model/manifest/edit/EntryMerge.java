package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.JsonTree;
import pivm.engine.text.TextEdit;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/** Copies what one node's entry declares into another's, as far as the two don't conflict. */
final class EntryMerge {

  /** These name the node. */
  private static final Set<String> OWN = Set.of("id", "path");

  private EntryMerge() {}

  /**
   * Copies one field or interface.
   *
   * @param dropped is told the conflicts once nothing is left to copy
   * @return null if nothing is left
   */
  static @Nullable String step(
      String text, JsonTree source, JsonTree target, Consumer<String> dropped) {
    List<String> conflicts = new ArrayList<>();
    String merged = step(text, source, target, "the entry", conflicts);
    if (merged == null && source.scalar() == null) {
      conflicts.forEach(dropped);
    }
    return merged;
  }

  private static @Nullable String step(
      String text, JsonTree source, JsonTree target, String name, List<String> conflicts) {
    if (source instanceof JsonTree.Obj from
        && target instanceof JsonTree.Obj to
        && from.find("state") == null
        && to.find("state") == null) {
      for (JsonTree.Member member : from.members()) {
        if (member.comment() || OWN.contains(member.name())) {
          continue;
        }
        JsonTree.Member present = to.find(member.name());
        String merged =
            present == null
                ? new TextEdit(text).insert(to, _ -> 0, member.name(), json(member.value()))
                : step(text, member.value(), present.value(), member.name(), conflicts);
        if (merged != null) {
          return merged;
        }
      }
    } else if (name.equals("interfaces") && target instanceof JsonTree.Arr list) {
      List<Json.Obj> present = json(list).objects();
      for (Json.Obj card : json(source).objects()) {
        if (present.stream().allMatch(other -> Collections.disjoint(claims(card), claims(other)))) {
          return new TextEdit(text).append(list, List.of(card));
        }
        if (!present.contains(card)) {
          conflicts.add(card.text("iface", name));
        }
      }
    } else if (!json(source).equals(json(target))) {
      conflicts.add(name);
    }
    return null;
  }

  /** Returns what no two interfaces of a node can share: a name, a port or a gateway. */
  private static Set<String> claims(Json.Obj card) {
    var claims = new HashSet<>(List.of("name " + card.text("iface")));
    card.members()
        .forEach((field, value) -> {
          if (field.startsWith("gateway") && !value.isNull()) {
            claims.add(field);
          } else if (field.matches(".*(ports|slaves|bonds)")) {
            (value instanceof Json.Arr list ? list.elements() : List.of(value))
                .forEach(one -> claims.addAll(WordList.split(Objects.toString(one.asText(), ""))));
          }
        });
    claims.remove("none");
    return claims;
  }

  private static Json json(JsonTree tree) {
    return switch (tree) {
      case JsonTree.Text text -> Json.of(text.value());
      case JsonTree.Num number -> new Json.Num(number.literal());
      case JsonTree.Flag flag -> Json.of(flag.value());
      case JsonTree.Null _ -> Json.Null.NULL;
      case JsonTree.Arr list -> Json.array(list.elements(), EntryMerge::json);
      case JsonTree.Obj object -> {
        Json.Builder members = Json.object();
        object.members().forEach(one -> members.put(one.name(), json(one.value())));
        yield members.build();
      }
    };
  }
}
