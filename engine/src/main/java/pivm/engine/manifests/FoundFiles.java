package pivm.engine.manifests;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.store.secret.FileTrust;

/**
 * Checks the settings and manifests that PIVM finds in the current folder. These files determine
 * how guests are changed and which server receives the token, so they are only used if no other
 * user can write to them. Files named by an option or variable are trusted.
 *
 * @param ownTree true if PIVM's own folder is a manifest folder too
 */
record FoundFiles(Workspace workspace, boolean ownTree) {
  Path trusted(Path file) {
    String problem = problem(file);
    if (problem == null) {
      return file;
    }
    Path tree = workspace.tree();
    Path place = tree != null && file.startsWith(tree) ? tree : file;
    throw new PivmException(
        ExitCode.NOT_PERMITTED,
        workspace.relative(file) + " was not read: " + problem + ". Nothing was changed.",
        "If you trust its contents: export " + FileTrust.VARIABLE + "=" + place);
  }

  private @Nullable String problem(Path file) {
    if (new FileTrust(List.of()).problem(file) == null) {
      return null;
    }
    List<Path> named =
        new ArrayList<>(FileTrust.allowed(workspace.environment(), workspace.directory()));
    Stream.concat(
            Workspace.MANIFESTS.stream().map(workspace::option),
            ResourceKinds.ALL.stream()
                .map(kind -> kind.location().setting())
                .filter(Objects::nonNull)
                .map(key -> workspace.environment().get(key.variable())))
        .filter(path -> path != null && !path.isEmpty())
        .forEach(path -> named.add(workspace.directory().resolve(path)));
    // A user who can write to PIVM's own folder already controls PIVM.
    boolean own = ownTree && file.startsWith(workspace.home());
    if (own && new FileTrust(named).problem(workspace.home()) != null) {
      return null;
    }
    return new FileTrust(named).problem(file);
  }
}
