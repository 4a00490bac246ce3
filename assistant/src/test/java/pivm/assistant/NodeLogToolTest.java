package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.assistant.UserRights;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

class NodeLogToolTest {
  @TempDir Path folder;

  private static String read(Place place, String id) throws InterruptedException {
    return place.call("read_untrusted", "{'source': 'node_log', 'id': '" + id + "'}").text();
  }

  @Test
  void theLogIsFoundByBootUnitWordAndTime() throws Exception {
    try (var place = new Place(folder, false)) {
      place
          .simulation
          .cluster()
          .change(cluster -> {
            long now = cluster.time().seconds();
            var node = cluster.node("pve-1");
            node.timeZone("Europe/Berlin");
            node.log(now - 90_000, "", "kernel: mce: [Hardware Error]: Machine check");
            node.booted((now - 7200) * 1000);
            node.log(now - 7190, "", "kernel: eno1: link up");
            node.log(now - 3600, "nut", "upsmon[7]: login with password=hunter2 failed");
            var calm = cluster.node("pve-2");
            calm.log(now - 9000, "", "systemd-shutdown[1]: Sending SIGTERM");
            calm.booted((now - 8990) * 1000);
            for (int i = 0; i < 20_000; i++) {
              calm.log(now - 5000, "loud", "loud[9]: again");
            }
          });

      assertThat(read(place, "pve-1 boot=previous"))
          .contains("ends without a shutdown", "Hardware Error", "From now on")
          .doesNotContain("link up");
      assertThat(read(place, "pve-2 boot=previous")).contains("shut down in order");
      assertThat(read(place, "PVE-1 unit=nut"))
          .containsPattern("\n    \\| .* pve-1 upsmon\\[7]: login with password=\\(hidden\\)")
          .doesNotContain("kernel");
      assertThat(read(place, "pve-1 find=hunter")).contains("0 lines");
      assertThat(read(place, "pve-1 unit=kernel find=LINK UP|machine check since=1d"))
          .contains("link up")
          .doesNotContain("Hardware");
      assertThat(read(place, "pve-2 find=SIGTERM")).contains("Older lines weren't searched");
      assertThat(read(place, "pve-1 since=soon")).contains("is no time such as");
      assertThat(read(place, "pve-1 lines=3")).contains("boot=previous");
    }
  }

  @Test
  void aUserWithoutThePrivilegeLearnsHowToGetIt() throws Exception {
    try (var place = new Place(folder, false);
        var tools = new AssistantTools(place.workspace(), "test", TimeSource.system())) {
      var user =
          new UserRights(
              "ops@pve",
              new AccessRights(
                  false, new TreeMap<>(Map.of("/", new TreeSet<>(Set.of("Sys.Audit"))))));
      ToolAnswer answer =
          tools.call(
              "client",
              "read_untrusted",
              Json.object().put("source", "node_log").put("id", "pve-1").build(),
              new CallerRights(user, "", _ -> {}));
      assertThat(answer.text())
          .contains("requires Sys.Syslog on /nodes/pve-1", "pveum acl modify", "--users ops@pve");
      place.person(store -> assertThat(AssistantPolicy.of(store).hasRead()).isFalse());
    }
  }
}
