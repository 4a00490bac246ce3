package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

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
  void aRollbackToATimeIsStillApprovedAfterTheNextScheduledSnapshot(@TempDir Path folder)
      throws Exception {
    try (var place = new Place(folder, false)) {
      var cluster = place.simulation.cluster();
      cluster.change(
          state -> state.storages().define("tank", "zfspool", Map.of("pool", "tank"), 100L << 30));
      cluster.addGuest(
          Kind.LXC, 300, "pve-1", "hostname: web\nrootfs: tank:subvol-300-disk-0,size=8G\n", true);
      String target = scheduled(cluster, 1, 3);
      scheduled(cluster, 2, 1);
      assertThat(
              place
                  .call("plan_task", "{'task': 'roll_back', 'targets': ['300'], 'to': '5h'}")
                  .text())
          .contains("its oldest is " + target);
      cluster.intercept((request, answer) ->
          request.path().endsWith("/content")
              ? SimResponse.empty(500, "got timeout")
              : answer.apply(request));
      assertThat(
              place
                  .call("plan_task", "{'task': 'roll_back', 'targets': ['300'], 'to': '5h'}")
                  .text())
          .contains("Not known:", "got timeout");
      cluster.intercept((request, answer) -> answer.apply(request));

      ToolAnswer planned =
          place.call("plan_task", "{'task': 'roll_back', 'targets': ['300'], 'to': '2h'}");
      assertThat(planned.text()).contains(target, "1 scheduled snapshot", "older than that");
      String back = Place.plan(planned);
      scheduled(cluster, 3, 0);
      place.approve(back);
      scheduled(cluster, 4, -1);
      String result = place.apply(back).text();

      List<String> left =
          cluster.with(state ->
              List.copyOf(Objects.requireNonNull(state.findGuest(300)).config().snapshotNames()));
      assertThat(left).as(result).containsExactly(target);
    }
  }

  private static String scheduled(SimulatedCluster cluster, int number, int hoursAgo) {
    var one = new ScheduledSnapshot(300, Instant.now().minus(Duration.ofHours(hoursAgo)), number);
    cluster.complete(
        SimRequest.of("POST", "/nodes/pve-1/lxc/300/snapshot")
            .with("snapname", one.name())
            .with("description", one.description())
            .root());
    cluster.change(state ->
        Objects.requireNonNull(state.findGuest(300))
            .config()
            .putInSnapshot(one.name(), "snaptime", one.taken().getEpochSecond()));
    return one.name();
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
