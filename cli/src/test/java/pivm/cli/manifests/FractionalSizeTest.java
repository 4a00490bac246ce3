package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;

/** Disk sizes that Proxmox rounds. */
class FractionalSizeTest extends CollectionsFixture {
  @Test
  void oneApplyIsEnough() throws IOException {
    guests(
        "{"
            + NEW_GUEST
            + ", 'storage': 'local-lvm:2.3', 'options': {'mp0': 'local-lvm:0.1,mp=/data'}}");

    assertThat(pivm("plan")).contains("102 MiB");
    applied(here().run("apply", "--yes"));
  }
}
