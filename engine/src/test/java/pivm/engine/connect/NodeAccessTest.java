package pivm.engine.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.command.CommandRunner;

class NodeAccessTest {
  @TempDir Path folder;

  /** On a node, {@code pvesh} is in /usr/bin, and {@code pct} and {@code qm} are in /usr/sbin. */
  @Test
  void aNodesOwnFilesMeanAllOfItsCommandsAndNotOneFolderOfThem() throws Exception {
    Files.createDirectories(folder.resolve("nodes/pve-01"));
    Files.createSymbolicLink(folder.resolve("local"), Path.of("nodes/pve-01"));
    Path bin = Files.createDirectories(folder.resolve("bin"));
    Files.createFile(
        bin.resolve("pvesh"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    var path = Map.of("PATH", bin.toString());
    var here = new NodeAccess("pve-01", folder, null, CommandRunner.local(null));

    assertThat(NodeAccess.at(folder, path, here)).isSameAs(here);
    assertThat(NodeAccess.at(folder, path, null)).extracting(NodeAccess::folder).isEqualTo(bin);
  }
}
