package pivm.gitops.reason;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.git.Commit;
import pivm.gitops.git.FileHistory;
import pivm.gitops.git.GitException;
import pivm.gitops.reason.GuestReasons.Declared;
import pivm.gitops.reason.GuestReasons.InGit;
import pivm.gitops.reason.GuestReasons.Origin;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.RedactedValue;

/** Finds the manifest lines and the commits that declare an object's fields. */
final class DeclaredReason {
  private final Workspace workspace;
  private final ObjectName object;
  private final Function<String, List<String>> paths;
  private final Set<String> unknown;
  private boolean unreadable;

  // Cached because all of a guest's fields are in one file, and most of them come from the same
  // commit.
  private final Map<String, Origin> origins = new HashMap<>();
  private @Nullable Path file;
  private @Nullable FileHistory versions;

  /** Variant for a guest, whose fields have several names. */
  DeclaredReason(Workspace workspace, int vmid, GuestType type, Set<String> unknown) {
    this(
        workspace,
        new ObjectName(ResourceKinds.GUESTS, Integer.toString(vmid)),
        field ->
            DeclaredField.paths(type, field).stream().map(path -> String.join(".", path)).toList(),
        unknown);
  }

  /**
   * @param paths the names that a field can have in an entry
   * @param unknown receives what can't be looked up
   */
  DeclaredReason(
      Workspace workspace,
      ObjectName object,
      Function<String, List<String>> paths,
      Set<String> unknown) {
    this.workspace = workspace;
    this.object = object;
    this.paths = paths;
    this.unknown = unknown;
  }

  /** Returns the declaration of a field; null if there is none. */
  @Nullable Declared of(String field) throws InterruptedException {
    try {
      if (file == null) {
        file =
            object.kind().equals(ResourceKinds.GUESTS)
                ? GuestManifests.of(workspace).declaring(Integer.parseInt(object.id()))
                : ManifestFile.of(workspace, object.kind()).file();
      }
      if (file == null) {
        return null;
      }
      String text = SafeFile.read(file);
      for (String path : field.isEmpty() ? List.of("") : paths.apply(field)) {
        FieldSource source = object.contract().source(text, object.id(), path);
        if (source != null) {
          return declared(file, source, path, field);
        }
      }
    } catch (IOException | IllegalArgumentException | PivmException unreadable) {
      this.unreadable = true;
      unknown.add("the manifest: " + String.valueOf(unreadable.getMessage()).strip());
    }
    return null;
  }

  /** True if the manifest could not be read for one of the fields. */
  boolean isUnreadable() {
    return unreadable;
  }

  private Declared declared(Path file, FieldSource source, String path, String field)
      throws InterruptedException {
    Origin commit = null;
    InGit history = InGit.UNKNOWN;
    String name = workspace.relative(file);
    try {
      RepositorySettings followed = ManifestCommits.followed(workspace);
      Path commits = followed == null ? null : followed.state().resolve("commits");
      if (followed != null && commits != null && file.startsWith(commits)) {
        Path place = commits.relativize(file);
        String inside = place.subpath(1, place.getNameCount()).toString();
        name = followed.below().isEmpty() ? inside : followed.below() + "/" + inside;
        if (versions == null) {
          Commit applied = Objects.requireNonNull(ManifestCommits.applied(followed, file));
          versions = FileHistory.of(followed.mirror(), applied, name);
        }
        FileHistory.Origin found = origin(versions, source, path);
        commit = found == null ? null : requested(found, followed);
      } else {
        if (versions == null) {
          versions = FileHistory.of(file);
        }
        FileHistory.Origin found = origin(versions, source, path);
        commit = found == null ? null : commit(found, found.commit());
      }
      history = commit == null ? InGit.UNCOMMITTED : InGit.COMMITTED;
    } catch (GitException unreadable) {
      if (unreadable.kind() == GitException.Kind.MISSING) {
        history = InGit.NO_REPOSITORY;
      } else {
        unknown.add("the commit: " + unreadable.reason());
      }
    }
    String value =
        path.isEmpty()
            ? ""
            : RedactedValue.of(field, source.value())
                .replaceAll("(?<=secret: )age:[^}]+", "(encrypted)");
    return new Declared(name, source.line(), source.part(), value, history, commit);
  }

  private FileHistory.@Nullable Origin origin(FileHistory history, FieldSource source, String path)
      throws GitException, InterruptedException {
    return history.origin(
        source.value(), text -> object.contract().source(text, object.id(), path));
  }

  private Origin requested(FileHistory.Origin found, RepositorySettings followed)
      throws GitException, InterruptedException {
    Origin known = origins.get(found.commit().id());
    if (known == null) {
      known = commit(found, followed.proposed().with(followed.mirror(), found.commit(), null));
      origins.put(found.commit().id(), known);
    }
    return known;
  }

  private static Origin commit(FileHistory.Origin found, Commit commit) {
    Commit merge = found.merge();
    return new Origin(
        commit.id(),
        commit.author(),
        commit.at(),
        commit.subject(),
        CommitOrigin.requested(commit),
        merge == null ? null : merge.author());
  }
}
