package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.assistant.UnmetChangesTest.applied;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.config.LxcLines;

/** Answers leave nothing out silently, and can be understood without knowing PIVM. */
class PlainAnswersTest {
  @TempDir Path folder;

  @Test
  void theOverviewOfBackupsNamesAFailedAttempt(@TempDir Path other) throws Exception {
    try (var place = new Place(other, true)) {
      var cluster = place.simulation.cluster();
      cluster.change(all -> all.storages().get("local").space("pve-1").full(true));
      cluster.handle(
          SimRequest.of("POST", "/nodes/pve-1/vzdump")
              .with("all", 1)
              .with("storage", "local")
              .root());
      cluster.advance(Duration.ofMinutes(5));

      assertThat(place.call("show_infrastructure", "{'kind': 'backups'}").text())
          .containsPattern("Broken: .*backup.*failed");
    }
  }

  @Test
  void anAuditorIsNotToldOfBackupsThatProxmoxHidesFromThem() throws Exception {
    try (var place = new Place(folder, false);
        var tools = new AssistantTools(place.workspace(), "test", TimeSource.system())) {
      place.simulation.cluster().addBackup(100, "local", Duration.ZERO);
      var audits = new TreeSet<>(Set.of("Sys.Audit", "VM.Audit", "Datastore.Audit"));
      var auditor =
          new UserRights("ops@pve", new AccessRights(false, new TreeMap<>(Map.of("/", audits))));
      var caller = new CallerRights(auditor, "", _ -> {});
      Json.Obj guest = Json.object().put("vmid", 100).build();
      Json.Obj backups = Json.object().put("kind", "backups").put("id", "100").build();

      assertThat(tools.call("client", "show_guest", guest).text()).contains("Backups: ");
      assertThat(tools.call("client", "show_guest", guest, caller).text())
          .contains("can't see any backups");
      assertThat(tools.call("client", "show_infrastructure", backups).text()).contains("vzdump");
      assertThat(tools.call("client", "show_infrastructure", backups, caller).text())
          .doesNotContain("vzdump");
    }
  }

  @Test
  void aConfigHasItsRawLinesWithoutSecretsOrFreeText() throws Exception {
    try (var place = new Place(folder, false)) {
      place
          .simulation
          .cluster()
          .change(cluster ->
              LxcLines.append(
                  Objects.requireNonNull(cluster.findGuest(100)).config(),
                  """
                  lxc.cgroup2.devices.allow: c 10:200 rwm
                  lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file
                  lxc.mount.entry: //nas/a mnt/a cifs password=hunter2
                  lxc.environment: DB=hunter2
                  """));

      ToolAnswer config = place.call("show_guest", "{'name': '100', 'part': 'config'}");

      assertThat(config.text())
          .contains(
              "\nlxc.cgroup2.devices.allow: c 10:200 rwm\n",
              "\nlxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file\n",
              "\nlxc.environment: (not shown)")
          .doesNotContain("hunter2");
      assertThat(config.data().toString()).contains("/dev/net/tun").doesNotContain("hunter2");
    }
  }

  @Test
  void timesNameTheirZoneIfANodeHasAnother() throws Exception {
    try (var place = new Place(folder, false)) {
      String job =
          "{'changes': [{'action': 'create', 'kind': 'backup_job', 'id': 'all', 'set': ['all=1', 'storage=local', 'schedule=02:30']}]}";
      applied(place, place.call("plan_change", job));
      String own = ZoneId.systemDefault().getId();

      assertThat(place.call("show_infrastructure", "{'kind': 'backups'}").text())
          .contains("02:30")
          .doesNotContain("Times are");
      place.setNodesZone("Pacific/Chatham");
      assertThat(place.call("show_infrastructure", "{'kind': 'backups'}").text())
          .contains("Times are in " + own, "Pacific/Chatham");
      assertThat(place.call("list_guests", "{}").text()).doesNotContain("Times are");
    }
  }

