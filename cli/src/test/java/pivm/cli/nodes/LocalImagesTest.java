package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.GuestsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;

/** Images that were built on the manager's own machine. */
@Tag("user")
final class LocalImagesTest extends GuestsFixture {
  @TempDir Path elsewhere;

  private void image(String path, String more) throws IOException {
    declare("[]");
    SafeFile.write(
        folder.resolve(ResourceKinds.IMAGES.path()),
        "{'images': [{'os': 'own', 'node': 'pve-1', 'filename': 'own.iso', 'url': 'file:%s'%s}]}"
            .formatted(path, more)
            .replace('\'', '"'));
  }

  private String stored() {
    return simulation
        .cluster()
        .with(cluster -> {
          var found = cluster.storages().find("pve-1", "local:iso/own.iso");
          byte[] data = found == null ? null : found.data();
          return data == null ? "" : new String(data, StandardCharsets.UTF_8);
        });
  }

  @Test
  void aFileIsUploadedAndReplacedWhenItsContentChanges() throws IOException {
    Path file = folder.resolve("build/own.iso");
    image("build/own.iso", "");
    SafeFile.write(file, "one");
    done("apply", "--yes");
    assertThat(stored()).isEqualTo("one");
    SafeFile.write(file, "one");
    done("plan", "--detailed-exitcode");
    SafeFile.write(file, "two");
    assertThat(pivm.run("apply", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    done("apply", "--yes");
    assertThat(stored()).isEqualTo("two");
    Files.delete(file);
    assertThat(pivm.run("plan").out())
        .contains("build/own.iso is not in")
        .doesNotContainIgnoringCase("no differences.");
    image(
        "build/own.iso",
        ", 'checksum': 'sha256:3fc4ccfe745870e2c0d99f71f30ff0656c8dedd41cc1d7d3d376b0dbe685e2f3'");
    done("plan", "--detailed-exitcode");
  }

  @Test
  void aSettingNamesAnotherFolderAndFilesAreUnpacked() throws IOException {
    try (var out = new GZIPOutputStream(Files.newOutputStream(elsewhere.resolve("own.iso.gz")))) {
      out.write('x');
    }
    image("own.iso.gz", "");
    SafeFile.write(
        folder.resolve("variables.json"),
        "{\"proxmox_iso_sync\": {\"FILES_DIR\": \"" + elsewhere + "\"}}");
    done("apply", "--yes");
    assertThat(stored()).isEqualTo("x");
  }

  @Test
  void noOtherFileLeavesTheManager() throws IOException {
    Path outside = elsewhere.resolve("own.iso");
    SafeFile.write(outside, "private");
    SafeFile.write(folder.resolve("token"), "private");
    Files.createSymbolicLink(folder.resolve("out.iso"), outside);
    Files.createSymbolicLink(folder.resolve("in.iso"), folder.resolve("token"));
    for (var one :
        Map.of(
                outside.toString(),
                "relative path",
                folder.relativize(outside).toString(),
                "relative path",
                "out.iso",
                "is a link",
                "in.iso",
                "isn't named like an image",
                "token",
                "isn't named like an image")
            .entrySet()) {
      image(one.getKey(), "");
      assertThat(pivm.run("apply", "--yes").toString()).contains(one.getValue());
      assertThat(stored()).isEmpty();
    }
  }
}
