package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static pivm.assistant.UnmetChangesTest.applied;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Disks;
import pivm.simulator.state.HostSystem;

/** Answers about a node's own system come from the node, or say that they don't. */
class NodeAnswersTest {
  @TempDir Path folder;

  private static ToolAnswer plan(Place place, String action, String kind, String id, String set)
      throws InterruptedException {
    return place.call(
        "plan_change",
        "{'changes': [{'action': '%s', 'kind': '%s', 'id': 'pve-1/%s', 'set': [%s]}]}"
            .formatted(action, kind, id, set));
  }

  private static String list(Place place, String kind) throws InterruptedException {
    return place.call("show_infrastructure", "{'kind': 'other', 'id': '" + kind + "'}").text();
  }

  @Test
  void aCopyNeverPassesForAFileThatWasEditedOnItsNode() throws Exception {
    try (var place = new Place(folder, true)) {
      String read = "{'source': 'file', 'id': 'host/exports'}";
      applied(place, plan(place, "create", "node_file", "etc/exports", "'text=a\\nb'"));
      assertThat(place.call("read_untrusted", read).text()).doesNotContain("copy");
      assertThat(list(place, "node_file")).doesNotContain("differs");
      assertThat(plan(place, "change", "node_file", "etc/exports", "'text=a\\nc'").text())
          .contains("needs: person")
          .doesNotContain("warning");

      place
          .simulation
          .cluster()
          .change(cluster -> {
            cluster.node("pve-1").host().write("/etc/exports", "handmade\n");
            cluster.node("pve-1").host().write("/etc/motd", "handmade\n");
          });
      assertThat(place.call("read_untrusted", read).text())
          .contains("another text on the node")
          .doesNotContain("handmade");
      assertThat(list(place, "node_file")).contains("differs_from_git=version");
      assertThat(plan(place, "change", "node_file", "etc/exports", "'text=a\\nd'").text())
          .contains("warning: this replaces all of");
      assertThat(plan(place, "create", "node_file", "etc/motd", "'text=a'").text())
          .contains("warning: this replaces all of");
      assertThat(applied(place, plan(place, "update_git", "node_file", "etc/exports", "")).text())
          .contains("The manifests are updated");
      place.meanwhile("write", "host/exports by a person\n");
      assertThat(place.call("read_untrusted", read).text())
          .contains("written by others", "another text on the node");
    }
  }

  @Test
  void aPackageIsLookedUpByItsNameAndARoleShowsAllItsPrivileges() throws Exception {
    try (var place = new Place(folder, true)) {
      place
          .simulation
          .cluster()
          .change(all -> all.node("pve-1").host().packages().put("curl", false));
      assertThat(list(place, "node_package pve-1/curl")).contains("curl: installed");
      assertThat(list(place, "node_package pve-1/ethtool"))
          .startsWith("Package pve-1/ethtool: not installed");
      assertThat(list(place, "role PVEDatastoreAdmin")).contains("Datastore.Audit");
    }
  }

  @Test
  void theGuestsOfAnOfflineNodeAreNotSaidToBeStopped() throws Exception {
    try (var place = new Place(folder, false)) {
      place.simulation.cluster().change(cluster -> cluster.node("pve-3").online(false));

      assertThat(place.call("list_guests", "{'node': 'pve-3'}").text())
          .contains("0 running, 0 stopped, ", "pve-3 lxc unknown");
    }
  }

  @Test
  void aGuestThatIsGoneIsSaidToHaveNoBackups() throws Exception {
    try (var place = new Place(folder, false)) {
      assertThat(place.call("show_infrastructure", "{'kind': 'backups', 'id': '120'}").text())
          .startsWith("No backups.");
    }
  }

  @Test
  void aSnapshotGetsItsNoteAsItsDescription() throws Exception {
    try (var place = new Place(folder, false)) {
      applied(
          place,
          place.call(
              "plan_task",
              "{'task': 'snapshot', 'targets': ['100'], 'to': 'before', 'note': 'For version 17'}"));
      assertThat(
              place
                  .simulation
                  .cluster()
                  .handle(SimRequest.of("GET", "/nodes/pve-1/lxc/100/snapshot").root())
                  .bodyText())
          .contains("For version 17");
    }
  }

