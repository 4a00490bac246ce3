package pivm.engine.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.request.Request;

/**
 * The commands that an update runs as root. A repository may only name those that are also in this
 * machine's own manifests.
 */
final class CommitCommands {
  private CommitCommands() {}

  /**
   * @throws PivmException if the applied commit has another such command for the request
   */
  static void check(Request request, Workspace workspace) {
    String own = workspace.option(Workspace.OWN_MANIFESTS);
    if (own == null) {
      return;
    }
    List<String> added = in(workspace, request);
    if (!added.isEmpty()) {
      added.removeAll(in(workspace.reading(Path.of(own)), request));
    }
    if (!added.isEmpty()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "Commit %s would run this as root: %s. Nothing was done."
              .formatted(workspace.option(Workspace.APPLIED_COMMIT), String.join("; ", added)),
          "To allow that command, add the same setting to the manifest in " + own + ".");
    }
  }

  private static List<String> in(Workspace workspace, Request request) {
    List<String> commands = new ArrayList<>();
    boolean all = request instanceof Request.UpdateAll;
    if (all
        || request instanceof Request.UpdateContainers
        || request instanceof Request.UpdateVms) {
      Stream.ofNullable(
              ManifestFile.of(workspace, ResourceKinds.CONTAINER_UPDATES)
                  .value(KnownKeys.builtIn())
                  .healthCheck())
          .forEach(commands::add);
    }
    if (all || request instanceof Request.UpdateHosts) {
      commands.addAll(
          ManifestFile.of(workspace, ResourceKinds.HOST_UPDATES)
              .value(KnownKeys.builtIn())
              .healthChecks());
    }
    return commands;
  }
}
