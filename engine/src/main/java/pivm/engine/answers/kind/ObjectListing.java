package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.RandomId;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;

/**
 * The objects of one kind in Proxmox, and what the manifests say about them.
 *
 * @param existing the fields of each object by its id, without secrets
 * @param declared the ids that have an entry, with false for an entry that removes its object
 * @param unread the places that may have more objects
 */
public record ObjectListing(
    SortedMap<String, SortedMap<String, String>> existing,
    SortedMap<String, Boolean> declared,
    List<UnreadPart> unread) {
  public static ObjectListing empty() {
    return new ObjectListing(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
  }

  public static Query.Brief<ObjectListing> of(ResourceKind<?> kind) {
    return (cluster, viewer) -> {
      viewer.requireEverything();
      return read(cluster, kind);
    };
  }

  public static ObjectListing read(ClusterSession manager, ResourceKind<?> kind) {
    return KindContract.of(kind).list(manager, manager.connection().observer().outline());
  }

  /** Returns the ids of the objects that exist or are to be created. */
  public SortedSet<String> ids() {
    var ids = new TreeSet<>(existing.keySet());
    declared.keySet().stream().filter(id -> !isAbsent(id)).forEach(ids::add);
    return ids;
  }

  /** True if the object's entry removes it. */
  public boolean isAbsent(String id) {
    return !declared.getOrDefault(id, true);
  }

  /** Says how an object stands to the manifest, without comparing its fields. */
  public String state(String id) {
    if (!declared.containsKey(id)) {
      return "not declared";
    }
    return isAbsent(id)
        ? "to be removed"
        : existing.containsKey(id) || !unread.isEmpty() ? "declared" : "to be created";
  }

  public Query<String> listed(ResourceKind<?> kind, String typed) {
    return (cluster, _) -> listed(cluster, kind, typed);
  }

  /** Returns the id under which a typed one is listed; the typed one if it isn't. */
  public String listed(ClusterSession manager, ResourceKind<?> kind, String typed) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row == null || row.compositeId() == null) {
      List<String> meant =
          ids().stream().filter(id -> RandomId.shortened(id).equals(typed)).toList();
      return meant.size() == 1 ? meant.getFirst() : typed;
    }
    var known = ids();
    known.addAll(declared.keySet());
    Inventory seen = manager.connection().observer().outline();
    return CollectionListing.aliases(manager, seen, row).among(known, row.rules().normalId(typed));
  }

  /**
   * @throws PivmException unless the object exists or is to be created
   */
  public void require(ResourceKind<?> kind, String id) {
    SortedSet<String> ids = ids();
    if (ids.contains(id)) {
      return;
    }
    String hint =
        ids.stream()
            .filter(known -> List.of(known.split("/")).contains(id) || known.endsWith("/" + id))
            .findFirst()
            .map(known -> "; did you mean " + known + "?")
            .orElse(NearestName.hint(id, ids));
    List<String> lines = new ArrayList<>();
    lines.add(PrintableText.ended("No " + kind.noun() + " " + id + " was found" + hint));
    lines.addAll(SameReasons.unread(unread));
    lines.add(
        "All: pivm "
            + (kind.equals(ResourceKinds.IMAGES) ? kind.word() : kind.command())
            + " list");
    throw new PivmException(ExitCode.FAILED, lines, null);
  }
}
