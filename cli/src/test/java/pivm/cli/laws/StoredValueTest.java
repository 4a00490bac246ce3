package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.json.Json;
import pivm.server.service.GuestView;
import pivm.server.socket.Asker;

/** The page and the tools know, like a plan, that a guest lacks a value which Proxmox shows. */
class StoredValueTest {
  @Test
  void everyFrontEndSaysThatANameWaits(@TempDir Path folder) throws Exception {
    try (var testbed = new SimulatedTestbed(null, folder)) {
      var scene = new Scene(testbed, folder);
      new Walk(List.of(), List.of()).prepare(scene, new Tally());
      scene.pivm(Words.split("guest set 101 hostname=docs --apply --yes"));

      assertThat(OtherFrontEnds.tool(scene, "show_guest", Json.object().put("vmid", 101).build()))
          .contains("hostname is wiki, after a restart docs: plan_task restart")
          .doesNotContain("in sync");
      var view =
          OtherFrontEnds.page(
              scene, (page, root) -> new Asker(page, root).ask(GuestView.class, 101));
      assertThat(view.restart()).as("the page's offer").isNotNull();
    }
  }
}
