package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import pivm.engine.orders.assistant.AssistantPolicy;

/** "Done" comes only from comparing what was asked with the cluster. */
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class UnmetChangesTest {
  private static final String LINE = "lxc.cgroup2.devices.allow: c 10:200 rwm";

  /** What is asked, and what the plan and its result must say. */
  private static final String CASES =
      """
      change | guest | 100 | setup.packages=git          | only runs in a new guest
      change | guest | 100 | template=local:vztmpl/x.tar.zst | only counts for a new guest
      change | guest | 102 | cores=7                     | is in its entry's ignore
      create | image | own | url=file:build/missing.iso  | missing.iso
      create | kernel_arg | pve-1/iommu | value=pt     | reboot
      change | guest | 104 | lxc=%s | waits for a restart
      """
          .formatted(LINE);

  @TempDir Path folder;

  @Test
  void whatTheClusterLacksIsNeverDoneAndARestartWritesWhatWaits() throws Exception {
    try (var place = new Place(folder, true)) {
      place.declare(
          """
          [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "EXISTING"},
           {"type": "lxc", "vmid": 102, "hostname": "ct102", "template": "EXISTING", "ignore": ["cores"]},
           {"type": "lxc", "vmid": 104, "hostname": "ct104", "template": "EXISTING"}]
          """);
      for (String row : CASES.lines().toList()) {
        String[] cells = row.split(" +\\| ", -1);
        String change = change(cells[0], cells[1], cells[2], cells[3]);
        ToolAnswer plan = place.call("plan_change", change);
        assertThat(plan.text()).as(row).contains(cells[4]);
        ToolAnswer result = applied(place, plan);
        assertThat(result.text())
            .as(row)
            .contains("not all of it is in effect", cells[4])
            .doesNotContain(": done", "desired state", "Verified");
        assertThat(result.data().flag("in_effect")).isFalse();
        if (cells[0].equals("change")) {
          assertThat(place.call("plan_change", change).text())
              .as("again: " + row)
              .contains(cells[4])
              .doesNotContain("desired state");
        }
      }
      String weekly = change("change", "host_updates", "", "schedule=Sat 02:00");
      assertThat(applied(place, place.call("plan_change", weekly)).text())
          .contains("not all of it is in effect", "no timer is known");
      String reset = "{'changes': [{'action': 'reset_to_git', 'kind': 'guest', 'id': '104'}]}";
      assertThat(place.call("plan_change", reset).text())
          .contains("plan_task restart 104")
          .doesNotContain("desired state");
      assertThat(
              place.call("plan_task", "{'task': 'fetch_images', 'targets': ['all_images']}").text())
          .contains("missing.iso");
      String later = "{'task': 'restart', 'targets': ['104'], 'at': 'Sat 22:00'}";
      assertThat(place.call("plan_task", later).text()).contains("Not in effect: the raw lines");

      ToolAnswer restart = place.call("plan_task", "{'task': 'restart', 'targets': ['104']}");
      assertThat(restart.text()).contains("needs: person", "10:200");
      assertThat(applied(place, restart).text()).contains(": done", "Verified");
      assertThat(place.facts().get("104")).startsWith("true").contains(LINE);
      assertThat(place.call("plan_change", reset).text()).contains("already in the desired state");
    }
  }

  @Test
  void aChangeIsComparedAfterTheRestartThatItsPlanIncludes() throws Exception {
    try (var place = new Place(folder, true)) {
      place.declare(
          """
          [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "EXISTING", "ignore": ["cores"]},
           {"type": "vm", "vmid": 103, "hostname": "vm103", "template": "EXISTING"}]
          """);
      ToolAnswer stored = result(place, "103", "'cores=3'", "restart");
      assertThat(stored.data().flag("in_effect")).isFalse();
      assertThat(stored.data().flag("stored")).isTrue();
      assertThat(stored.text())
          .contains(": done", "Stored in Proxmox, not checked inside: cores")
          .doesNotContain("waits for a restart", "Not in effect", "Verified");
      assertThat(applied(place, "103", "'cores=4'", "shut_down", "start"))
          .contains(": done", "Stored in Proxmox, not checked inside: cores")
          .doesNotContain("waits for a restart", "Not in effect", "Verified");
      assertThat(applied(place, "103", "'cores=5'", "snapshot", "restart"))
          .contains(": done", "Stored in Proxmox, not checked inside: cores")
          .doesNotContain("waits for a restart", "Not in effect", "Verified");
      assertThat(applied(place, "103", "'cores=6'", "snapshot")).contains("waits for a restart");
      assertThat(applied(place, "100", "'cores=7', 'memory=768'", "restart"))
          .contains("not all of it is in effect", "is in its entry's ignore")
          .doesNotContain("Verified");
    }
  }

  private static String applied(Place place, String vmid, String set, String... tasks)
      throws Exception {
    return result(place, vmid, set, tasks).text();
  }

  /** Applies one plan that changes a guest and then runs tasks on it. */
  private static ToolAnswer result(Place place, String vmid, String set, String... tasks)
      throws Exception {
    String change =
        "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '%s', 'set': [%s]}]}"
            .formatted(vmid, set);
    ToolAnswer plan = place.call("plan_change", change);
    for (String task : tasks) {
      String next =
          "{'task': '%s', 'targets': ['%s'], 'after': '%s'}"
              .formatted(task, vmid, plan.data().text("plan"));
      plan = place.call("plan_task", next);
    }
    return applied(place, plan);
  }

  @Test
  void ignoringAFieldOnlyUpdatesTheManifests() throws Exception {
    try (var place = new Place(folder, true)) {
      place.declare("[{\"type\": \"lxc\", \"vmid\": 104, \"template\": \"EXISTING\"}]");
      ToolAnswer plan = place.call("plan_change", change("ignore", "guest", "104", "memory"));
      assertThat(applied(place, plan).text())
          .contains("The manifests are updated.")
          .doesNotContain("desired state");
    }
  }

  @Test
  void theHistoryNamesWhatARunCreatedOnANode() throws Exception {
    try (var place = new Place(folder, true)) {
      applied(
          place,
          place.call(
              "plan_change", change("create", "node_folder", "pve-1/srv/media", "mode=0750")));
      assertThat(place.call("list_changes", "{}").text()).contains("pve-1/srv/media");
    }
  }

  @Test
  void aScheduleOfSnapshotsIsOnlyWrittenOnceAPersonApproves() throws Exception {
    try (var place = new Place(folder, false)) {
      place.allow(AssistantPolicy.Mode.OPERATE);
      place.declare(
          "[{\"type\": \"lxc\", \"vmid\": 102, \"hostname\": \"ct102\", \"template\": \"EXISTING\"}]");
      var before = place.state();

      ToolAnswer plan =
          place.call("plan_change", change("change", "guest", "102", "keep_snapshots=daily=7"));

      assertThat(plan.text()).contains("keep_snapshots", "needs: person");
      assertThat(place.state()).isEqualTo(before);
    }
  }

  @Test
  void aDiskThatLeavesItsEntryIsSaidToStayWithoutABackup() throws Exception {
    try (var place = new Place(folder, true)) {
      place.declare(
          "[{\"type\": \"lxc\", \"vmid\": 102, \"hostname\": \"ct102\", \"template\": \"EXISTING\"}]");
      String job =
          change("create", "backup_job", "all", "all=1', 'storage=local', 'schedule=02:00");
      applied(place, place.call("plan_change", job));
      applied(
          place,
          place.call(
              "plan_change",
              change("change", "guest", "102", "options.mp0=local-lvm:1,mp=/data,backup=0")));
      ToolAnswer dropped =
          place.call("plan_change", change("change", "guest", "102", "options.mp0="));
      assertThat(applied(place, dropped).text())
          .contains("Nothing was removed in Proxmox")
          .doesNotContain("desired state");
      assertThat(place.call("show_infrastructure", "{'kind': 'backups', 'id': '102'}").text())
          .contains("no job backs up: mp0");
    }
  }

  private static String change(String action, String kind, String id, String field) {
    return "{'changes': [{'action': '%s', 'kind': '%s', 'id': '%s', 'set': ['%s']}]}"
        .formatted(action, kind, id, field);
  }

  static ToolAnswer applied(Place place, ToolAnswer plan) throws InterruptedException {
    String id = Place.plan(plan);
    if (plan.text().contains("own login")) {
      place.runAsRoot(id);
    } else {
      assertThat(place.approve(id)).as(plan.text()).isTrue();
    }
    ToolAnswer result = place.apply(id);
    while (result.data().has("steps_done")) {
      result = place.call("show_plan", "{'plan': '" + id + "', 'wait': true}");
    }
    return result;
  }
}
