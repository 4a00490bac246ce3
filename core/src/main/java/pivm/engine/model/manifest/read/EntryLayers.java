package pivm.engine.model.manifest.read;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.row.VmidText;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;

/**
 * The layers that define a guest: the defaults, its profiles in order, its entry and, if the guest
 * is part of a range, its exception. Later layers override earlier ones.
 *
 * @param entry the text of the entry
 * @param all the layers, from the lowest to the highest
 */
public record EntryLayers(JsonTree.Obj entry, List<EntryLayer> all) {
  public EntryLayers {
    all = List.copyOf(all);
  }

  /** Returns a field from the highest layer that contains it; null if none does. */
  public JsonTree.@Nullable Member find(String name) {
    for (int i = all.size() - 1; i >= 0; i--) {
      JsonTree.Member member = all.get(i).fields().get(name);
      if (member != null) {
        return member;
      }
    }
    return null;
  }

  /** Returns the layer that a value comes from. */
  int height(JsonTree value) {
    for (int i = all.size() - 1; i >= 0; i--) {
      if (all.get(i).holds(value)) {
        return i;
      }
    }
    return -1;
  }

  /** True if the value is in the guest's own entry, not in a profile or the defaults. */
  boolean isOwn(JsonTree value) {
    int height = height(value);
    return height >= 0 && !all.get(height).shared();
  }

  /** Returns the fields that apply to the guest. */
  public SequencedMap<String, JsonTree.Member> fields(
      GuestType type, KnownKeys keys, VmidText texts) {
    SequencedMap<String, JsonTree.Member> merged = new LinkedHashMap<>();
    for (EntryLayer layer : all) {
      merged = layer.of(type, keys).over(merged);
    }
    var fields = new LinkedHashMap<String, JsonTree.Member>();
    for (JsonTree.Member member : merged.values()) {
      SchemaField field = SchemaFields.ENTRY.find(member.name());
      if (field != null && !onlyTakesBack(field, member)) {
        JsonTree value =
            field.shape() instanceof FieldShape.Group(SchemaFields group)
                ? withoutResets(group, member)
                : member.value();
        fields.put(member.name(), member.with(texts.fill(value)));
      }
    }
    return fields;
  }

  /**
   * True if null isn't a valid value for the field. In that case, null only cancels the value from
   * a lower layer.
   */
  private static boolean onlyTakesBack(@Nullable SchemaField field, JsonTree.Member member) {
    return field != null && !field.nullable() && member.value() instanceof JsonTree.Null;
  }

  private static JsonTree withoutResets(SchemaFields group, JsonTree.Member member) {
    if (!(member.value() instanceof JsonTree.Obj object)) {
      return member.value();
    }
    List<JsonTree.Member> remaining =
        object.members().stream()
            .filter(one -> !onlyTakesBack(group.find(one.name()), one))
            .toList();
    return remaining.size() == object.members().size()
        ? object
        : new JsonTree.Obj(object.start(), object.end(), remaining);
  }
}