  @Test
  void aFolderIsLookedUpByItsPathUnlessItIsReserved() throws Exception {
    try (var place = new Place(folder, true)) {
      assertThat(list(place, "node_folder pve-1/mnt/media")).contains("media: not there");
      applied(place, plan(place, "create", "node_folder", "mnt/media/films", ""));
      assertThat(list(place, "node_folder pve-1/mnt/media"))
          .contains("media: exists, with owner root:root");
      assertThat(list(place, "node_folder pve-1/etc/pve/priv")).doesNotContain("exists");
    }
  }

  @Test
  void aGroupShowsItsMembersAndABridgeThatItHasNoPort() throws Exception {
    try (var place = new Place(folder, false)) {
      var cluster = place.simulation.cluster();
      for (SimRequest request :
          List.of(
              SimRequest.of("POST", "/access/groups").with(Map.of("groupid", "family")),
              SimRequest.of("POST", "/access/users")
                  .with(Map.of("userid", "anna@pve", "groups", "family")),
              SimRequest.of("POST", "/nodes/pve-1/network")
                  .with(Map.of("iface", "vmbr7", "type", "bridge")))) {
        cluster.handle(request.root());
      }
      assertThat(list(place, "group")).contains("members=anna@pve");
      assertThat(place.call("show_infrastructure", "{'kind': 'network', 'id': 'pve-1'}").text())
          .containsOnlyOnce("without a port")
          .contains("vmbr7 bridge without a port");
    }
  }

  @Test
  void anInterfaceShowsItsPorts() throws Exception {
    try (var place = new Place(folder, true)) {
      assertThat(
              place.call("show_infrastructure", "{'kind': 'network', 'id': 'pve-1/vmbr0'}").text())
          .contains("bridge_ports=", "Not read: its up and down commands");
    }
  }

  @Test
  void aVmShowsItsSocketsAndAllOptionsOfItsDisks() throws Exception {
    try (var place = new Place(folder, false)) {
      place
          .simulation
          .cluster()
          .addGuest(
              Kind.QEMU,
              300,
              "pve-1",
              "sockets: 4\nscsi0: local-lvm:vm-300-disk-0,cache=writeback,discard=on,iothread=1,mbps_rd=80,mbps_wr=40,size=8G\n",
              false);
      assertThat(place.call("show_guest", "{'vmid': 300}").text()).contains("each of 4 sockets");
      assertThat(place.call("show_guest", "{'vmid': 300, 'part': 'config'}").text())
          .contains("mbps_wr=40");
    }
  }

  @Test
  void onlyItsCheckVerifiesAScript() throws Exception {
    try (var place = new Place(folder, true)) {
      ToolAnswer bare = applied(place, plan(place, "create", "node_script", "a", "'text=sync'"));
      assertThat(bare.text())
          .contains("ran, but", "has no check")
          .doesNotContain("Verified", "Undo");
      assertThat(bare.data().flag("in_effect")).isFalse();
      assertThat(plan(place, "change", "node_script", "a", "'text=sync'").text())
          .contains("Nothing was run");

      ToolAnswer checked =
          applied(
              place,
              plan(place, "create", "node_script", "b", "'text=sync', 'check=test -d /etc'"));
      assertThat(checked.text()).contains(": done", "Verified");
      assertThat(checked.data().flag("in_effect")).isTrue();

      place.meanwhile(
          "write", "cluster/nodes.json {\"scripts\": [{\"id\": \"pve-1/c\", \"text\": \"sync\"}]}");
      String everywhere =
          "{'changes': [{'action': 'create', 'kind': 'node_script', 'id': '*/d', 'set': ['text=sync']}]}";
      assertThat(applied(place, place.call("plan_change", everywhere)).text())
          .contains("pve-1/d did");
      String reset =
          "{'changes': [{'action': 'reset_to_git', 'kind': 'node_script', 'id': 'pve-1/c'}]}";
      assertThat(applied(place, place.call("plan_change", reset)).text())
          .contains("ran, but", "has no check");
    }
  }