  @Test
  void aFailingDiskIsNotSaidToHaveLifeLeft() throws Exception {
    try (var place = new Place(folder, true)) {
      place
          .simulation
          .cluster()
          .change(cluster -> cluster.node("pve-1").disks().all().getFirst().health = "FAILED!");
      place.call("cluster_status", "{}");
      assertThat(place.call("show_infrastructure", "{'kind': 'hardware', 'id': 'pve-1'}").text())
          .contains("FAILED!", "replace it")
          .doesNotContainPattern("FAILED.*life left");
    }
  }

  @Test
  void everyPartOfAHeldGuestSaysWhy() throws Exception {
    try (var place = new Place(folder, false)) {
      place.declare("[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\"}]");
      var person = new ManagerCaller(new Actor.Human("mara"), "test", NetworkConfirmation.NOBODY);
      try (var manager = ClusterManager.open(place.workspace(), person)) {
        manager
            .books()
            .hold(new Hold(100, Instant.now(), Hold.Cause.HELD, "repairs", Hold.ANY_ENTRY));
      }
      for (String part : new String[] {"config", "history", "preflight"}) {
        assertThat(place.call("show_guest", "{'name': '100', 'part': '" + part + "'}").text())
            .contains("On hold (repairs)");
      }
    }
  }

  @Test
  void anOrphanSaysWhoseItWas() throws Exception {
    try (var place = new Place(folder, false)) {
      place
          .simulation
          .cluster()
          .handle(
              SimRequest.of("POST", "/nodes/pve-1/storage/local-lvm/content")
                  .root()
                  .with("vmid", "900")
                  .with("filename", "vm-900-disk-0")
                  .with("size", "1G"));
      assertThat(place.call("show_infrastructure", "{'kind': 'storage', 'id': 'local-lvm'}").text())
          .contains("orphaned, its guest 900 no longer exists");
    }
  }

  @Test
  void theKindOtherSaysWhatItNeeds() throws Exception {
    try (var place = new Place(folder, false)) {
      assertThat(place.call("read_docs", "{'topic': 'other'}").text())
          .contains("find must begin with", "node_mount");
      assertThat(place.call("show_infrastructure", "{'kind': 'other'}").text())
          .contains("id must begin with", "node_mount");
      assertThat(place.call("read_docs", "{'topic': 'other', 'find': 'node_mount boot'}").text())
          .contains("nofail", "30 seconds");
    }
  }

  @Test
  void aTasksLogIsFoundByEitherIdButNoOtherPathIsRead() throws Exception {
    try (var place = new Place(folder, false)) {
      place
          .simulation
          .cluster()
          .addGuest(
              Kind.LXC,
              302,
              "pve-1",
              "hostname: dns\nrootfs: local-lvm:vm-302-disk-0,size=4G\n",
              false);
      var snapshot =
          SimRequest.of("POST", "/nodes/pve-1/lxc/302/snapshot").with("snapname", "one").root();
      String upid = String.valueOf(place.simulation.cluster().complete(snapshot).data());
      String read = "{'source': 'task_log', 'id': '%s'}";

      for (String id : List.of(upid, TextDigest.of(upid, 4))) {
        assertThat(place.call("read_untrusted", read.formatted(id)).text()).contains("TASK OK");
      }
      assertThat(
              place
                  .call("read_untrusted", read.formatted("UPID:pve-1:0:0:0:x:../y:root@pam:"))
                  .text())
          .contains("A task id starts with");
    }
  }

  @Test
  void aPasswordInNotesReachesNoModel() throws Exception {
    try (var place = new Place(folder, false)) {
      place.meanwhile("description", "101 Wiki, admin password: hunter2");
      assertThat(place.call("read_untrusted", "{'source': 'description', 'id': '101'}").text())
          .contains("Wiki, admin password: (hidden)")
          .doesNotContain("hunter2");
    }
  }
}
