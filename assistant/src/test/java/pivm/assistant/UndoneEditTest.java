package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;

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

  @Test
  void aChangeInProxmoxIsOnlyUndoneWithApproval() throws Exception {
    try (var place = new Place(folder, false)) {
      place.declare("[]");
      place.allow(Mode.OPERATE);
      place.call("list_changes", "{}");
      place
          .simulation
          .cluster()
          .change(all -> Objects.requireNonNull(all.findGuest(100)).config().put("memory", "128"));
      String id =
          place
              .call("list_changes", "{}")
              .text()
              .replaceFirst("(?s).*\\b(x[0-9a-f]{7})\\b.*", "$1");

      ToolAnswer undo = task(place, "undo", id);
      assertThat(undo.text()).contains("memory", "needs: person");
      place.apply(Place.plan(undo));
      assertThat(place.value(100, "memory")).isEqualTo("128");
      place.approve(Place.plan(undo));
      place.apply(Place.plan(undo));

      assertThat(place.value(100, "memory")).isEqualTo("512");
      assertThat(task(place, "undo", "x0000000").text()).contains("no such change");
    }
  }

  private static ToolAnswer task(Place place, String task, String target) throws Exception {
    return place.call("plan_task", "{'task': '%s', 'targets': ['%s']}".formatted(task, target));
  }

  private static String change(Place place, String fields) throws Exception {
    return Place.plan(
        place.call(
            "plan_change",
            "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ["
                + fields
                + "]}]}"));
  }

  @Test
  void onlyAnUndoThatRevertsNothingButAnAssistantsOwnWorkNeedsNoApproval() throws Exception {
    try (var place = new Place(folder, false)) {
      place.declare("[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\"}]");
      place.allow(Mode.OPERATE);
      String own = change(place, "'memory=1000'");
      place.apply(own);
      assertThat(task(place, "undo", own).text()).contains("needs: nothing");

      place
          .simulation
          .cluster()
          .change(all -> all.guests().forEach(guest -> guest.failsToStartIf(_ -> true)));
      String approved = change(place, "'tty=3', 'restart=allowed'");
      place.approve(approved);
      place.apply(approved);
      assertThat(place.runs(100)).isFalse();
      String start = Place.plan(task(place, "start", "100"));
      assertThat(place.apply(start).text()).contains("failed");

      // The undo of a failed start reaches back to what left the guest off.
      ToolAnswer undo = task(place, "undo", start);
      assertThat(undo.text()).contains("tty", "needs: person", "a person made or approved");
      place.apply(Place.plan(undo));
      assertThat(place.value(100, "tty")).isEqualTo("3");
    }
  }
}
