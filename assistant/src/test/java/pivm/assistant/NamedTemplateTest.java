package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.AssistantPolicy;

class NamedTemplateTest {
  @Test
  void aCloneTakesItsTypeFromTheGuestThatItNames(@TempDir Path folder) throws Exception {
    try (var place = new Place(folder, false)) {
      place.allow(AssistantPolicy.Mode.OPERATE);
      place
          .simulation
          .cluster()
          .change(cluster ->
              Objects.requireNonNull(cluster.findGuest(101)).config().put("name", "golden"));
      place.declare(
          "[{\"type\": \"vm\", \"vmid\": 101, \"hostname\": \"golden\", \"template\": \"EXISTING\"}]");
      String plan =
          Place.plan(
              place.call(
                  "plan_change",
                  "{'changes': [{'action': 'create', 'kind': 'guest', 'id': '420', 'set': ['template=golden']}]}"));
      place.approve(plan);
      place.apply(plan);

      assertThat(place.manifestText()).contains("\"template\": \"golden\"", "\"vm\"");
      assertThat(place.value(420, "name")).isEqualTo("auto-guest-420");
    }
  }
}
