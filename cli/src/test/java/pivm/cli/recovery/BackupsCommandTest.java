package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** {@code pivm backups}. */
class BackupsCommandTest {
  @TempDir Path folder;

  @Test
  void everyFaceTellsTheSameGaps() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withGuests(5))) {
      simulation
          .cluster()
          .change(cluster -> {
            cluster
                .backupJobs()
                .put(
                    "nightly",
                    new TreeMap<>(Map.of("schedule", "02:00", "all", "1", "exclude", "104")));
            for (int vmid : List.of(100, 101, 102)) {
              var backup =
                  cluster
                      .storages()
                      .putFile(
                          cluster.storages().get("local"),
                          "pve-1",
                          "backup",
                          (vmid % 2 == 0 ? "vzdump-lxc-" : "vzdump-qemu-")
                              + vmid
                              + "-2030_01_01-02_00_00.tar.zst",
                          "tar.zst",
                          1);
              backup.backdate(Duration.ofDays(vmid == 101 ? 9 : 0));
            }
          });
      InProcess pivm =
          InProcess.in(folder)
              .with(
                  InProcess.over(
                      simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
      var site = new Workspace(folder, folder, folder, pivm.environment(), Map.of(), _ -> {});
      try (ClusterConnection connection = ClusterConnection.open(site)) {
        var records = new RehearsalRecords(connection.store(site, connection.cluster()));
        records.add(rehearsal(100, RehearsalResult.Outcome.CAME_BACK));
        records.add(rehearsal(102, RehearsalResult.Outcome.FAILED));
      }
      SafeFile.write(
          folder.resolve(ResourceKinds.GUESTS.path()),
          "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"state\": \"absent\"}]");

      for (String command : List.of("status", "health")) {
        assertThat(pivm.run(command).out())
            .contains(
                "1 guest failed to come back in the last rehearsal: ct102",
                "1 guest is in no backup job: ct104",
                "1 backup is older than the job allows: vm101",
                "1 guest waits for its first scheduled backup: vm103");
        assertThat(pivm.run(command).out().contains("2 backups were never proven: vm101, ct102"))
            .isEqualTo(command.equals("health"));
        assertThat(
                JsonText.write(
                    JsonText.read(pivm.run(command, "--json").out()).asObject().get("backups")))
            .isEqualTo(
                "{\"failed_rehearsal\":[102],\"no_job\":[104],\"no_disks\":[],\"unusable_storage\":[],\"own_storage\":[],\"overdue\":[101],\"damaged\":[],\"pruned_early\":[],\"no_backup_yet\":[103],\"unproven\":[101,102],\"unknown\":[]}");
      }
      assertThat(pivm.run("metrics").out())
          .contains(
              "pivm_backup_no_job 1\n", "pivm_backup_overdue 1\n", "pivm_backup_unproven 2\n");
      assertThat(pivm.run("plan").out())
          .contains("Last backup: ", "less than an hour old", "another backup of it passed")
          .doesNotContain("Proven restorable");

      try (ClusterConnection connection = ClusterConnection.open(site)) {
        String latest =
            connection
                .proxmox()
                .call(
                    ApiCall.get("/nodes/pve-1/storage/local/content")
                        .with("content", "backup")
                        .with("vmid", 100))
                .objects()
                .getLast()
                .text("volid", "");
        new RehearsalRecords(connection.store(site, connection.cluster()))
            .add(rehearsal(100, RehearsalResult.Outcome.CAME_BACK, latest));
      }
      assertThat(pivm.run("plan").out()).contains("Proven restorable on ", "in 6 min");
    }
  }

  @Test
  void aGuestShowsTheBackupThatItLeftOnAnotherNode() throws IOException {
    try (Simulation simulation =
        Simulation.start(Simulation.Options.standard().withGuests(1).withNodes(2))) {
      String file = "vzdump-lxc-100-2030_01_01-02_00_00.tar.zst";
      simulation
          .cluster()
          .change(cluster ->
              cluster
                  .storages()
                  .putFile(cluster.storages().get("local"), "pve-2", "backup", file, "tar.zst", 1));
      InProcess pivm =
          InProcess.in(folder)
              .with(
                  InProcess.over(
                      simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));

      assertThat(pivm.run("guest", "show", "100").out())
          .contains("lxc 100 on pve-1", "local:backup/" + file);
    }
  }

  private static RehearsalResult rehearsal(int vmid, RehearsalResult.Outcome outcome) {
    return rehearsal(vmid, outcome, "local:backup/x");
  }

  private static RehearsalResult rehearsal(
      int vmid, RehearsalResult.Outcome outcome, String backup) {
    return new RehearsalResult(
        vmid,
        Instant.EPOCH,
        backup,
        outcome,
        Duration.ofMinutes(5),
        Duration.ofMinutes(1),
        "",
        List.of(),
        null,
        null);
  }

  @Test
  void guestsWithoutABackupAreNamedWithTheJobs() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard())) {
      InProcess pivm = InProcess.in(folder).with(InProcess.over(simulation));
      assertThat(pivm.run("backups").out())
          .startsWith("0 of 6 guests have a current backup. No backup job is enabled.")
          .contains("no backup, and not in any job");

      simulation
          .cluster()
          .change(cluster ->
              cluster
                  .backupJobs()
                  .put(
                      "nightly",
                      new TreeMap<>(
                          Map.of("schedule", "02:00", "storage", "local", "vmid", "100,101"))));
      var shown = pivm.run("backups");
      assertThat(shown.out()).contains("Job 02:00 to local: 2 guests", "no backup yet");
      assertThat(shown.exit()).isEqualTo(ExitCode.DIFFERENCES);
      Json first = JsonText.read(pivm.run("backups", "--json").out()).objects().getFirst();
      assertThat(first.asObject().text("state")).isEqualTo("no_backup_yet");
      assertThat(first.asObject().list("jobs")).containsExactly(Json.of("nightly"));
    }
  }
}
