package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.RestoreScene;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.rails.OwnSnapshot;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** Snapshots and the backups in their place are rolled back to, and expire, alike. */
class SafetyCopyTest {
  @TempDir Path folder;

  private RestoreScene scene(boolean bindMount) throws IOException {
    var scene = new RestoreScene(Shape.CEPH, folder);
    scene.becomeRoot();
    if (bindMount) {
      scene.set(101, "mp0", "/srv,mp=/srv");
    }
    scene.run("import 101");
    return scene;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRollbackPassesOverAnEmptyUpdateAndHoldsTheGuest(boolean bindMount) throws IOException {
    try (var scene = scene(bindMount)) {
      assertThat(scene.run("update containers 101 --yes")).endsWith("exit DONE");
      scene.set(101, "cpuunits", "70");
      assertThat(scene.run("update containers 101 --yes")).endsWith("exit DONE");

      assertThat(scene.run("snapshot expire --before 2099-01-01 --guest 101 --yes"))
          .contains("the way back to before the update")
          .endsWith("exit UNCONFIRMED");
      String plan = scene.run("rollback 101");
      assertThat(plan)
          .contains("It goes back to before the update", "before the check for updates");
      assertThat(scene.run(RestoreScene.confirming("rollback 101", plan)))
          .contains("is on hold until")
          .endsWith("exit DONE");
      assertThat(scene.<String>guest(101, one -> one.config().get("cpuunits", ""))).isEmpty();
      assertThat(scene.<Boolean>guest(101, Guest::isRunning)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGuestThatAFailedChangeLeftOffRunsAfterItsRollback(boolean bindMount) throws IOException {
    try (var scene = scene(bindMount)) {
      scene.guest(
          101,
          guest -> {
            guest.failsToStartIf(one -> one.config().get("tty", "").equals("5"));
            return guest;
          });
      assertThat(scene.run("guest set 101 tty=5 restart=allowed --apply --yes"))
          .endsWith("exit FAILED");
      assertThat(scene.<Boolean>guest(101, Guest::isRunning)).isFalse();
      assertThat(scene.run("guest set 101 cpuunits=70 --apply --yes"))
          .contains("way back is still", "✓ 101/configure")
          .doesNotContain("101/snapshot", "101/backup");
      assertThat(scene.approved("rollback 101")).contains("✓ 101/start").endsWith("exit DONE");
    }
  }

  @Test
  void aKilledRollbackToABackupIsResumedWithItsHold() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.run("import 101");
      scene.run("guest backup 101 --yes");
      scene.run("guest set 101 cpuunits=70 --apply --yes");
      String rollback =
          "rollback 101 "
              + scene.run("guest restore 101").replaceFirst(".*?(pbs:backup/\\S+Z).*", "$1");
      assertThat(
              scene.killedAfter(
                  RestoreScene.confirming(rollback, scene.run(rollback)), "/shutdown", 101))
          .isTrue();
      assertThat(scene.approved("resume")).endsWith("exit DONE");
      assertThat(scene.<Boolean>guest(101, Guest::isRunning)).isTrue();
      assertThat(scene.run("apply --yes")).contains("rolled back to pbs:");
      assertThat(scene.<String>guest(101, one -> one.config().get("cpuunits", ""))).isEmpty();
    }
  }

  @Test
  void anOldBackupExpiresOnceThereIsALaterOne() throws IOException {
    try (var scene = scene(true)) {
      String expire = "snapshot expire --before 2099-01-01 --guest 101 --yes";
      scene.run("guest set 101 cpuunits=70 --apply --yes");
      assertThat(scene.run(expire)).contains("No safety");
      scene.run("guest backup 101 --yes");
      assertThat(scene.run(expire))
          .contains("safety backup", "✓ 101/backup-remove ")
          .endsWith("exit DONE");
    }
  }

  @Test
  void theQuestionNamesAVolumeThatOnlyTheSkippedBackupWouldSave() throws IOException {
    try (var scene = scene(false)) {
      scene.run("guest backup 101 --yes");
      scene.run("guest set 101 mp1=ceph:1,mp=/new,backup=1 --apply --yes");
      assertThat(scene.run("guest restore 101 --without-backup")).contains("delete mp1 for good");
    }
  }

  @Test
  void theLastTagCanBeRemoved() throws IOException {
    try (var scene = scene(false)) {
      scene.run("guest set 101 tags=only --apply --yes");
      assertThat(scene.run("guest set 101 tags=-only --apply --yes")).endsWith("exit DONE");
      assertThat(scene.<String>guest(101, one -> one.config().get("tags", ""))).isEmpty();
    }
  }

  @Test
  void anApplyAtATerminalOffersToDeleteExpiredCopies() throws IOException {
    try (var scene = new RestoreScene(Shape.CEPH, folder)) {
      scene.run("import 100 101");
      for (int vmid : List.of(100, 101)) {
        scene.run("guest set " + vmid + " tags=new --apply --yes");
        scene.guest(
            vmid,
            guest -> {
              guest.config().putInSnapshot(OwnSnapshot.NAME, "snaptime", 1700000000);
              return guest;
            });
      }
      scene.run("guest hold 100");
      InProcess person =
          InProcess.asPerson(folder, scene.simulation)
              .on(new Terminal(true, true, true, 120, false, true, true));
      person.run(Typist.agreeing(), "apply");
      Files.writeString(
          folder.resolve("variables.json"), "{\"rails\": {\"expireSafetyCopies\": \"7d\"}}");
      scene.run("apply --yes");
      assertThat(scene.run("snapshot list 101")).contains(OwnSnapshot.NAME);

      assertThat(person.run(Typist.agreeing(), "apply").toString())
          .contains("have expired", OwnSnapshot.NAME, "Apply this?");
      assertThat(scene.run("snapshot list 101")).doesNotContain(OwnSnapshot.NAME);
      assertThat(scene.run("snapshot list 100")).contains(OwnSnapshot.NAME);
      assertThat(scene.run("undo --yes")).contains("✓ 101/configure");
    }
  }
}