  @Test
  void anUndoIsNotAsAskedIfAFolderHasGotAFileSinceItsPlan() throws Exception {
    try (var place = new Place(folder, true)) {
      ToolAnswer made = plan(place, "create", "node_folder", "srv/films", "'mode=0750'");
      applied(place, made);
      ToolAnswer undo =
          place.call("plan_task", "{'task': 'undo', 'targets': ['" + Place.plan(made) + "']}");
      HostSystem host = place.simulation.cluster().with(cluster -> cluster.node("pve-1").host());
      // An undo takes the cluster's lock once it is planned and approved.
      place
          .simulation
          .cluster()
          .intercept((request, answer) -> {
            if (request.method().equals("POST") && request.path().equals("/pools")) {
              host.write("/srv/films/holiday.mkv", "data");
            }
            return answer.apply(request);
          });

      assertThatThrownBy(() -> applied(place, undo))
          .message()
          .contains("holiday.mkv", "What was left out stays as it is.")
          .doesNotContain("Verified", "as asked");
    }
  }

  @Test
  void aUnitNeedsNoEntryToBeAskedAbout() throws Exception {
    try (var place = new Place(folder, true)) {
      assertThat(list(place, "node_service pve-1/smbd")).contains("smbd: inactive, disabled");
      assertThat(list(place, "node_service pve-1/ssh.service")).contains(": active, enabled");
      assertThat(list(place, "node_service pve-1/nosuch")).contains("no such unit");
      for (String id : List.of("", " pve-1", " pve-1/--all", " pve-1/a b", " pve-9/ssh")) {
        assertThat(list(place, "node_service" + id)).contains("NODE/NAME").doesNotContain("Unit ");
      }
    }
  }

  @Test
  void aUnitIsTheSameWithAndWithoutItsSuffix() throws Exception {
    try (var place = new Place(folder, true)) {
      String fields = "'text=a', 'service=smbd.service'";
      applied(place, plan(place, "create", "node_file", "etc/samba/smb.conf", fields));
      assertThat(list(place, "node_service pve-1/smbd")).contains("smbd: active, enabled");
      assertThat(list(place, "node_file")).doesNotContain("differs");
    }
  }

  @Test
  void listsSayHowThingsAreDoing() throws Exception {
    try (var place = new Place(folder, true)) {
      place
          .simulation
          .cluster()
          .change(cluster -> {
            var node = cluster.node("pve-1");
            node.disks().all().getFirst().lifeLeft = 63;
            node.disks()
                .make(new Disks.Pool("tank", "single", List.of(node.disks().all().getLast())));
            node.host()
                .mounts()
                .datasets()
                .put("tank/a", Map.of("canmount", "noauto", "used", "2147483648"));
            node.host().write("/etc/modprobe.d/a.conf", "options zfs zfs_arc_max=1\n");
            node.host().write("/etc/modprobe.d/b.conf", "options zfs zfs_arc_max=2\n");
            node.stoppedServices().add("pvescheduler");
            for (int i = 1; i <= 50; i++) {
              node.log(cluster.time().seconds() - i, "loud", "loud[9]: again");
            }
          });

      assertThat(place.call("cluster_status", "{}").text())
          .containsPattern("--unit pvescheduler(?! \\()");
      assertThat(place.call("show_infrastructure", "{'kind': 'hardware', 'id': 'pve-1'}").text())
          .contains("PASSED, 63 % of its life left", "ZFS pool tank ONLINE", "no scrub");
      assertThat(list(place, "node_dataset")).contains("status=not mounted; 2 GiB used");
      assertThat(list(place, "kernel_module")).contains("a.conf and then /etc/modprobe.d/b.conf");
      assertThat(list(place, "node_service"))
          .contains("A node can have more", "pvescheduler: dead");
      assertThat(
              place
                  .call("read_untrusted", "{'source': 'node_log', 'id': 'pve-1 unit=loud'}")
                  .text())
          .contains("the same 48 more times");
      assertThat(place.call("read_docs", "{'topic': 'limits', 'find': 'protect'}").text())
          .contains("Change Protection");
    }
  }
}
