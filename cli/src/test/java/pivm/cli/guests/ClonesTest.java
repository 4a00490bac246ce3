package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.config.Kind;

/** A clone gets its source's values, not a new guest's defaults. */
final class ClonesTest extends CollectionsFixture {
  private static final String SOURCE =
      """
      hostname: base
      memory: 4096
      template: 1
      rootfs: local-lvm:base-110-disk-0,size=4G
      net0: name=eth0,bridge=vmbr0,tag=20,ip=10.0.20.7/24
      """;

  @Test
  void aCloneByNameKeepsItsSourcesSizesAndIsWarnedOfItsAddress() {
    simulation.cluster().addGuest(Kind.LXC, 110, "pve-1", SOURCE, false);
    assertThat(pivm("guest", "add", "copy", "template=110"))
        .contains("copy", "starts with the static address 10.0.20.7 of its source lxc 110 base")
        .doesNotContain("512", "dhcp");
    assertThat(
            pivm(
                "guest",
                "add",
                "copy",
                "template=110",
                "net0=name=eth0,bridge=vmbr0,ip=10.0.20.8/24"))
        .contains("copy", "--yes")
        .doesNotContain("static address");
  }

  @Test
  void theManifestsDefaultsDoNotShrinkAClone() throws IOException {
    var manifest = folder.resolve(ResourceKinds.GUESTS.path());
    SafeFile.write(
        manifest,
        ("{'defaults': {'memory': 512, 'cores': 1}, 'guests': ["
                + existing(110, "'memory': 4096")
                + "]}")
            .replace('\'', '"'));

    pivm("guest", "add", "111", "type=lxc", "hostname=copy", "template=110");
    pivm("guest", "add", "112", "type=lxc", "hostname=small", "template=110", "memory=256");

    assertThat(Files.readString(manifest).replaceAll("\\s", ""))
        .containsPattern("\"vmid\":111[^}]*\"memory\":4096")
        .containsPattern("\"vmid\":112[^}]*\"memory\":256");
  }
}
