package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.Capabilities;
import pivm.simulator.api.call.SimRequest;

/** The page offers what {@code commands.txt} says it does. */
class OfferedPagesTest {
  @TempDir Path folder;

  @Test
  void eachNamedPageExistsAndAStorageShowsItsOrphanedVolumes() throws Exception {
    try (var site =
        new Site(folder, "{\"type\": \"vm\", \"vmid\": 101, \"template\": \"EXISTING\"}")) {
      site.simulation
          .cluster()
          .handle(
              SimRequest.of("POST", "/nodes/pve-2/storage/local-lvm/content")
                  .root()
                  .with("vmid", "900")
                  .with("filename", "vm-900-disk-0")
                  .with("size", "50G"));
      Visitor root = site.root();
      for (String path :
          Capabilities.offers().stream()
              .filter(Capabilities.Offer::hasPage)
              .map(Capabilities.Offer::page)
              .distinct()
              .toList()) {
        // Metrics need a token instead of a login.
        assertThat(root.get(path).statusCode())
            .as(path)
            .isEqualTo(path.equals("/metrics") ? 401 : 200);
      }

      assertThat(root.get("/datacenter").body()).contains("href=\"/storages/local-lvm\"");
      assertThat(root.get("/storages/local-lvm").body())
          .contains("1 disk is orphaned or unused", "900, gone")
          .containsPattern("vm-101-disk-0.{0,120}in use");
      assertThat(root.get("/storages/none").statusCode()).isEqualTo(403);
    }
  }
}
