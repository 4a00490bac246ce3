package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.rails.Actor;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.simulator.api.call.SimRequest;

/** The hardware, backups and charts on a guest's page. */
class GuestPanelsTest {
  private static final String PAGE = "/guests/100";
  private static final String ENTRY =
      """
      {"type": "lxc", "vmid": 100, "template": "EXISTING", "memory": 640, "state": "running",
       "options": {"mp0": "local-lvm:2,mp=/photos,backup=0"}}
      """;

  @TempDir Path folder;

  private static void set(Site site, int vmid, String key, String value) {
    site.simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(vmid)).config().put(key, value));
  }

  private static String preview(Visitor user, String field, String value) throws Exception {
    assertThat(user.get(PAGE).body()).contains("name=\"" + field + "\" value=\"" + value + "\"");
    return user.post(
            PAGE + "/edit",
            user.form(PAGE) + "&what=set&of=100&" + field + "=" + Site.encoded(value))
        .body();
  }

  @Test
  void powerAndHardwareComeFirstAndEachUserGetsTheirOwnButtons() throws Exception {
    try (var site = new Site(folder, ENTRY)) {
      site.simulation
          .cluster()
          .handle(
              SimRequest.of("POST", "/cluster/backup")
                  .root()
                  .with("id", "nightly")
                  .with("vmid", "100")
                  .with("storage", "local")
                  .with("schedule", "sat 02:30")
                  .with("exclude-path", "/cache"));
      site.applyUnattended(new Actor.Human("root"));
      site.readChanges();
      set(site, 100, "mp1", "/tank/<i>films,mp=/media");
      set(site, 100, "memory", "768");
      site.readChanges();
      site.lookAnew();
      Visitor root = site.root();
      site.await(() -> root.get(PAGE).body().contains("<ins>768 MiB"));
      assertThat(root.get(PAGE).body())
          .containsSubsequence(
              "Restart</button>", "<b>768 MiB</b>", "?add=disk", "It differs from the manifest")
          .contains("?add=mount", "?add=device", "?add=card", "<b>/tank/&lt;i&gt;films</b>")
          .contains(
              "/photos is left out", "/media is left out", "/cache is left out", "at sat 02:30")
          .containsOnlyOnce("Include it")
          .containsPattern("Marked on the charts\"><li>[^<]*memory 640 MiB → 768 MiB")
          .contains("<line x1=", "vm101")
          .doesNotContain("<i>films", "<figure")
          .doesNotContainPattern(">[^<]*\\b[Gg]it\\b");
      assertThat(preview(root, "f.state", "absent")).contains("Type <strong>ct100</strong>");
      assertThat(preview(root, "f.options.mp0", "local-lvm:2,mp=/photos,backup=1"))
          .contains(">Apply</button>");
      assertThat(site.runs(100)).isTrue();

      assertThat(site.user("mara", "/vms/100", "PVEAuditor").get(PAGE).body())
          .contains("/photos is left out")
          .doesNotContain("/edit", "More</summary>", "vm101", "nightly", "sat 02:30");
      assertThat(site.user("jonas", "/vms/100", "PVEVMUser").get(PAGE).body())
          .contains("Restart</button>")
          .doesNotContain("Destroy");
    }
  }

  @Test
  void aContainerWithoutCoresMayUseAllOfItsNodes() throws Exception {
    try (var site = new Site(folder, ENTRY)) {
      site.simulation
          .cluster()
          .change(all -> Objects.requireNonNull(all.findGuest(100)).config().remove("cores"));
      site.lookAnew();

      assertThat(site.root().get(PAGE).body()).contains("All the node’s cores");
    }
  }

  @Test
  void newerBackupsDoNotHideASnapshot() throws Exception {
    try (var site = new Site(folder, ENTRY)) {
      var cluster = site.simulation.cluster();
      cluster.handle(
          SimRequest.of("POST", "/nodes/pve-1/lxc/100/snapshot").root().with("snapname", "early"));
      cluster.advance(Duration.ofMinutes(5));
      for (int i = 0; i < 9; i++) {
        cluster.handle(
            SimRequest.of("POST", "/nodes/pve-1/vzdump")
                .root()
                .with("vmid", "100")
                .with("storage", "local"));
        cluster.advance(Duration.ofMinutes(5));
      }
      assertThat(site.root().get(PAGE).body()).contains(">7 more<", "with=early\">Roll back");
    }
  }

  @Test
  void scheduledSnapshotsAreOneLineThatOpens() throws Exception {
    try (var site = new Site(folder, ENTRY)) {
      var cluster = site.simulation.cluster();
      String last = "";
      for (int number = 1; number <= 3; number++) {
        var one = new ScheduledSnapshot(100, Instant.ofEpochSecond(3600L * number), number);
        last = one.name();
        cluster.complete(
            SimRequest.of("POST", "/nodes/pve-1/lxc/100/snapshot")
                .root()
                .with("snapname", last)
                .with("description", one.description()));
      }
      assertThat(site.root().get(PAGE).body())
          .contains("<summary>3 scheduled, the newest ", "with=" + last + "\">Roll back")
          .doesNotContain("Edit this text");
    }
  }

  @Test
  void aTemplateHasAPageWithoutPower() throws Exception {
    try (var site =
        new Site(
            folder,
            "{\"type\": \"vm\", \"vmid\": 900, \"hostname\": \"base\", \"template\": \"101\", \"state\": \"template\"}")) {
      site.applyUnattended(new Actor.Human("root"));
      site.lookAnew();
      Visitor root = site.root();
      assertThat(root.get("/guests/900").body())
          .contains("<h1>base</h1>", ">Template<", "scsi0", "Destroy…")
          .doesNotContain("value=\"start\"", "Take snapshot", "Console</a>");
      assertThat(root.get("/guests/900/edit").statusCode()).isEqualTo(200);
      assertThat(root.get(PAGE).body()).contains("href=\"/guests/900\"");
      Visitor mara = site.user("mara", "/vms/100", "PVEAuditor");
      assertThat(mara.get("/guests/900").statusCode()).isEqualTo(403);
      assertThat(mara.get(PAGE).body()).doesNotContain("/guests/900");
    }
  }
}
