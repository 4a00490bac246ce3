package pivm.engine.orders.edit;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.plan.stored.Edit;

/** Finds the files of the manifest folder that entries name. */
public final class FileUses {
  /**
   * A field that names a file.
   *
   * @param kind as in {@link Edit#kind}
   */
  public record Use(String kind, String id, String field) {}

  private FileUses() {}

  /** Returns the uses by the file's path in the folder. */
  public static SortedMap<String, Set<Use>> of(DeclaredResources declared) {
    return of(declared.guests(), row -> declared.of(ResourceKinds.of(row)));
  }

  static SortedMap<String, Set<Use>> of(
      DesiredState guests, Function<ClusterCollection, DesiredObjects> objects) {
    var uses = new TreeMap<String, Set<Use>>();
    for (DesiredGuest guest : guests.guests()) {
      String id = Integer.toString(guest.vmid());
      GuestSetup setup = guest.setup();
      add(uses, setup == null ? null : setup.script(), new Use(Edit.GUEST, id, "setup.script"));
      guest
          .files()
          .all()
          .forEach(file -> add(uses, file.path(), new Use(Edit.GUEST, id, file.role().shown())));
    }
    for (ClusterCollection row : ClusterCollections.ALL) {
      if (row.hasContent()) {
        objects
            .apply(row)
            .objects()
            .forEach((id, entry) ->
                add(
                    uses,
                    entry.value(DeclaredContent.SOURCE),
                    new Use(row.kind().entry(), id, DeclaredContent.SOURCE)));
      }
    }
    return uses;
  }

  private static void add(Map<String, Set<Use>> uses, @Nullable String path, Use use) {
    if (path != null) {
      uses.computeIfAbsent(Path.of(path).normalize().toString(), _ -> new LinkedHashSet<>())
          .add(use);
    }
  }
}
