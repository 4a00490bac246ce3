package pivm.engine.plan.edit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionEditor;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.UpdateEditor;
import pivm.engine.model.reference.Link;
import pivm.engine.model.settings.SettingKeys;

/** Edits the manifests of resources other than guests on behalf of {@link ManifestTexts}. */
record KindTexts(Workspace workspace, EditedTexts texts) {
  private static final List<String> REMOVAL = List.of("state=absent");
  private static final String SETTINGS = "{}\n";

  void image(UnaryOperator<String> edit) {
    edit(ResourceKinds.IMAGES, EditedTexts.EMPTY_LIST, edit);
  }

  /** Sets an object's fields. A removal extends to the entries of what Proxmox deletes with it. */
  void object(ClusterCollection row, String id, List<String> fields) {
    edit(row, text -> CollectionEditor.set(row, text, id, fields));
    if (row.hasContent()) {
      dropOwnVersion(row, id);
    }
    if (fields.containsAll(REMOVAL)) {
      unlink(row.word(), Set.of(id));
    }
  }

  /**
   * Ends the links that Proxmox ends when it deletes some objects. Otherwise, a later object with
   * the same name would get their permissions and their places in jobs.
   */
  void unlink(String kind, Set<String> names) {
    unlink(kind, names, Link::endsByItself);
  }

  /** Variant for a guest that somebody else has deleted. It declares nothing as absent. */
  void forgetGuest(Set<String> names, boolean purged) {
    unlink(
        Address.GUESTS,
        names,
        link ->
            link.endsByItself()
                && (link.onRemoval() == Link.OnRemoval.UNLISTS ? purged : !link.required()));
  }

  private void unlink(String kind, Set<String> names, Predicate<Link> ends) {
    for (ClusterCollection row : ClusterCollections.ALL) {
      for (Link link : row.links()) {
        if (link.kind().equals(kind) && ends.test(link)) {
          for (DesiredObject entry :
              current(ResourceKinds.of(row)).orElse(DesiredObjects.NONE).objects().values()) {
            unlink(row, entry, link, names);
          }
        }
      }
    }
  }

  private void unlink(ClusterCollection row, DesiredObject entry, Link link, Set<String> names) {
    Predicate<Map<String, String>> linked =
        values -> link.names().in(entry.id(), values).stream().anyMatch(names::contains);
    // Only a guest is gone by now. The removal of anything else may yet be refused.
    if (!linked.test(Setting.values(entry.settings()))
        || (entry.absent() && !link.kind().equals(Address.GUESTS))) {
      return;
    }
    if (link.onRemoval() == Link.OnRemoval.UNLISTS) {
      SortedSet<String> words = CollectionField.words(entry.value(link.field()));
      words.removeIf(word -> linked.test(Map.of(link.field(), word)));
      edit(row, text -> CollectionEditor.list(row, text, entry, link.field(), words));
    } else if (link.required()) {
      object(row, entry.id(), REMOVAL);
    } else {
      edit(row, text -> CollectionEditor.without(row, text, List.of(entry.id())));
    }
  }

  /** A version that is that of the declared text would only hide the next edit of that text. */
  private void dropOwnVersion(ClusterCollection row, String id) {
    DesiredObjects all = current(ResourceKinds.of(row)).orElse(DesiredObjects.NONE);
    DesiredObject entry = all.entry(row, id);
    String version = entry == null ? null : entry.value(DeclaredContent.VERSION);
    if (entry != null
        && version != null
        && Files.exists(file(ResourceKinds.of(row)))
        && DeclaredContent.ifReadable(
                row, entry, ManifestFile.of(workspace, ResourceKinds.of(row)).namedFiles())
            .map(DeclaredContent::version)
            .anyMatch(version::equals)) {
      edit(row, text -> CollectionEditor.withoutField(row, text, id, DeclaredContent.VERSION));
    }
  }

  Path folder() {
    String named = workspace.settings().text(SettingKeys.MANIFEST);
    Path place = named == null ? null : workspace.directory().resolve(named);
    if (place != null && Files.isDirectory(place)) {
      return place;
    }
    // A new file in the current folder would hide all installed manifests.
    return workspace.tree() == null && workspace.installed() == null
        ? workspace.directory()
        : workspace.directory().resolve(workspace.manifests());
  }

  void updates(boolean nodes, List<String> fields) {
    edit(
        nodes ? ResourceKinds.HOST_UPDATES : ResourceKinds.CONTAINER_UPDATES,
        SETTINGS,
        text -> UpdateEditor.set(text, nodes, fields));
  }

  void edit(ClusterCollection row, UnaryOperator<String> edit) {
    edit(ResourceKinds.of(row), CollectionImport.empty(row), edit);
  }

  /** Edits the manifest for one kind of resource other than guests. */
  void edit(ResourceKind<?> kind, String empty, UnaryOperator<String> edit) {
    texts.edit(
        file(kind),
        empty,
        edit,
        (name, _, after) ->
            kind.format().read(name, after).findings().stream().filter(Finding::isError).toList());
  }

  <T> Optional<T> edited(ResourceKind<T> kind) {
    return Optional.ofNullable(texts.editedText(file(kind)))
        .map(text -> kind.format().read(kind.path(), text).value());
  }

  /** Returns what a manifest declares, with the edits so far; empty if there is no manifest. */
  <T> Optional<T> current(ResourceKind<T> kind) {
    Path file = file(kind);
    return Files.isRegularFile(file)
        ? Optional.of(kind.format().read(kind.path(), texts.text(file)).value())
        : edited(kind);
  }

  private Path file(ResourceKind<?> kind) {
    Path found = ManifestFile.of(workspace, kind).file();
    return found == null ? folder().resolve(kind.path()) : found;
  }
}
