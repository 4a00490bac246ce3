package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.system.SystemImport;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.rule.RightsRail;
import pivm.proxmox.json.Json;

/** What importing a list of the nodes' system adds to the import of any collection. */
record SystemAdoption(ClusterSession manager, ClusterCollection row, Adoption.Scope scope) {

  /**
   * Plans with such entries need a shell, so only an import that names them writes them. Returns
   * null if this one does.
   */
  @Nullable Adoption skipped() {
    return scope.named() && manager.connection().hasRoot()
        ? null
        : new Adoption(
            ResourceKinds.of(row),
            row.kind().noun(),
            List.of(),
            List.of(),
            () -> "",
            scope.named()
                ? List.of("the nodes' system: this needs a root shell; " + RightsRail.AS_ROOT)
                : List.of(),
            scope.id().isEmpty());
  }

  /**
   * Only a person's import copies files. Otherwise, an entry gets the version that the node has.
   */
  List<ManifestChange> changes(ObjectAdoption found) {
    boolean imports = scope.depth() != Adoption.Depth.EXISTENCE;
    if (imports && scope.id().isEmpty() && found.unread().isEmpty()) {
      SystemImport.differences(row, found.reader().objects(row), scope.inventory().nodes().keySet())
          .forEach(line -> manager.workspace().remark("note: " + line));
    }
    DesiredObjects declared = manager.declared().of(ResourceKinds.of(row));
    var sources = new TreeMap<String, String>();
    List<ManifestChange> changes = new ArrayList<>();
    for (ManifestChange.DeclareObjects some : found.changes()) {
      UnaryOperator<Json.Obj> copied =
          entry ->
              imports && row.equals(SystemRows.FILES)
                  ? SystemImport.withSource(entry, declared, found.reader(), sources)
                  : entry;
      changes.add(
          new ManifestChange.DeclareObjects(
              row.word(),
              some.entries().stream()
                  .map(entry ->
                      declared.entry(row, entry.text("id", "")) == null
                          ? copied.apply(entry)
                          : entry)
                  .toList(),
              some.update()));
      for (Json.Obj entry : some.entries()) {
        String id = entry.text("id", "");
        DesiredObject own = declared.entry(row, id);
        if (own == null && row.equals(SystemRows.SCRIPTS)) {
          manager
              .workspace()
              .remark(
                  "note: the node only knows that "
                      + row.subject(id)
                      + " ran; for a rebuild, declare its text");
        }
        String wanted =
            own == null || own.ignored().contains(DeclaredContent.VERSION)
                ? null
                : own.value(DeclaredContent.VERSION);
        if (wanted != null
            && (!wanted.equals(entry.text(DeclaredContent.VERSION))
                || (imports && found.reader().systems().bytes(wanted) == null))) {
          Json.Obj now = copied.apply(entry);
          String field =
              now.has(DeclaredContent.SOURCE) ? DeclaredContent.SOURCE : DeclaredContent.VERSION;
          changes.add(
              new ManifestChange.SetObject(
                  row.word(), id, List.of(field + "=" + now.text(field, ""))));
          if (!now.has(DeclaredContent.SOURCE)) {
            manager
                .workspace()
                .remark(
                    "note: the text of "
                        + row.subject(id)
                        + " stays on its node, so a rebuild can't bring it back");
          }
        }
      }
    }
    if (imports && scope.id().isEmpty() && row.equals(SystemRows.FILES)) {
      manager.workspace().remark("note: " + SystemImport.NOT_LOOKED_AT);
    }
    if (row.equals(SystemRows.DATASETS)
        && found.changes().stream()
            .flatMap(some -> some.entries().stream())
            .anyMatch(entry -> entry.has("guarded"))) {
      manager
          .workspace()
          .remark(
              "note: containers also start while a dataset with \"guarded\": false isn't mounted; delete that field to prevent it");
    }
    if (!sources.isEmpty()) {
      manager
          .workspace()
          .remark(
              "note: before you commit, read the "
                  + CountedNouns.of(sources.size(), "file")
                  + " that the import copies to host/: which files hold a secret is only a guess");
    }
    sources.forEach((path, text) -> changes.add(new ManifestChange.AddFile(path, text)));
    return changes;
  }
}
