package pivm.engine.kinds.guest.restore;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.RenamedNeeds;
import pivm.proxmox.json.Json;

/**
 * Keeps the {@code needs} and {@code template} of other entries valid when an undo renames a guest.
 */
public final class FormerNeeds {
  private static final List<String> NAME = List.of("hostname");

  private FormerNeeds() {}

  /** Returns the edits that have to go with those of the undo. */
  static List<EntryEdit> following(List<EntryEdit> edits, DesiredState declared) {
    Map<Integer, String> renamed = new HashMap<>();
    for (EntryEdit edit : edits) {
      Json value = edit.value();
      if (edit.path().equals(NAME) && value != null) {
        renamed.put(edit.vmid(), String.valueOf(value.asText()));
      }
    }
    return RenamedNeeds.following(renamed, declared).stream()
        .filter(one -> !edits.contains(new EntryEdit(one.vmid(), List.of(), null)))
        .toList();
  }

  /**
   * True if an edit makes an entry need a name that its guest hasn't got back.
   *
   * @param left the guests that the undo hasn't changed
   */
  public static boolean isEarly(EntryEdit edit, List<EntryEdit> all, Set<Integer> left) {
    Json value = edit.value();
    List<Json> names =
        edit.path().equals(RenamedNeeds.PATH) && value instanceof Json.Arr list
            ? list.elements()
            : edit.path().equals(RenamedNeeds.TEMPLATE) && value != null
                ? List.of(value)
                : List.of();
    return all.stream()
        .filter(one -> one.path().equals(NAME) && left.contains(one.vmid()))
        .anyMatch(one -> one.value() != null && names.contains(one.value()));
  }
}
