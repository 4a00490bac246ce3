package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;
import pivm.proxmox.json.Json;

/**
 * Edits a collection's entries in the text of its manifest, and leaves the rest of the text
 * unchanged.
 */
final class CollectionText {
  private static final String OTHERS = "others";

  private final ClusterCollection row;
  private String text;

  CollectionText(ClusterCollection row, String text) {
    this.row = row;
    this.text = text;
  }

  String text() {
    return text;
  }

  boolean has(String id) {
    return entry(id) != null;
  }

  void add(List<Json.Obj> entries) {
    if (entries.isEmpty()) {
      return;
    }
    if (top().find(row.list()) == null
        && (row.family().isShared() || top().find(Promises.LIST) != null)) {
      limitRemoval();
      insert(row.list(), row.isOnly() ? Json.object().build() : Json.array(List.of()));
    }
    JsonTree.Member member = top().find(row.list());
    if (member != null && row.isOnly()) {
      text = new TextEdit(text).replace(member, entries.getFirst().without("id"));
    } else if (member != null && member.value() instanceof JsonTree.Arr list) {
      text =
          new TextEdit(text)
              .append(
                  list, entries.stream().map(this::written).toList(), row.compositeId() != null);
    } else {
      throw new IllegalArgumentException(row.manifest() + " has no list " + row.list());
    }
  }

  /** A new list must not remove the objects that it doesn't have. */
  private void limitRemoval() {
    JsonTree.Obj top = top();
    JsonTree.Member others = top.find(OTHERS);
    if (others != null && "remove".equalsIgnoreCase(others.value().scalar())) {
      Json.Builder byList = Json.object();
      row.family().lists().stream()
          .filter(list -> top.find(list) != null)
          .forEach(list -> byList.put(list, "remove"));
      text = new TextEdit(text).replace(others, byList.build());
    }
  }

  /**
   * Makes the manifest report undeclared objects, unless it has such a setting, or other lists that
   * may be incomplete.
   */
  void reportOthers() {
    JsonTree.Obj top = top();
    if (top.find(OTHERS) == null
        && !row.ignoresOthers()
        && row.family().rows().stream()
            .allMatch(
                one -> one.equals(row) || one.ignoresOthers() || top.find(one.list()) == null)) {
      insert(OTHERS, Json.of("report"));
    }
  }

  private void insert(String name, Json value) {
    List<String> order =
        Stream.concat(Stream.of("$schema", OTHERS, "defaults"), row.family().lists().stream())
            .toList();
    text = new TextEdit(text).insert(top(), order::indexOf, name, value);
  }

  void set(String id, String field, Json value) {
    JsonTree.Obj entry = Objects.requireNonNull(entry(id));
    JsonTree.Member member = entry.find(field);
    text =
        member == null
            ? new TextEdit(text).insert(entry, _ -> 0, field, value)
            : new TextEdit(text).replace(member, value);
  }

  void remove(String id) {
    JsonTree.Obj entry = entry(id);
    JsonTree.Member member = top().find(row.list());
    if (entry != null && member != null && member.value() instanceof JsonTree.Arr list) {
      text =
          new TextEdit(text)
              .remove(
                  list,
                  list.elements().stream().map(JsonTree::start).toList().indexOf(entry.start()));
    }
  }

  /** Takes a field out of an entry, if it is there. */
  void unset(String id, String field) {
    JsonTree.Obj entry = entry(id);
    JsonTree.Member member = entry == null ? null : entry.find(field);
    if (entry != null && member != null) {
      text = new TextEdit(text).remove(entry, entry.members().indexOf(member));
    }
  }

  @Nullable FieldSource source(String id, String field) {
    String defaults = "defaults." + (row.family().isShared() ? row.list() + "." : "") + field;
    FieldSource own = FieldSource.in(text, entry(id), field, FieldSource.ENTRY);
    if (own == null && has(id)) {
      own = FieldSource.in(text, top(), defaults, "defaults");
    }
    return own != null
        ? own
        : FieldSource.in(text, entry(row.forEveryNode(id)), field, FieldSource.EVERY_NODE);
  }

  private JsonTree.@Nullable Obj entry(String id) {
    JsonTree.Member member = top().find(row.list());
    if (member != null && member.value() instanceof JsonTree.Arr list) {
      for (JsonTree element : list.elements()) {
        if (element instanceof JsonTree.Obj entry && row.rules().normalId(id).equals(id(entry))) {
          return entry;
        }
      }
    }
    return row.isOnly() && member != null && member.value() instanceof JsonTree.Obj only
        ? only
        : null;
  }

  private JsonTree.Obj top() {
    if (JsonTreeReader.parse(text) instanceof JsonTree.Obj top) {
      return top;
    }
    throw new IllegalArgumentException(row.manifest() + " has no list " + row.list());
  }

  private @Nullable String id(JsonTree.Obj entry) {
    JsonTree.Member id = entry.find("id");
    String written = id == null ? joinedId(row, entry) : id.value().scalar();
    return written == null ? null : row.rules().normalId(written);
  }

  /**
   * Returns the id that an entry's members form; null if it is written as {@code id}.
   *
   * @throws IllegalArgumentException if they form none
   */
  static @Nullable String joinedId(ClusterCollection row, JsonTree.Obj entry) {
    CompositeId composite = row.compositeId();
    if (composite == null) {
      return null;
    }
    var members = new TreeMap<String, String>();
    entry.members().stream()
        .filter(one -> composite.members().containsKey(one.name()))
        .forEach(one ->
            members.put(one.name(), Objects.requireNonNullElse(one.value().scalar(), "").strip()));
    if (entry.find("id") == null) {
      return composite.join(members);
    }
    if (!members.isEmpty()) {
      throw new IllegalArgumentException(
          "an entry has both id and " + members.firstKey() + "; remove id");
    }
    return null;
  }

  private Json.Obj written(Json.Obj entry) {
    CompositeId composite = row.compositeId();
    if (composite == null) {
      return entry;
    }
    Json.Builder all = composite.split(row.rules().normalId(entry.text("id", ""))).toBuilder();
    entry.without("id").members().forEach(all::put);
    return all.build();
  }
}
