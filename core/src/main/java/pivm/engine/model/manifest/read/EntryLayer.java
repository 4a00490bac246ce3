package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;

/**
 * A group of fields in a file: the defaults, a profile, an entry, or an exception in a range.
 *
 * @param start position in the text, inclusive
 * @param end position in the text, exclusive
 * @param shared true if several entries use it; in that case, fields for other guest types are
 *     ignored
 */
public record EntryLayer(
    int start, int end, boolean shared, SequencedMap<String, JsonTree.Member> fields) {
  private static final Set<String> GROUPS =
      Set.of("options", "cloud_init", "ha", "setup", "health");

  static final EntryLayer NONE = new EntryLayer(-1, -1, true, new LinkedHashMap<>());

  public EntryLayer {
    fields = Collections.unmodifiableSequencedMap(fields);
  }

  boolean holds(JsonTree value) {
    return start <= value.start() && value.end() <= end;
  }

  /**
   * Merges this layer's fields into those of a lower layer. Values are replaced, and groups are
   * merged key by key.
   */
  SequencedMap<String, JsonTree.Member> over(SequencedMap<String, JsonTree.Member> lower) {
    if (lower.isEmpty() || fields.isEmpty()) {
      return fields.isEmpty() ? lower : fields;
    }
    // Fields of the upper layer come first, because when two fields set the same key, the first one
    // wins.
    var all = new LinkedHashMap<String, JsonTree.Member>();
    fields.forEach((name, mine) -> {
      JsonTree.Member theirs = lower.get(name);
      all.put(name, theirs == null ? mine : merge(mine, theirs));
    });
    lower.forEach(all::putIfAbsent);
    return all;
  }

  private static JsonTree.Member merge(JsonTree.Member upper, JsonTree.Member lower) {
    if (!GROUPS.contains(upper.name())
        || !(upper.value() instanceof JsonTree.Obj mine)
        || !(lower.value() instanceof JsonTree.Obj theirs)) {
      return upper;
    }
    List<JsonTree.Member> members = new ArrayList<>(mine.members());
    theirs.members().stream()
        .filter(member -> mine.find(member.name()) == null)
        .forEach(members::add);
    return upper.with(new JsonTree.Obj(mine.start(), mine.end(), members));
  }

  /** Returns the fields that a guest of the given type can have. */
  EntryLayer of(GuestType type, KnownKeys keys) {
    if (!shared || fields.isEmpty()) {
      return this;
    }
    var fitting = new LinkedHashMap<String, JsonTree.Member>();
    fields.forEach((name, member) -> {
      SchemaField known = SchemaFields.ENTRY.find(name);
      if (known != null && known.types().contains(type)) {
        fitting.put(name, name.equals("options") ? options(member, type, keys) : member);
      }
    });
    return new EntryLayer(start, end, true, fitting);
  }

  private static JsonTree.Member options(JsonTree.Member member, GuestType type, KnownKeys keys) {
    if (!(member.value() instanceof JsonTree.Obj object)) {
      return member;
    }
    GuestType other = type == GuestType.LXC ? GuestType.QEMU : GuestType.LXC;
    List<JsonTree.Member> remaining = new ArrayList<>();
    for (JsonTree.Member option : object.members()) {
      boolean ofOther = keys.find(other, option.name()) != null;
      if (keys.find(type, option.name()) != null
          || (!ofOther && (keys.knows(type, option.name()) || !keys.knows(other, option.name())))) {
        remaining.add(option);
      }
    }
    return member.with(new JsonTree.Obj(object.start(), object.end(), remaining));
  }
}
