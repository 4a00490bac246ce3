package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.AssistantPolicy;

class DiskOptionsTest {
  @Test
  void aDisksFirstDeclaredOptionKeepsItsOthers(@TempDir Path folder) throws Exception {
    try (var place = new Place(folder, false)) {
      place.allow(AssistantPolicy.Mode.OPERATE);
      place
          .simulation
          .cluster()
          .change(cluster -> {
            var guest = Objects.requireNonNull(cluster.findGuest(101));
            guest.stopped();
            guest.config().put("scsi0", guest.config().get("scsi0", "") + ",backup=0");
          });
      place.declare(
          """
          [{"type": "vm", "vmid": 101, "template": "EXISTING", "storage": "local-lvm:32"}]
          """);
      String plan =
          Place.plan(
              place.call(
                  "plan_change",
                  "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '101', 'set': ['scsi0.ssd=1']}]}"));
      assertThat(place.approve(plan)).isTrue();
      place.apply(plan);

      assertThat(place.manifestText()).contains("ssd=1", "backup=0");
      assertThat(place.value(101, "scsi0")).contains("ssd=1", "backup=0");
    }
  }
}
