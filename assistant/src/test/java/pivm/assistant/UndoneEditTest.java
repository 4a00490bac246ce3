package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UndoneEditTest {
  @TempDir Path folder;

  @Test
  void theEntryGetsItsEarlierText() throws Exception {
    try (var place = new Place(folder, false)) {
      String before = "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\"}]";
      Files.writeString(place.manifest(), before);
      String edit = "{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=1000']}";
      String plan = Place.plan(place.call("plan_change", "{'changes': [" + edit + "]}"));
      place.approve(plan);
      place.apply(plan);
      assertThat(place.value(100, "memory")).isEqualTo("1000");

      String undo =
          Place.plan(place.call("plan_task", "{'task': 'undo', 'targets': ['" + plan + "']}"));
      place.approve(undo);
      place.apply(undo);

      assertThat(place.manifest()).content().isEqualTo(before);
    }
  }
}
