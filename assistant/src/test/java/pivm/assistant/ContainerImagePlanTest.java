package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.LocalRegistry;

/** An image is somebody's code, so a person decides which one runs. */
class ContainerImagePlanTest {
  @Test
  void aNewContainerAndItsNextImageBothNeedApproval(@TempDir Path folder) throws Exception {
    try (var place = new Place(folder, false);
        var registry = new LocalRegistry()) {
      for (String tag : List.of("1", "2")) {
        registry.push(place.simulation.cluster(), tag, tag, "/run", "");
        String change =
            tag.equals("1")
                ? "'action': 'create', 'set': ['service=web', 'image"
                : "'action': 'change', 'set': ['template";
        var answer =
            place.call(
                "plan_change",
                "{'changes': [{'kind': 'guest', 'id': '800', "
                    + change
                    + "=oci:"
                    + registry.image(tag)
                    + "']}]}");
        assertThat(answer.text()).contains("needs: person");
        assertThat(place.approve(Place.plan(answer))).isTrue();
        String result = place.apply(Place.plan(answer)).text();
        assertThat(place.facts().get("800")).as(result).contains("VERSION=" + tag);
      }
    }
  }
}
