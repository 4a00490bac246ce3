package pivm.engine.rebuild;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.ServiceSecrets;

/** Fits the manifests to the new cluster, before any stage reads them. */
record RebuildManifests(Stages stages, @Nullable Kit kit) {
  private static final String MERGED = "merged-nodes";

  /** Edits the files, and returns the workspace to apply them from. */
  Workspace prepare() throws IOException {
    RebuildRecord record = stages.record();
    // A repetition would bring back the entries that a person has deleted since.
    if (kit != null && !record.ended() && !record.done().containsKey(ManifestAdditions.PART)) {
      stages.keep(
          record.after(
              ManifestAdditions.PART,
              new ManifestAdditions(stages.manager(), kit, record.choices()).write()));
    }
    Workspace workspace = stages.manager().workspace();
    if (record.choices().renames()) {
      rename(workspace);
    }
    return kit == null ? workspace : withSecrets(workspace, new ServiceSecrets(kit));
  }

  private void rename(Workspace workspace) throws IOException {
    RebuildRecord record = stages.record();
    // An earlier attempt has already merged its entries.
    var notes = new LinkedHashSet<>(record.done().getOrDefault(MERGED, List.of()));
    for (Path file :
        ManifestFile.all(workspace).stream()
            .flatMap(one -> one.files().stream())
            .distinct()
            .toList()) {
      String before = SafeFile.read(file);
      String after =
          record
              .choices()
              .renaming()
              .in(
                  before,
                  what ->
                      notes.add(
                          "Dropped from "
                              + file.getFileName()
                              + ", since it conflicts with another node that has the same successor: "
                              + what
                              + "."));
      if (!after.equals(before)) {
        SafeFile.replace(file, before, after);
      }
    }
    stages.keep(
        record
            .after(MERGED, List.copyOf(notes))
            .after(
                "names",
                List.of(
                    "The manifests in "
                        + record.manifests()
                        + " now have the new names. Commit them."
                        + (record.choices().storages().isEmpty()
                            ? ""
                            : " Permissions on a replaced storage weren't moved, since the new one may hold other data."))));
  }

  /**
   * An import names a variable for each secret that Proxmox doesn't show, and nobody has had to set
   * it so far.
   */
  private static Workspace withSecrets(Workspace workspace, ServiceSecrets secrets) {
    var environment = new HashMap<>(workspace.environment());
    var declared = new DeclaredResources(workspace);
    for (ClusterCollection row : ClusterCollections.ALL) {
      for (DesiredObject entry : declared.of(ResourceKinds.of(row)).objects().values()) {
        entry
            .settings()
            .forEach((field, setting) -> {
              if (setting instanceof Setting.Secret(SecretReference reference)
                  && reference.source() == SecretReference.Source.ENV) {
                String kept = secrets.of(row, entry.id(), field);
                if (!kept.isEmpty()) {
                  environment.putIfAbsent(reference.locator(), kept);
                }
              }
            });
      }
    }
    return workspace.with(workspace.directory(), environment, workspace.options());
  }
}
