package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.EarlierRelease;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.state.Guest;

/** The current version can read the data of earlier releases and continue with it. */
class EarlierReleasesTest {
  @TempDir Path folder;

  private static InProcess.Result run(EarlierRelease release, ExitCode exit, String... words) {
    return check(release.pivm(), exit, words);
  }

  private static InProcess.Result check(InProcess pivm, ExitCode exit, String... words) {
    InProcess.Result result = pivm.run(words);
    assertThat(result.exit()).as("%s: %s", String.join(" ", words), result).isEqualTo(exit);
    return result;
  }

  private static String memory(EarlierRelease release, int vmid) {
    return release
        .simulation()
        .cluster()
        .with(cluster -> {
          Guest guest = cluster.findGuest(vmid);
          return guest == null ? "gone" : guest.config().get("memory", "");
        });
  }

  private static void byHand(EarlierRelease release, int vmid, String key, String value) {
    release
        .simulation()
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).config().put(key, value));
  }

  @ParameterizedTest
  @CsvSource({"a4ee483, 12, 14", "0c6aeb82, 13, 13"})
  void historyRecordsAndManifestsAreRead(String name, int runs, int guests) throws Exception {
    try (var release = EarlierRelease.open(name, folder)) {
      Json history = JsonText.read(run(release, ExitCode.DONE, "history", "--json").out());
      assertThat(history.objects()).hasSize(runs);
      for (Json.Obj line : history.objects()) {
        String id = line.text("run", "");
        assertThat(run(release, ExitCode.DONE, "history", id).out()).contains(id, "Step");
        Json.Obj one =
            JsonText.read(run(release, ExitCode.DONE, "history", id, "--json").out()).asObject();
        assertThat(one.get("steps").objects()).isNotEmpty();
      }
      assertThat(run(release, ExitCode.DONE, "history").out())
          .contains("not ended", "failed", "timer pivm-iac", "proxy-01, db-01 created");

      var valid = run(release, ExitCode.DONE, "validate");
      assertThat(valid.out()).startsWith("Valid: " + guests + " guests and 2 images declared");
      assertThat(valid.err()).isEmpty();
      assertThat(run(release, ExitCode.DONE, "update", "containers", "--last").out())
          .contains("lxc 100", "2 packages changed; 1 security fix");
      assertThat(run(release, ExitCode.DONE, "update", "hosts", "--last").out())
          .contains("pve-3", "restarted");
    }
  }

  /** The killed run had created 216 but not started with 215. Only a user can release a hold. */
  @Test
  void aKilledRunOfTheFirstFormatIsFinishedAndItsHoldsStand() throws Exception {
    try (var release = EarlierRelease.open("a4ee483", folder)) {
      byHand(release, 103, "memory", "3072");
      assertThat(run(release, ExitCode.PARTLY_DONE, "resume", "--yes").err())
          .contains("216/create done", "Repeat its command");
      assertThat(run(release, ExitCode.DONE, "apply", "215", "216", "--yes").err())
          .contains("✓ 216/start", "✓ 215/create")
          .doesNotContain("✓ 216/create");
      String rest = run(release, ExitCode.DONE, "plan").out();
      assertThat(rest).contains("held by human:root");
      assertThat(memory(release, 103)).isEqualTo("3072");
      assertThat(run(release, ExitCode.DONE, "history").out())
          .contains("settled: build-02 created")
          .doesNotContain("not ended");

      // Its approvals were valid for one plan and 15 minutes.
      assertThat(rest).contains("vm105", "needs approval");
      assertThat(memory(release, 105)).isEqualTo("2048");

      run(release, ExitCode.DONE, "guest", "set", "103", "memory=2560");
      assertThat(run(release, ExitCode.PARTLY_DONE, "apply", "103", "--yes").out())
          .contains("vm103 changed");
    }
  }

  /** The git agent finds a user's approval to destroy a single guest. */
  @Test
  void theSecondFormatsApprovalCountsAndTheAgentGoesOn() throws Exception {
    try (var release = EarlierRelease.open("0c6aeb82", folder)) {
      byHand(release, 103, "memory", "3072");
      byHand(release, 107, "memory", "3072");
      assertThat(run(release, ExitCode.DONE, "approve").out())
          .contains("destroy with its disks: vm 105");
      assertThat(run(release, ExitCode.UNCONFIRMED, "gitops", "status").out())
          .contains("\"Retire vm105\" by mara needs approval");

      var looked = run(release, ExitCode.PARTLY_DONE, "gitops", "run", "--once");
      assertThat(looked.err()).contains("✓ 105/destroy", "✓ 215/create", "✓ 216/start");
      assertThat(memory(release, 105)).isEqualTo("gone");
      assertThat(memory(release, 104)).isEqualTo("1024");
      assertThat(run(release, ExitCode.DONE, "approve").out()).doesNotContain("vm 105 vm105");
      assertThat(run(release, ExitCode.DONE, "history").out())
          .contains("settled: build-02 created")
          .doesNotContain("not ended");

      run(release, ExitCode.DONE, "undo", "408dfcf46d49", "--yes");
      assertThat(memory(release, 108)).isEqualTo("512");

      run(release, ExitCode.DONE, "gitops", "suspend", "--for", "2h");
      assertThat(run(release, ExitCode.PARTLY_DONE, "apply", "103", "106", "107", "--yes").out())
          .contains("held by human:root", "rolled back to pre_automation_backup by human:root");
      assertThat(memory(release, 103) + memory(release, 106) + memory(release, 107))
          .isEqualTo("30725123072");
    }
  }

  @Test
  void theSecondFormatsApprovalDoesNotCountOnceMoreWouldBeLost() throws Exception {
    try (var release = EarlierRelease.open("0c6aeb82", folder)) {
      byHand(release, 105, "scsi1", "local-lvm:vm-105-disk-1,size=64G");
      var looked = run(release, ExitCode.UNCONFIRMED, "gitops", "run", "--once");
      assertThat(looked.out()).contains("needs approval", "vm 105 vm105");
      assertThat(memory(release, 105)).isEqualTo("2048");
    }
  }

  @Test
  void anAssistantsPlanOfTheSecondFormatWaitsForAPerson() throws Exception {
    try (var release = EarlierRelease.open("0c6aeb82", folder)) {
      // The recording lacks the agent's copy of the repository, whose entries a task goes by.
      release.pivm().run("gitops", "run", "--once");
      var pivm = release.pivm().on(new Terminal(true, true, true, 120, false));
      var person = new InProcess(pivm.directory(), pivm.environment(), pivm.terminal(), "no\n");
      assertThat(check(person, ExitCode.UNCONFIRMED, "approve", "74b4f4d9fe2c").out())
          .contains("ct102");
      assertThat(run(release, ExitCode.DONE, "assistant", "log").out()).contains("74b4f4d9fe2c");
    }
  }

  /**
   * History commands work without a connection to a cluster, as in releases that stored all data in
   * one place.
   */
  @Test
  void historyNeedsNoCluster() throws Exception {
    try (var release = EarlierRelease.open("a4ee483", folder)) {
      var offline =
          release.pivm().with(Map.of("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
      assertThat(check(offline, ExitCode.DONE, "history").out())
          .contains("proxy-01, db-01 created");

      Path clusters = folder.resolve("state/clusters");
      for (String cluster : List.of("00000000000000aa", "00000000000000bb")) {
        Path runs = Files.createDirectories(clusters.resolve(cluster).resolve("runs"));
        Files.writeString(runs.resolve("20261224T1200" + cluster.substring(14) + "Z-1.jsonl"), "");
      }
      assertThat(check(offline, ExitCode.DONE, "history", "--json").out())
          .contains("aaZ-1", "bbZ-1");
    }
  }
}
