package pivm.engine.kinds.datacenter.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.reference.Link;
import pivm.proxmox.ProxmoxException;

/**
 * The permissions that Proxmox deletes with a pool, storage, group, user or token. The journal
 * keeps them, so that they are undone like removals of their own.
 */
public final class DeletedPermissions {
  /** Follows the step's id in the name of their record. */
  public static final String RECORD = "/permissions";

  private static final ClusterCollection ROW = PermissionRows.PERMISSIONS;
  private static final FieldChange RECORDED = field(RECORD, "");

  private DeletedPermissions() {}

  /**
   * Reads the record for an object that is about to be removed, with paths such as {@code ID
   * roles}.
   *
   * @return null if such objects have no permissions, or if not all of them can be read
   */
  public static @Nullable List<FieldChange> before(
      ClusterCollection row, String id, ObjectReader reader) {
    if (links(row).findAny().isEmpty()) {
      return null;
    }
    try {
      if (!ROW.toSee().holds(reader.inventory().rights())) {
        return null;
      }
      List<FieldChange> fields = new ArrayList<>();
      reader
          .values(ROW)
          .forEach((permission, values) -> {
            // A user's tokens don't come back with it.
            if (goesWith(permission, row, id) && !permission.startsWith(id + "!")) {
              values.forEach((name, value) -> fields.add(field(permission + " " + name, value)));
            }
          });
      return fields;
    } catch (ProxmoxException unread) {
      return null;
    }
  }

  /** Returns an object's changes, followed by the removals in its record, if it has one. */
  public static List<ObjectRunChanges> with(
      ObjectRunChanges object, @Nullable List<FieldChange> record) {
    if (record == null) {
      return List.of(object);
    }
    var byId = new TreeMap<String, List<FieldChange>>();
    for (FieldChange one : record) {
      int end = one.path().lastIndexOf(' ');
      byId.computeIfAbsent(
              one.path().substring(0, end),
              id -> new ArrayList<>(List.of(ObjectRunChanges.existence(id, true))))
          .add(field(one.path().substring(end + 1), one.from()));
    }
    List<ObjectRunChanges> all = new ArrayList<>();
    all.add(
        new ObjectRunChanges(
            object.row(),
            object.id(),
            Stream.concat(object.fields().stream(), Stream.of(RECORDED)).toList(),
            object.failed()));
    byId.forEach((id, fields) -> all.add(new ObjectRunChanges(ROW, id, fields, object.failed())));
    return List.copyOf(all);
  }

  /** True if an object was removed, and its permissions weren't recorded. */
  public static boolean areLost(ObjectRunChanges object) {
    return object.removed() && !object.fields().contains(RECORDED);
  }

  /** True if Proxmox deletes a permission with an object. */
  public static boolean goesWith(String permission, ClusterCollection row, String id) {
    return links(row).anyMatch(link -> link.names().in(permission, Map.of()).contains(id));
  }

  private static Stream<Link> links(ClusterCollection row) {
    return ROW.links().stream()
        .filter(link ->
            link.kind().equals(row.word()) && link.onRemoval() == Link.OnRemoval.TAKES_ALONG);
  }

  private static FieldChange field(String path, @Nullable String value) {
    return new FieldChange(path, value, null);
  }
}
