package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.proxmox.json.Json;

/** How guests join the objects of a collection by naming them in their own entries. */
public interface GuestMembership {
  /** Returns the object's field that lists its guests. */
  String field();

  /** Returns the field of a guest's entry that names the objects. */
  List<String> path();

  /** Returns the ids that an entry names. */
  List<String> named(DesiredGuest guest);

  /** Returns the edit after which an entry names these ids; null if it can't name them. */
  @Nullable EntryEdit naming(DesiredGuest guest, List<String> ids);

  /** Returns the ids that an edit adds to an entry or removes from it. */
  default List<String> changedBy(DesiredGuest guest, EntryEdit edit) {
    Json value = Objects.requireNonNullElse(edit.value(), Json.Null.NULL);
    List<Json> items = value instanceof Json.Arr(var elements) ? elements : List.of(value);
    List<String> after = items.stream().map(Json::asText).filter(Objects::nonNull).toList();
    List<String> before = named(guest);
    return Stream.concat(before.stream(), after.stream())
        .filter(id -> before.contains(id) != after.contains(id))
        .toList();
  }
}
