package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.SafeFile;

class RollbackToolTest {
  @Test
  void theEntryFollowsAnApprovedRollbackThatOffersNoUndo(@TempDir Path folder) throws Exception {
    SafeFile.write(
        folder.resolve("variables.json"), "{\"folder\": {\"manual_changes\": \"keep\"}}");
    try (var place = new Place(folder, false)) {
      String memory = place.value(100, "memory");
      place.declare(
          "[{'type': 'lxc', 'vmid': 100, 'template': 'EXISTING', 'memory': %s}]"
              .formatted(memory)
              .replace('\'', '"'));
      String change =
          Place.plan(
              place.call(
                  "plan_change",
                  "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['memory=1664']}]}"));
      place.approve(change);
      place.apply(change);
      assertThat(place.manifestText()).contains("1664");

      String back =
          Place.plan(place.call("plan_task", "{'task': 'roll_back', 'targets': ['100']}"));
      place.approve(back);

      assertThat(place.apply(back).text()).doesNotContain("Undo:");
      assertThat(place.manifestText()).contains(memory).doesNotContain("1664");
    }
  }

  @Test
  void aRollbackFindsTheBackupThatTookTheSnapshotsPlace(@TempDir Path folder) throws Exception {
    try (var place = new Place(folder, true)) {
      place
          .simulation
          .cluster()
          .change(cluster ->
              Objects.requireNonNull(cluster.findGuest(100)).config().put("mp0", "/srv,mp=/srv"));
      String update = Place.plan(place.call("plan_task", "{'task': 'update', 'targets': ['100']}"));
      place.approve(update);
      place.apply(update);
      assertThat(place.call("plan_task", "{'task': 'roll_back', 'targets': ['100']}").text())
          .contains("vzdump-lxc-100", "before the update", "approv");

      // The backup of an update that finds nothing yields to the next.
      place.tag(100, "a");
      String empty = Place.plan(place.call("plan_task", "{'task': 'update', 'targets': ['100']}"));
      place.approve(empty);
      place.apply(empty);
      assertThat(place.call("plan_task", "{'task': 'update', 'targets': ['100']}").text())
          .contains("safety backup: to be made of 100", "deletes the earlier safety backup");
    }
  }
}
