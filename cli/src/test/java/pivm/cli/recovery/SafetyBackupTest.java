package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Guest;

/** A safety backup loses nothing, and one that can't be made doesn't leave a person stuck. */
class SafetyBackupTest {
  private static final String HINT = "To go on without the safety backup: pivm ";
  private static final String WIKI =
      """
      [{"type": "lxc", "vmid": 101, "hostname": "wiki", "storage": "ceph:8",
        "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"}]
      """;

  @TempDir Path folder;

  private static void breakDisks(RestoreScene scene, int vmid) {
    scene
        .simulation
        .cluster()
        .change(cluster ->
            Backups.disks(cluster, Objects.requireNonNull(cluster.findGuest(vmid)))
                .forEach(disk -> disk.damaged(true)));
  }

  private static boolean runs(RestoreScene scene, int vmid) {
    return scene.guest(vmid, Guest::isRunning);
  }

  private static String hinted(String output) {
    assertThat(output).contains(HINT);
    return output.replaceFirst(".*" + HINT + "(.*? --without-backup).*", "$1");
  }

  private static List<SimRequest> backupCalls(RestoreScene scene) {
    List<SimRequest> calls = new CopyOnWriteArrayList<>();
    scene
        .simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/vzdump")) {
            calls.add(request);
          }
          return answer.apply(request);
        });
    return calls;
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest remove 101", "guest restore 101", "guest recreate 101"})
  void theBackupFollowsTheShutdownAndGoesToTheStorageOfTheJob(String command) throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.declare(WIKI);
      scene.api(
          "POST",
          "/nodes/pve-1/storage/ceph/content",
          "vmid=101",
          "filename=vm-101-disk-7",
          "size=1G");
      scene.set(101, "unused0", "ceph:vm-101-disk-7");
      String plan = scene.run(command);
      assertThat(plan)
          .contains(
              "First, a safety backup goes to pbs",
              "started again if the backup fails",
              "doesn't contain unused0");
      assertThat(scene.run(RestoreScene.confirming(command, plan)))
          .containsSubsequence("✓ 101/shutdown", "✓ 101/backup")
          .endsWith("exit DONE");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "guest restore 100 --start, 100, false",
    "guest restore 100, 100, true",
    "guest recreate 101, 101, false",
    "guest remove 101, 101, true"
  })
  void aFailedBackupStartsTheGuestAgainAndThePrintedCommandGoesOn(
      String command, int vmid, boolean ha) throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.declare(WIKI);
      if (ha) {
        scene.api("POST", "/cluster/ha/resources", "sid=" + vmid);
        scene.simulation.cluster().advance(Duration.ofMinutes(1));
      }
      breakDisks(scene, vmid);

      String failed = scene.approved(command);
      assertThat(failed)
          .contains("it was not destroyed", "it is running again")
          .doesNotContain("safety backup: pbs", "to go back", "exit DONE");
      assertThat(runs(scene, vmid)).isTrue();

      List<SimRequest> calls = backupCalls(scene);
      String plan = scene.run(hinted(failed) + " --yes");
      assertThat(plan)
          .contains("make no safety backup")
          .doesNotContain("pivm approve")
          .endsWith("exit UNCONFIRMED");
      assertThat(scene.run(RestoreScene.confirming(hinted(failed), plan))).endsWith("exit DONE");
      assertThat(calls).isEmpty();
    }
  }

  @Test
  void aBackupThatFailsAfterTheProcessWasKilledStartsTheGuestOnResume() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      breakDisks(scene, 100);
      String command = RestoreScene.confirming("guest restore 100", scene.run("guest restore 100"));
      assertThat(scene.killed(command, call -> call.path().matches(".*/tasks/.*vzdump.*")))
          .isTrue();
      assertThat(runs(scene, 100)).isFalse();

      assertThat(scene.run("resume"))
          .contains("guest 100, which was off for work that has failed, was started again");
      assertThat(runs(scene, 100)).isTrue();
      assertThat(scene.approved("resume --without-backup")).endsWith("exit DONE");
    }
  }

  @Test
  void aVmThatWouldNotStartForItsBackupIsNotShutDown() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "ide2", "local:iso/gone.iso,media=cdrom");
      String refusal = scene.run("guest restore 100");
      assertThat(refusal).contains("a backup starts the VM briefly").endsWith("exit BLOCKED");
      assertThat(scene.run("guest remove 100 --commands"))
          .contains("can't be backed up before it is destroyed")
          .doesNotContain("qm destroy", "--confirm")
          .endsWith("exit BLOCKED");
      assertThat(scene.approved(hinted(refusal))).endsWith("exit DONE");
    }
  }

  @Test
  void theApprovalOfARestoreWithABackupDoesNotCoverOneWithout() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      assertThat(
              scene.run(
                  RestoreScene.confirming(
                      "guest restore 100 --without-backup", scene.run("guest restore 100"))))
          .endsWith("exit UNCONFIRMED");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"timer:pivm-guests", "assistant:helper", "commit:9c41e7a"})
  void onlyAPersonGoesOnWithoutABackup(String actor) {
    var caller = new ManagerCaller(Actor.parse(actor), "test", NetworkConfirmation.NOBODY);
    assertThatThrownBy(() -> caller.skippingBackups(true)).hasMessageContaining("Only a person");
  }

  @Test
  void aNasGetsMoreMemoryWithoutACopyOfItsPassedDisk() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "scsi1", "/dev/disk/by-id/ata-WD10,serial=WD10,size=976762584K");
      scene.run("import 100");
      List<SimRequest> calls = backupCalls(scene);

      String refusal = scene.run("guest set 100 memory=5000 --apply --yes");
      assertThat(refusal)
          .contains(
              "would copy all of scsi1 (931.5 GiB)", "pivm guest set 100 scsi1.backup=0 --apply");
      assertThat(scene.approved(hinted(refusal)))
          .contains("✓ 100/configure", "1 change waits for a restart");
      assertThat(calls).isEmpty();
      assertThat(scene.run("guest set 100 memory=5001 --apply --yes")).endsWith("exit BLOCKED");
      assertThat(scene.run("guest set 100 scsi1.backup=0 --apply"))
          .contains("--confirm")
          .doesNotContain("backed up first");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory=5000", "scsi0.size=70G"})
  void aPassedDiskIsLeftOutBeforeTheBackupForAnotherChange(String change) throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "scsi1", "/dev/disk/by-id/ata-SIMULATED_SIM1B,size=976762584K");
      scene.run("import 100");
      scene.run("guest set 100 scsi1.backup=0 " + change);
      scene.becomeRoot();

      assertThat(scene.approved("apply 100"))
          .containsSubsequence("✓ 100/leave-out-disks", "✓ 100/backup", "✓ 100/")
          .doesNotContain("✗");
    }
  }

  @Test
  void aPassedDiskThatIsBeingLeftOutNeedsNoRoom() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      String config =
          "scsi0: local-lvm:vm-210-disk-0,size=4G\nscsi1: /dev/disk/by-id/ata-WD80,size=8T\n";
      scene.simulation.cluster().addGuest(Kind.QEMU, 210, "pve-1", config, true);
      scene.run("import 210");
      scene.run("guest set 210 scsi1.backup=0 memory=768");

      assertThat(scene.run("plan 210"))
          .contains("Next: pivm apply 210")
          .doesNotContain("blocked", "8 TiB");
    }
  }

  @Test
  void aSmallPassedDiskIsBackedUpLikeAnyOther() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(100, "scsi1", "/dev/disk/by-id/usb-STICK,size=8G");
      scene.run("import 100");
      assertThat(scene.run("guest set 100 memory=5000 --apply --yes"))
          .contains("✓ 100/backup", "✓ 100/configure");
    }
  }

  @Test
  void anEditWhoseBackupHasFailedIsFinishedOnlyOnce() throws IOException {
    try (var scene = new RestoreScene(Shape.HOMELAB, folder)) {
      scene.set(102, "cores", "1");
      scene.run("import 102");
      breakDisks(scene, 102);
      assertThat(scene.approved(hinted(scene.run("guest set 102 cores=+1 --apply --yes"))))
          .endsWith("exit DONE");
      assertThat(scene.config(102)).contains("cores: 2");
    }
  }

  @Test
  void theOptionsOfTheJobAreUsedUnlessTheyAreForbiddenOrLoseData() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene
          .simulation
          .cluster()
          .change(cluster ->
              cluster
                  .backupJobs()
                  .values()
                  .forEach(job ->
                      job.putAll(
                          Map.of(
                              "exclude-path",
                              "/cache\n/media",
                              "bwlimit",
                              "5000",
                              "pbs-change-detection-mode",
                              "metadata",
                              "fleecing",
                              "enabled=1,storage=ceph"))));
      List<SimRequest> calls = backupCalls(scene);

      assertThat(scene.run("guest backup 100 --yes")).endsWith("exit DONE");
      assertThat(calls.getLast().parameters())
          .containsKey("fleecing")
          .doesNotContainKeys("bwlimit", "exclude-path");
      assertThat(scene.run("guest backup 101 --yes"))
          .contains("leaves out /cache and /media")
          .endsWith("exit DONE");
      assertThat(calls.getLast().parameters())
          .containsKeys("exclude-path", "pbs-change-detection-mode");
      assertThat(scene.approved("guest remove 101")).endsWith("exit DONE");
      assertThat(calls.getLast().parameters())
          .containsKey("pbs-change-detection-mode")
          .doesNotContainKey("exclude-path");
    }
  }

  @Test
  void aRollbackNamesTheBackupFromBeforeTheUpdateThoughEditsHaveFollowed() throws IOException {
    try (var scene = new RestoreScene(Shape.HOMELAB, folder)) {
      scene.set(102, "cores", "4");
      scene.run("import 102");
      scene.run("guest set 102 cores=1 --apply --yes");
      String volume =
          scene
              .simulation
              .cluster()
              .with(cluster -> {
                var made =
                    Backups.of(
                            Objects.requireNonNull(cluster.findGuest(102)),
                            cluster.storages().get("tank"))
                        .getFirst();
                made.notes(String.valueOf(made.notes()).replace("a change", "the update"));
                return made.id();
              });
      scene.run("guest set 102 cores=2 --apply --yes");
      assertThat(scene.run("guest set 102 cores=3 --apply --yes"))
          .contains("stays until", "is removed");
      assertThat(scene.run("rollback 102"))
          .contains(
              "It goes back to before the change",
              "--to " + volume + " goes back to before the update of");
    }
  }

  @Test
  void aRestoreWithoutABackupDoesNotOfferAnOlderOneAsTheWayBack() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      assertThat(scene.approved("guest restore 100")).contains("To revert");
      assertThat(scene.approved("guest restore 100 --without-backup"))
          .doesNotContain("To revert")
          .endsWith("exit DONE");
    }
  }

  @Test
  void aGuestThatWasDestroyedForARestoreIsNotCreatedEmpty() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.declare(WIKI);
      scene.simulation.cluster().addBackup(101, "pbs", Duration.ZERO).damaged(true);
      assertThat(scene.approved("guest restore 101 --to pve-2 --without-backup"))
          .contains("✓ 101/destroy", "✗ 101/restore");
      assertThat(scene.run("apply --yes")).contains("It no longer exists", "Nothing was changed");
    }
  }

  @Test
  void anotherStorageThanThatOfTheJobIsPointedOut() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene
          .simulation
          .cluster()
          .change(cluster -> cluster.storages().get("pbs").space("pve-1").full(true));
      scene.simulation.cluster().advance(Duration.ofMinutes(1));
      assertThat(scene.run("guest restore 100"))
          .contains("goes to local (its job's storage pbs can't take it)");
    }
  }

  @ParameterizedTest
  @CsvSource({"guest restore 101, false", "guest recreate 101, false", "guest restore 101, true"})
  void aResumeWhoseBackupFailsStartsTheGuestUnlessSomebodyHasStoppedIt(
      String command, boolean stopped) throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.declare(WIKI);
      String confirmed = RestoreScene.confirming(command, scene.run(command));
      assertThat(scene.killedAfter(confirmed, "/vzdump", 101)).isTrue();
      for (String action : stopped ? List.of("start", "stop") : List.<String>of()) {
        scene.api("POST", "/nodes/pve-1/lxc/101/status/" + action);
        scene.simulation.cluster().advance(Duration.ofMinutes(1));
      }
      breakDisks(scene, 101);

      assertThat(scene.approved("resume")).contains("✗ 101/backup").doesNotContain("pivm undo");

      assertThat(runs(scene, 101)).isEqualTo(!stopped);
    }
  }

  @Test
  void aGuestRunsWhileItsBackupWouldWaitForAnother() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      String command = RestoreScene.confirming("guest restore 100", scene.run("guest restore 100"));
      var cluster = scene.simulation.cluster();
      var begun = new AtomicBoolean();
      var busyAtShutdown = new AtomicBoolean();
      cluster.intercept((request, answer) -> {
        boolean shutdown = request.path().endsWith("/shutdown");
        if ((shutdown || "active".equals(request.parameters().get("source")))
            && !begun.getAndSet(true)) {
          scene.api("POST", "/nodes/pve-1/vzdump", "all=1", "exclude=100", "storage=usb-disk");
        }
        if (shutdown) {
          busyAtShutdown.set(
              scene.api("GET", "/nodes/pve-1/tasks", "source=active").contains("vzdump"));
        }
        return answer.apply(request);
      });

      assertThat(scene.run(command)).endsWith("exit DONE");
      assertThat(busyAtShutdown).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest remove 101", "guest restore 101", "guest recreate 101"})
  void aScriptStartsTheGuestAgainIfItsBackupFails(String command) throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.declare(WIKI);
      assertThat(scene.run(command + " --dry-run --commands"))
          .containsSubsequence(
              "set -e", "pct shutdown 101", "vzdump 101", "|| { pct start 101; false; } pct ");
    }
  }

  @Test
  void aContainerIsNotOverwrittenIfItsPoolHasFilledUpDuringTheBackup() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      var cluster = scene.simulation.cluster();
      cluster.intercept((request, answer) -> {
        if (request.path().endsWith("/vzdump")) {
          cluster.change(state -> state.storages().get("ceph").space("pve-1").full(true));
        }
        return answer.apply(request);
      });

      assertThat(scene.approved("guest restore 101"))
          .contains("for its restored disks", "✓ 101/start-again");
      assertThat(scene.config(101)).contains("rootfs");
    }
  }
}
