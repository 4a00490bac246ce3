package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.CloudImages;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.WebAddresses;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ImageEditor;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.ImageFinder;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;

/** Images. An id is an entry's {@code os}. A newer version at the source is no difference here. */
final class ImagesContract implements KindContract {
  private static final ResourceKind<DesiredImages> KIND = ResourceKinds.IMAGES;
  private static final String STORAGE = "storage";

  @Override
  public @Nullable FieldSource source(String manifest, String id, String field) {
    FieldSource found = ImageEditor.source(manifest, id, field);
    return found == null || !found.value().contains("://")
        ? found
        : new FieldSource(
            found.part(), found.line(), found.end(), WebAddresses.label(found.value()));
  }

  @Override
  public ObjectListing list(ClusterSession manager, Inventory inventory) {
    var listing = ObjectListing.empty();
    var files = new ImageFiles(manager, inventory);
    for (DesiredImage image : files.declared.images()) {
      listing.declared().put(image.os(), true);
      SortedMap<ImagePlace, List<String>> found = files.of(image);
      found.values().removeIf(List::isEmpty);
      if (!found.isEmpty()) {
        listing
            .existing()
            .put(
                image.os(),
                new TreeMap<>(
                    Map.of(
                        STORAGE,
                        found.firstKey().storage(),
                        "node",
                        nodes(found.keySet()),
                        "filename",
                        ImageFiles.name(found.firstEntry().getValue().getLast()))));
      }
    }
    listing.unread().addAll(files.unread);
    return listing;
  }

  @Override
  public Differences differences(ClusterSession manager) {
    if (manager.declared().of(KIND).images().isEmpty()) {
      return new Differences(List.of(), List.of());
    }
    var files = new ImageFiles(manager, manager.connection().observer().outline());
    List<Change> missing = new ArrayList<>();
    for (DesiredImage image : files.declared.images()) {
      files
          .of(image)
          .forEach((place, found) -> {
            if (found.isEmpty()) {
              missing.add(
                  new Change(
                      KIND.object(),
                      image.asSubject().on(place.toString()),
                      null,
                      ChangeAction.CREATE,
                      "declared",
                      List.of(),
                      List.of()));
            }
          });
    }
    return new Differences(missing, files.unread);
  }

  @Override
  public boolean mayDeclare(AccessRights rights, Edit edit) {
    return rights.everything()
        || rights.byPath().values().stream()
            .anyMatch(all -> all.contains("Datastore.AllocateTemplate"));
  }

  @Override
  public ManifestChange write(Edit edit, DeclaredResources declared) {
    return switch (edit.verb()) {
      case CREATE -> new ManifestChange.AddImage(edit.id(), edit.set());
      case REMOVE -> new ManifestChange.RemoveImage(edit.id());
      case IGNORE ->
          throw Order.refused(
              "An image is either there or missing, so it has no field to ignore. To stop fetching it, remove its entry.");
      default -> new ManifestChange.SetImage(edit.id(), edit.set());
    };
  }

  @Override
  public Adoption adopt(ClusterSession manager, Adoption.Scope scope) {
    var files = new ImageFiles(manager, scope.inventory());
    if (scope.depth() == Adoption.Depth.EXISTENCE) {
      return asPresent(files, scope);
    }
    var added = new TreeMap<String, ManifestChange.AddImage>();
    List<UnreadPart> leftOut = new ArrayList<>();
    var templates = new HashMap<String, Set<String>>();
    files
        .undeclared()
        .forEach((volume, places) -> {
          String name = ImageFiles.name(volume);
          ImagePlace first = places.getFirst();
          List<String> fields =
              new ArrayList<>(
                  origin(
                      name,
                      templates.computeIfAbsent(
                          first.node(),
                          node -> ImageFinder.templates(manager.connection().proxmox(), node))));
          // Entries with the same name are versions of one image, and the older ones become
          // obsolete.
          String os = name.replaceFirst("(_amd64)?\\.(tar\\.\\w+|qcow2)$", "");
          if (!scope.id().isEmpty()) {
            return;
          }
          if (fields.isEmpty()) {
            leftOut.add(
                new UnreadPart(
                    volume,
                    "Proxmox doesn't record where it came from; declare it with: pivm images add NAME url=URL"));
            return;
          }
          fields.add(STORAGE + "=" + first.storage());
          if (!first.shared()) {
            fields.add("node=" + nodes(places));
          }
          String id = added.containsKey(os) ? os + "-" + first.storage() : os;
          added.put(id, new ManifestChange.AddImage(id, fields));
        });
    return new Adoption(
        KIND,
        KIND.noun(),
        List.copyOf(added.keySet()),
        List.copyOf(added.values()),
        () -> manifest(added.values()),
        Adoption.lines(files.unread, leftOut),
        files.unread.isEmpty());
  }

  /** Limits the entries to the places that still have their images. */
  private static Adoption asPresent(ImageFiles files, Adoption.Scope scope) {
    var changes = new TreeMap<String, ManifestChange>();
    for (DesiredImage image : files.declared.images()) {
      SortedMap<ImagePlace, List<String>> found =
          scope.has(image.os()) ? files.of(image) : new TreeMap<>();
      if (found.values().removeIf(List::isEmpty)) {
        if (files.declared.only(one -> one.os().equals(image.os())).images().size() > 1) {
          throw Order.refused(
              "Several entries are called "
                  + image.os()
                  + ". Edit the one whose file is missing: "
                  + image.place());
        }
        changes.put(
            image.os(),
            found.isEmpty()
                ? new ManifestChange.RemoveImage(image.os())
                : new ManifestChange.SetImage(
                    image.os(), List.of("node=" + nodes(found.keySet()))));
      }
    }
    return new Adoption(
        KIND,
        KIND.noun(),
        List.copyOf(changes.keySet()),
        List.copyOf(changes.values()),
        () -> manifest(List.of()),
        Adoption.lines(files.unread, List.of()),
        files.unread.isEmpty());
  }

  /** Returns the fields that say where a file comes from; none if its name doesn't tell. */
  private static List<String> origin(String name, Set<String> templates) {
    return templates.contains(name)
        ? List.of("url=pveam:" + name)
        : CloudImages.names().stream()
            .flatMap(os -> Stream.ofNullable(CloudImages.of(os)))
            .filter(image -> image.file().equals(name))
            .flatMap(image -> Stream.of("url=" + image.url(), "filename=" + name, "type=import"))
            .toList();
  }

  private static String nodes(Collection<ImagePlace> places) {
    return places.stream().map(ImagePlace::owner).collect(Collectors.joining(","));
  }

  private static String manifest(Collection<ManifestChange.AddImage> images) {
    String text = "[]\n";
    for (ManifestChange.AddImage image : images) {
      text = ImageEditor.add(text, image.os(), image.fields());
    }
    return text;
  }
}
