package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** Consequences and health on clusters with replication, HA and a backup server. */
final class ShapeConsequencesTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // each test starts its own shape
  private Simulation simulation;

  private void start(Shape shape) throws IOException {
    start(shape, 500);
  }

  /** A test of the last backups needs a slow clock, or the next job would run meanwhile. */
  private void start(Shape shape, int speed) throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(speed), shape);
    pivm("init", ".");
    pivm("import");
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  private String pivm(String... words) {
    InProcess.Result result =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()))
            .onScreen()
            .run(words);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  @Test
  void aDiskThatIsNoLongerReplicatedCannotFailOver() throws IOException {
    start(Shape.ZFS);
    pivm("guest", "set", "mail", "options.scsi0.replicate=0");

    assertThat(pivm("plan"))
        .contains(
            "Needs approval",
            "Consequences - mail the disk scsi0 is no longer replicated to pve-1",
            "- mail would no longer come back if pve-2 fails");
  }

  @Test
  void aNewJobNamesTheOldReplicaThatIsInItsWay() throws IOException {
    start(Shape.ZFS);
    // On this fast clock, a nightly backup would look newer than the guest's removal.
    simulation
        .cluster()
        .change(cluster -> cluster.backupJobs().values().forEach(job -> job.put("enabled", "0")));
    InProcess person =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
    pivm("guest", "set", "100", "state=absent");
    assertThat(person.confirmed("apply").exit()).isEqualTo(ExitCode.DONE);
    Path successor = folder.resolve("compute/guest/successor.json");
    pivm("guest", "forget", "100");
    Files.writeString(
        successor,
        """
        [{"type": "vm", "vmid": 100, "hostname": "next", "node": "pve-1",
          "storage": "local-zfs:4", "replicate": "pve-2"}]
        """);
    assertThat(pivm("plan"))
        .contains(
            "pve-2 has an old replica, which the job may delete",
            "Needs approval",
            "delete an old replica on pve-2");
    Files.delete(successor);
    assertThat(person.confirmed("guest", "restore", "100", "--yes").exit())
        .isEqualTo(ExitCode.DONE);
    pivm("guest", "forget", "100");
    pivm("import", "100");
    pivm("guest", "set", "100", "replicate=pve-2");

    assertThat(pivm("plan"))
        .contains(
            "pve-2 has an old replica, so its replication fails unless they still share a snapshot",
            "if it does fail and you don't need the replica, run there: pvesm free local-zfs:")
        .doesNotContain("once the job has run");
  }

  @Test
  void healthNamesAReplicationThatFails() throws IOException {
    start(Shape.ZFS);
    assertThat(pivm("health")).doesNotContain("its replication");
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.storages().find("local-zfs")).inactiveOn().add("pve-2"));
    simulation.cluster().advance(Duration.ofMinutes(20));

    assertThat(pivm("health")).contains("its replication to pve-2 fails");
  }

  @Test
  void aBackupServerIsOnlyListedWhenSomethingMayHaveChanged() throws IOException {
    start(Shape.CEPH, 1);
    var listings = new AtomicInteger();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/storage/pbs/content")
              && !request.parameters().containsKey("vmid")) {
            listings.incrementAndGet();
          }
          return answer.apply(request);
        });

    pivm("status");
    pivm("metrics");
    pivm("guest", "set", "wiki", "options.tags=a");
    assertThat(pivm("plan")).contains("1 guest to change");
    assertThat(listings).hasValue(1);

    pivm("backups");
    assertThat(listings).hasValue(2);
  }

  @Test
  void aNewestBackupThatFailedItsVerificationIsAGap() throws IOException {
    start(Shape.CEPH, 1);

    assertThat(pivm("health"))
        .contains("the newest backup of 1 guest failed its verification: app");
    assertThat(pivm("metrics")).contains("pivm_backup_damaged 1");
  }

  @Test
  void removingAReplicatedGuestNamesItsReplica() throws IOException {
    start(Shape.ZFS);

    assertThat(pivm("guest", "remove", "100"))
        .contains("replica stays on pve-2", "pivm replication-job remove 100-0");
  }

  @Test
  void healthNamesAnHaGuestWhoseReplicationIsDisabled() throws IOException {
    start(Shape.ZFS);
    simulation
        .cluster()
        .change(cluster ->
            cluster.replication().jobs().forEach(job -> job.settings().put("disable", 1)));

    assertThat(pivm("health")).contains("is disabled, so HA would find old data");
  }
}
