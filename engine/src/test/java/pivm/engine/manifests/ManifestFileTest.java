package pivm.engine.manifests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.settings.SettingKeys;

/** The file that counts if options, settings and the manifest folder name different ones. */
class ManifestFileTest {
  @TempDir Path folder;
  private Path tree;
  private Path other;

  @BeforeEach
  void trees() throws IOException {
    tree = folder.resolve("tree");
    other = folder.resolve("other");
    for (Path one : new Path[] {tree, other}) {
      SafeFile.write(one.resolve(ResourceKinds.GUESTS.path()), "[]");
    }
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      SafeFile.write(tree.resolve(kind.path()), "{}");
    }
  }

  private Workspace workspace(Map<String, String> environment, String... options) {
    var named = new HashMap<String, String>();
    for (int i = 0; i < options.length; i += 2) {
      named.put(options[i], options[i + 1]);
    }
    return new Workspace(tree, folder, folder, environment, named, _ -> {});
  }

  @Test
  void anotherFolderCountsForWhatIsPlanned() {
    Workspace workspace = workspace(Map.of(), "--manifest", other.toString());
    assertThat(ManifestFile.of(workspace, ResourceKinds.NETWORK).file()).isNull();
    assertThat(ManifestFile.all(workspace).stream().flatMap(one -> one.files().stream()))
        .containsExactly(other.resolve(ResourceKinds.GUESTS.path()));
  }

  /** Otherwise a command in it would use the installed manifests. */
  @Test
  void aManifestOfAnyKindMakesAManifestFolder() throws IOException {
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      Path alone = folder.resolve("only-" + kind.word());
      SafeFile.write(alone.resolve(kind.path()), "{}");
      assertThat(Workspace.treeAbove(alone.resolve("below"))).as(kind.word()).isEqualTo(alone);
    }
  }

  /** Without them, an update would include the containers that they exclude. */
  @Test
  void anUpdateKeepsItsSettingsIfOtherGuestsAreNamed() {
    Path settings = tree.resolve(ResourceKinds.CONTAINER_UPDATES.path());
    for (String named : new String[] {".", ResourceKinds.GUESTS.path()}) {
      Workspace workspace =
          workspace(Map.of(), "--manifest", other.resolve(named).normalize().toString());
      assertThat(ManifestFile.of(workspace, ResourceKinds.CONTAINER_UPDATES).file())
          .isEqualTo(settings);
    }
  }

  @Test
  void anOptionCountsBeforeASetting() throws IOException {
    Path set = Files.writeString(folder.resolve("set.json"), "{\"nodes\": {}}");
    Map<String, String> environment =
        Map.of(SettingKeys.NETWORK_MANIFEST.variable(), set.toString());
    assertThat(ManifestFile.of(workspace(environment), ResourceKinds.NETWORK).file())
        .isEqualTo(set);
    Path own = other.resolve(ResourceKinds.NETWORK.path());
    SafeFile.write(own, "{\"nodes\": {}}");
    Workspace named = workspace(environment, "--manifest", other.toString());
    assertThat(ManifestFile.of(named, ResourceKinds.NETWORK).file()).isEqualTo(own);
  }

  @Test
  void aSingleFileBelongsToOneKind() throws IOException {
    Path file = Files.writeString(folder.resolve("mine.json"), "[{\"iface\": \"vmbr1\"}]");
    Workspace workspace = workspace(Map.of(), "--manifest", file.toString());
    assertThat(ManifestFile.of(workspace, ResourceKinds.NETWORK).file()).isEqualTo(file);
    assertThat(ManifestFile.of(workspace, ResourceKinds.GUESTS).file()).isNull();
    assertThat(ManifestFile.of(workspace, ResourceKinds.IMAGES).file()).isNull();
  }

  @Test
  void aNamedFileMustExist() {
    Path missing = folder.resolve("missing.json");
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      assertThatThrownBy(
              () -> ManifestFile.of(workspace(Map.of(), "--manifest", missing.toString()), kind))
          .isInstanceOf(PivmException.class)
          .hasMessageContaining("There is no manifest at " + missing);
    }
  }
}
