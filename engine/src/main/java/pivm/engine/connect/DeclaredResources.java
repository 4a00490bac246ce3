package pivm.engine.connect;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredElsewhere;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.PromiseFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.run.workers.system.SystemReading;
import pivm.proxmox.command.NodeShell;

/**
 * The declared resources of a workspace. Each manifest is read once, at first use, so that a run is
 * verified against the manifests that it was planned from.
 */
public final class DeclaredResources {
  private final Workspace workspace;
  private final Map<ResourceKind<?>, ManifestFile.Declared<?>> known = new HashMap<>();
  private Map<ResourceKind<?>, ManifestFile.Declared<?>> earlier = Map.of();

  private @Nullable GuestRelations relations;

  public DeclaredResources(Workspace workspace) {
    this.workspace = workspace;
  }

  /**
   * Reuses the manifests that an earlier manager has parsed, as long as their text hasn't changed.
   */
  public synchronized void startFrom(DeclaredResources other) {
    earlier = other.read();
  }

  /**
   * True if the manifests that an earlier manager has read are valid and still declare the same.
   */
  public boolean isSameAs(DeclaredResources other) {
    startFrom(other);
    try {
      return other.read().entrySet().stream()
          .allMatch(one -> Objects.equals(of(one.getKey()), one.getValue().value()));
    } catch (PivmException invalid) {
      return false;
    }
  }

  /** Returns what a kind's manifests declare; nothing if they have errors. */
  public <T> T ifValid(ResourceKind<T> kind) {
    try {
      return of(kind);
    } catch (PivmException unreadable) {
      return kind.format().none().get();
    }
  }

  /** Reads the manifests again at their next use, because they may have been edited. */
  public synchronized void forget() {
    earlier = read();
    known.clear();
    relations = null;
  }

  private synchronized Map<ResourceKind<?>, ManifestFile.Declared<?>> read() {
    return Map.copyOf(known);
  }

  /**
   * Returns the declared resources of a kind.
   *
   * @throws PivmException if the manifest has errors; the message lists them all
   */
  public <T> T of(ResourceKind<T> kind) {
    return value(kind, () -> ManifestFile.of(workspace, kind));
  }

  /**
   * Returns the declared resources for a request that concerns only one kind of resource.
   *
   * @throws PivmException if there is no manifest, or it has errors
   */
  public <T> T loadSingleKind(ResourceKind<T> kind) {
    return value(
        kind,
        () -> {
          ManifestFile<T> manifest = ManifestFile.forSingleKind(workspace, kind);
          if (manifest.files().isEmpty()) {
            throw missing(kind);
          }
          return manifest;
        });
  }

  private static PivmException missing(ResourceKind<?> kind) {
    return new PivmException(
        ExitCode.BAD_MANIFEST,
        "There is no "
            + kind.noun()
            + " manifest "
            + kind.path()
            + " in this folder or its subfolders.",
        "To use a manifest in another location, pass --manifest; "
            + kind.docs()
            + " describes the format.");
  }

  @SuppressWarnings("unchecked")
  private synchronized <T> T value(ResourceKind<T> kind, Supplier<ManifestFile<T>> manifest) {
    ManifestFile.Declared<?> declared = known.get(kind);
    if (declared == null) {
      var before = (ManifestFile.Declared<T>) earlier.get(kind);
      declared = manifest.get().value(NewerKeys.of(workspace), before);
      known.put(kind, declared);
    }
    return (T) declared.value();
  }

  /**
   * @throws PivmException if a manifest has errors; the message lists them all
   */
  public DesiredState guests() {
    return of(ResourceKinds.GUESTS);
  }

  /** Returns the shared firewalls, together with those in the guests' entries. */
  public DesiredFirewall firewall() {
    return of(ResourceKinds.FIREWALL).with(guests());
  }

  /**
   * Returns what the names in entries' {@code template} mean.
   *
   * @param existing the cluster's guests; empty if it hasn't been read
   */
  public TemplateNames templates(Map<Integer, ObservedGuest> existing) {
    return new TemplateNames(guests(), ifValid(ResourceKinds.IMAGES), existing);
  }

  /** Returns the promises of one kind; none if they have errors. */
  public List<String> promises(PromiseResult.Kind kind) {
    try {
      return PromiseFiles.read(workspace, kind);
    } catch (PivmException unreadable) {
      return List.of();
    }
  }

  public DeclaredElsewhere elsewhere(ClusterCollection row) {
    return DeclaredElsewhere.of(row, () -> of(ResourceKinds.NETWORK));
  }

  /**
   * Returns the guests' manifest entries, together with the groups declared in the container update
   * manifest.
   */
  public synchronized GuestRelations relations() {
    GuestRelations read = relations;
    if (read == null) {
      read = readRelations();
      relations = read;
    }
    return read;
  }

  private GuestRelations readRelations() {
    DesiredState entries = guests();
    try {
      return new GuestRelations(entries, of(ResourceKinds.CONTAINER_UPDATES).groups());
    } catch (PivmException unreadable) {
      // When nodes are updated, --updates names the node update manifest, not the container one.
      if (workspace.option("--updates") == null) {
        workspace.remark("warning: declared groups are ignored: " + unreadable.lines().getFirst());
      }
      return new GuestRelations(entries, List.of());
    }
  }

  /**
   * Checks the manifests of all kinds.
   *
   * @throws PivmException if one has errors
   */
  public void check() {
    ResourceKinds.ALL.forEach(this::of);
  }

  /** Checks the manifests that aren't used for planning, and reports their errors as warnings. */
  public void warnOfOthers() {
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      if (!kind.planned()) {
        try {
          ManifestFile.of(workspace, kind).read(NewerKeys.of(workspace)).findings().stream()
              .map(Finding::toString)
              .forEach(finding -> workspace.remark("warning: " + finding));
        } catch (PivmException unreadable) {
          workspace.remark("warning: " + unreadable.lines().getFirst());
        }
      }
    }
  }

  /**
   * Returns the declared guests. If the manifests have not been parsed yet, returns all VMIDs that
   * a quick scan of their text finds.
   */
  public synchronized SortedSet<Integer> named() {
    ManifestFile.Declared<?> read = known.get(ResourceKinds.GUESTS);
    return read != null && read.value() instanceof DesiredState guests
        ? new GuestPlanner().managed(guests)
        : GuestManifests.of(workspace).named();
  }

  /** Returns a new reading of what is declared for the nodes' own system. */
  public SystemReading systems(NodeShell shell) {
    return new SystemReading(
        shell,
        row -> ifValid(ResourceKinds.of(row)),
        () -> ManifestFile.of(workspace, ResourceKinds.of(SystemRows.FILES)).namedFiles());
  }
}
