package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Volume;

/** A restore keeps the data disks that its backup leaves out, whatever happens to it. */
@Order(1)
class KeptDisksTest {
  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void theDiskIsKeptAndTheWayBackKeepsItToo(Kind kind) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, kind);
      scene.api(
          "POST",
          "/nodes/pve-1/" + (kind == Kind.LXC ? "lxc" : "qemu") + "/300/snapshot",
          "snapname=mine");
      scene.simulation.cluster().advance(Duration.ofMinutes(5));

      String plan = scene.run("guest restore 300 --start");
      String said = plan + scene.run(RestoreScene.confirming("guest restore 300 --start", plan));

      assertThat(said)
          .contains("is kept with its present data")
          .doesNotContain("2 disks", "comes back empty", "without that disk", "--as next")
          .endsWith("exit DONE");
      assertWhole(scene, "wanted");
      done(
          scene,
          said.replaceFirst(".*To revert: pivm (guest restore 300 --backup \\S+).*", "$1 --start"));
      assertWhole(scene, "broken");
    }
  }

  @Test
  void dataThatOnlyLaterBackupsIncludeIsKept() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, Kind.LXC);
      scene.set(300, "mp0", "local-lvm:vm-300-disk-1,mp=/data,backup=1,size=3G");

      done(scene, "guest restore 300 --start");

      assertWhole(scene, "wanted");
    }
  }

  @ParameterizedTest
  @EnumSource
  void theDiskOutlastsAFailedRestore(Kind kind) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, kind).damaged(true);
      assertThat(scene.run("import 300")).endsWith("exit DONE");

      String failed = scene.approved("guest restore 300");

      assertThat(failed).doesNotContain("exit DONE", "recreate", "pivm undo");
      assertThat(scene.run("undo --yes")).doesNotContain("--confirm");
      assertThat(scene.run("apply 300 --yes"))
          .contains("pivm guest restore 300")
          .doesNotContain("✓");
      done(
          scene,
          failed.replaceFirst(
              ".*to go back:? pivm (guest restore 300 --backup \\S+).*", "$1 --start"));
      assertWhole(scene, "broken");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "LXC, POST .*/lxc, 1",
    "LXC, POST .*/move_volume, 1",
    "LXC, POST .*/lxc, 2",
    "LXC, POST .*/move_volume, 2",
    "LXC, DELETE .*/lxc/\\d+, 1",
    "QEMU, POST .*/qemu, 1",
    "QEMU, P.* .*/300/config, 1"
  })
  @ShortWaits
  void theDiskOutlastsAKillBeforeOrAfterAnyCall(Kind kind, String call, int number)
      throws IOException {
    for (boolean sent : List.of(false, true)) {
      try (var scene = new RestoreScene(Shape.SINGLE, folder.resolve("sent-" + sent))) {
        backedUp(scene, kind);
        String restore = "guest restore 300 --start";
        var seen = new AtomicInteger();

        boolean killed =
            scene.killed(
                RestoreScene.confirming(restore, scene.run(restore)),
                one -> {
                  int match = (one.method() + " " + one.path()).matches(call) ? 1 : 0;
                  return (sent ? seen.getAndAdd(match) : seen.addAndGet(match)) >= number;
                });

        assertThat(killed).isTrue();
        done(scene, "resume");
        assertWhole(scene, "wanted");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "images, vm-300-disk-0.raw, allow the content type rootdir",
    "rootdir, subvol-300-disk-0.subvol, rename data:300/subvol"
  })
  void aDiskThatProxmoxCannotReassignBlocksBeforeTheShutdown(
      String content, String volume, String reason) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      SimulatedCluster cluster = scene.simulation.cluster();
      scene.api("POST", "/storage", "storage=data", "type=dir", "path=/data", "content=" + content);
      cluster.addGuest(
          Kind.LXC,
          300,
          "pve-1",
          "unprivileged: 1\nrootfs: local-lvm:vm-300-disk-0,size=1G\nmp0: data:300/%s,mp=/data,size=1G\n"
              .formatted(volume),
          true);
      cluster.addBackup(300, "usb-disk", Duration.ofMinutes(1));
      cluster.advance(Duration.ofMinutes(1));

      assertThat(scene.run("guest restore 300 --yes"))
          .contains("can't keep its mp0", reason)
          .endsWith("exit BLOCKED");
      assertThat(scene.<Boolean>guest(300, one -> one.isRunning())).isTrue();
      assertThat(scene.api("GET", "/cluster/resources")).doesNotContain("keeps-disks");
    }
  }

  @Test
  @ShortWaits
  void aResumedRestoreOnlyAsksAboutAKeeperThatWouldLoseData() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, Kind.LXC);
      String restore = "guest restore 300 --start";
      var creations = new AtomicInteger();
      scene.killed(
          RestoreScene.confirming(restore, scene.run(restore)),
          one -> one.isWrite() && one.path().endsWith("/lxc") && creations.incrementAndGet() == 2);

      String plan = scene.run("resume --yes");
      assertThat(plan)
          .containsOnlyOnce("needs approval: --confirm")
          .doesNotContain("destroy 2 guests", "destroy with its disks", "it with its disks");

      String keeper =
          "/nodes/pve-1/lxc/" + plan.replaceFirst(".*temporary lxc (\\d+).*", "$1") + "/config";
      scene.api("PUT", keeper, "mp5=local-lvm:1,mp=/more");
      scene.api("PUT", keeper, "delete=mp5");
      assertThat(scene.run("resume --yes")).contains("destroy 2 guests");

      scene.api("PUT", keeper, "delete=unused0");
      assertThat(scene.approved("resume --yes")).endsWith("exit DONE");
      assertWhole(scene, "wanted");
    }
  }

  @ParameterizedTest
  @CsvSource({"--start", "--without-backup"})
  void theContainerRunsAgainIfItsKeeperCannotBeCreated(String option) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, Kind.LXC);
      scene
          .simulation
          .cluster()
          .intercept((call, answer) ->
              call.isWrite() && call.path().endsWith("/lxc")
                  ? SimResponse.empty(400, "bad template")
                  : answer.apply(call));
      assertThat(scene.approved("guest restore 300 " + option))
          .contains("bad template", "300/start-again");
      assertWhole(scene, "broken");
    }
  }

  @Test
  void theContainerRunsAgainIfTheFirstHandOverIsRefused() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, Kind.LXC);
      var refuses = new AtomicBoolean(true);
      scene
          .simulation
          .cluster()
          .intercept((call, answer) ->
              refuses.get() && call.path().endsWith("/move_volume")
                  ? SimResponse.empty(400, "bad volume")
                  : answer.apply(call));
      assertThat(scene.approved("guest restore 300 --start")).contains("✓ 300/start-again");

      refuses.set(false);
      assertThat(scene.approved("guest restore 300 --start")).endsWith("exit DONE");
      assertWhole(scene, "wanted");
    }
  }

  @Test
  void aDiskThatCouldNotReturnToAReplicatedContainerBlocks() throws IOException {
    try (var scene = new RestoreScene(Shape.ZFS, folder, "VM.Replicate")) {
      scene.api("POST", "/storage", "storage=data", "type=dir", "path=/data", "content=rootdir");
      scene.api("PUT", "/nodes/pve-2/lxc/103/config", "mp0=data:1,mp=/data,replicate=0");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest restore 103"))
          .contains("remove the replication job 103-0")
          .endsWith("exit BLOCKED");
    }
  }

  @Test
  void keepingADiskTakesThePrivilegeToAllocateOnItsStorage() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.api("POST", "/storage", "storage=data", "type=dir", "path=/data", "content=rootdir");
      scene.api("PUT", "/nodes/pve-1/lxc/101/config", "mp0=data:1,mp=/data");
      scene.api("PUT", "/access/acl", "path=/storage/data", "users=ops@pve", "roles=PVEAuditor");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest restore 101"))
          .contains("Datastore.AllocateSpace on /storage/data")
          .endsWith("exit NOT_PERMITTED");
    }
  }

  @ParameterizedTest
  @CsvSource({"LXC, POST .*/move_volume, 2", "QEMU, P.* .*/300/config, 1"})
  @ShortWaits
  void aHalfRestoredGuestIsNeitherStartedNorGivenAnEmptyDisk(Kind kind, String call, int number)
      throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, kind);
      assertThat(scene.run("import 300")).endsWith("exit DONE");
      String restore = "guest restore 300 --start";
      var seen = new AtomicInteger();
      assertThat(
              scene.killed(
                  RestoreScene.confirming(restore, scene.run(restore)),
                  one ->
                      seen.addAndGet((one.method() + " " + one.path()).matches(call) ? 1 : 0)
                          >= number))
          .isTrue();

      assertThat(scene.run("apply 300 --yes")).contains("pivm resume", "Nothing was changed");
      assertThat(scene.run("guest start 300 --yes"))
          .contains("only partly restored", "Nothing was changed");

      done(scene, "resume");
      assertWhole(scene, "wanted");
    }
  }

  @Test
  void aDeclaredDiskThatIsNewerThanTheBackupStaysAttached() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, Kind.QEMU);
      scene.api("PUT", "/nodes/pve-1/qemu/300/config", "scsi2=local-lvm:5");
      assertThat(scene.run("import 300")).endsWith("exit DONE");

      done(scene, "guest restore 300 --start");

      assertWhole(scene, "wanted");
      assertThat(scene.config(300)).contains("scsi2: local-lvm:vm-300-disk-2");
    }
  }

  @Test
  void anEmptyDiskInPlaceOfOneThatARestoreLeftUnusedNeedsApproval() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      backedUp(scene, Kind.QEMU);
      scene.api("PUT", "/nodes/pve-1/qemu/300/config", "scsi2=local-lvm:5");
      scene.api("PUT", "/nodes/pve-1/qemu/300/config", "delete=scsi1");
      assertThat(scene.run("import 300")).endsWith("exit DONE");
      done(scene, "guest restore 300");

      assertThat(scene.run("apply 300 --yes"))
          .contains("may be on the unused", "vm-300-disk-2")
          .endsWith("exit UNCONFIRMED");
    }
  }

  /** The disk grows after the backup, so its size tells it from one that the restore has made. */
  private static Volume backedUp(RestoreScene scene, Kind kind) {
    String disks =
        kind == Kind.LXC
            ? "unprivileged: 1\nhostname: files\nrootfs: %s-0,size=1G\nmp0: %1$s-1,mp=/data,size=1G\n"
            : "name: files\nscsi0: %s-0,size=1G\nscsi1: %1$s-1,backup=0,size=1G\n";
    SimulatedCluster cluster = scene.simulation.cluster();
    cluster.addGuest(
        kind, 300, "pve-1", "#wanted\n" + disks.formatted("local-lvm:vm-300-disk"), true);
    Volume backup = cluster.addBackup(300, "usb-disk", Duration.ofMinutes(1));
    scene.api(
        "PUT",
        "/nodes/pve-1/" + (kind == Kind.LXC ? "lxc" : "qemu") + "/300/resize",
        "disk=" + (kind == Kind.LXC ? "mp0" : "scsi1"),
        "size=3G");
    cluster.advance(Duration.ofMinutes(5));
    scene.set(300, "description", "broken");
    return backup;
  }

  private static void done(RestoreScene scene, String command) {
    String line = command + " --yes";
    String said = scene.run(line);
    assertThat(
            said.contains("--confirm")
                ? scene.run(line + said.replaceFirst(".* with((?: --confirm \\w+)+).*", "$1"))
                : said)
        .endsWith("exit DONE");
  }

  private static void assertWhole(RestoreScene scene, String description) {
    assertThat(scene.config(300))
        .startsWith("#" + description)
        .containsOnlyOnce("#")
        .containsPattern("\n(mp0|scsi1): local-lvm:vm-300-disk-.*size=3G")
        .doesNotContain("unused");
    assertThat(scene.<Boolean>guest(300, one -> one.isRunning())).isTrue();
    assertThat(scene.api("GET", "/cluster/resources")).doesNotContain("keeps-disks");
    assertThat(scene.run("status")).doesNotContain("did not finish");
  }
}
