package pivm.engine.plan;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.NodeSystems;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.UserFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.text.UserText;
import pivm.proxmox.GuestType;

/**
 * Reads the hooks, scripts and files that root may be asked about. That happens with the plan,
 * because its folder may be a temporary copy or checkout. Nothing is read from a node.
 */
final class RootFiles {
  private final Workspace workspace;
  private final NodeSystems systems;
  private final Map<String, byte[]> contents = new HashMap<>();
  private final Set<String> tried = new HashSet<>();

  private RootFiles(Workspace workspace, NodeSystems systems) {
    this.workspace = workspace;
    this.systems = systems;
  }

  /** Returns the plan with its files. */
  static PreparedPlan addTo(PreparedPlan prepared, Workspace workspace, NodeSystems systems) {
    var files = new RootFiles(workspace, systems);
    prepared.planned().plan().steps().forEach(files::read);
    Optional.ofNullable(prepared.request().commanding())
        .map(GuestActionPlanner.Commanding::command)
        .ifPresent(command -> files.contents.put(command.digest(), command.forApproval()));
    return files.contents.isEmpty()
        ? prepared
        : prepared.with(prepared.planned().withTexts(files.contents));
  }

  private void read(Step step) {
    switch (step.operation()) {
      case GuestFileOperation.PutFile put when put.file().role() == FileRole.HOOK ->
          script(put.file().path(), put.file().digest());
      case SetupOperation setup when setup.type() == GuestType.LXC && setup.script() != null ->
          script(setup.script(), setup.digest());
      case SystemChange change ->
          change.writes().stream()
              .map(one -> Setting.values(SystemRows.used(one)).get(DeclaredContent.VERSION))
              .filter(Objects::nonNull)
              .filter(tried::add)
              .forEach(this::content);
      default -> {}
    }
  }

  private void content(String version) {
    byte[] content = systems.bytes(version);
    if (content != null) {
      contents.put(version, content);
    }
  }

  private void script(String path, String digest) {
    try {
      if (tried.add(digest)) {
        contents.put(
            digest,
            UserText.forUnix(UserFiles.of(workspace).text(path)).getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException | PivmException gone) {
      // The question says that it is missing.
    }
  }
}
