package pivm.engine.kinds.guest.compare;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.GuestRunChanges;

/** Tells whether an entry has followed a change that was made in Proxmox. */
public final class AdoptedFields {
  private AdoptedFields() {}

  /**
   * Returns the changes whose new values an entry declares. Its other values are somebody's edits.
   */
  public static GuestRunChanges of(GuestRunChanges done, DesiredGuest entry) {
    GuestRunChanges adopted = done;
    for (FieldChange field : done.fields().values()) {
      adopted = isAdopted(field, done, entry) ? adopted : adopted.without(field.path());
    }
    return adopted;
  }

  private static boolean isAdopted(FieldChange field, GuestRunChanges done, DesiredGuest entry) {
    String key = field.path().equals("name") ? GuestValues.NAME : field.path();
    var declared = new HashMap<>(GuestValues.declared(entry));
    declared.compute("node", (_, _) -> entry.node());
    FieldChange ha = key.startsWith("ha.") ? done.fields().get("ha.state") : null;
    if (ha != null && (ha.from() == null || ha.to() == null)) {
      return (ha.to() == null ? "" : FieldSelection.SET).equals(declared.get("ha"));
    }
    if (!declared.containsKey(key)) {
      // An entry that lists all keys follows a removal by leaving the key out.
      return field.to() == null && entry.others() != DesiredGuest.Others.IGNORE;
    }
    Map<String, String> old = GuestValues.of(entry.type(), key, field.from());
    Map<String, String> made = GuestValues.of(entry.type(), key, field.to());
    return Stream.concat(old.keySet().stream(), made.keySet().stream())
        .filter(path -> field.to() != null || path.equals(key) || !"".equals(made.get(key)))
        .anyMatch(path ->
            !Objects.equals(old.get(path), made.get(path))
                && Objects.equals(declared.get(path), made.get(path)));
  }
}
