package pivm.engine.manifests;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredElsewhere;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.firewall.FirewallCheck;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;

/** Holds all of a workspace's manifests, for every kind of resource. */
public record AllManifests(List<Manifest<?>> manifests) {

  /** A manifest with its content. */
  public record Manifest<T>(ManifestFile<T> file, ReadManifest<T> read) {

    static <T> Manifest<T> of(ManifestFile<T> file, KnownKeys keys) {
      return new Manifest<>(file, file.read(keys));
    }

    public ResourceKind<T> kind() {
      return file.kind();
    }

    /** The number of declared resources; null if their kind is not counted. */
    public @Nullable Integer count() {
      var count = kind().format().count();
      return count == null ? null : count.applyAsInt(read.value());
    }
  }

  public AllManifests {
    manifests = List.copyOf(manifests);
  }

  /**
   * @throws pivm.engine.PivmException if a named file does not exist, or one can't be read
   */
  public static AllManifests read(Workspace workspace, KnownKeys keys) {
    List<Manifest<?>> manifests = new ArrayList<>();
    for (ManifestFile<?> file : ManifestFile.all(workspace)) {
      manifests.add(Manifest.of(file, keys));
    }
    return new AllManifests(manifests);
  }

  /** Returns the declared resources of a kind. */
  @SuppressWarnings("unchecked")
  public <T> T value(ResourceKind<T> kind) {
    for (Manifest<?> one : manifests) {
      if (one.kind().equals(kind)) {
        return (T) one.read().value();
      }
    }
    throw new IllegalArgumentException(kind + " is not in the list of kinds");
  }

  /** Returns all errors and warnings. */
  public List<Finding> findings() {
    return Stream.of(
            manifests.stream().flatMap(one -> one.read().findings().stream()),
            ClusterCollections.ALL.stream().flatMap(this::contradictions),
            FirewallCheck.of(value(ResourceKinds.FIREWALL), value(ResourceKinds.GUESTS)).stream(),
            ClusterCollections.ALL.stream()
                .map(ClusterCollection::family)
                .distinct()
                .flatMap(family -> family.check().of(row -> value(ResourceKinds.of(row))).stream()))
        .flatMap(found -> found)
        .distinct()
        .toList();
  }

  private Stream<Finding> contradictions(ClusterCollection row) {
    DesiredObjects declared = value(ResourceKinds.of(row));
    DesiredState guests = value(ResourceKinds.GUESTS);
    return Stream.of(
            row.guestEnd().contradictions(guests, declared),
            declared.unused(row, guests),
            DeclaredElsewhere.of(row, () -> value(ResourceKinds.NETWORK)).contradictions(declared))
        .flatMap(List::stream);
  }
}
