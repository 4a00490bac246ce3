package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;

/** The timers that an assistant's plan needs: who enables them, and what setup does with them. */
class ApprovedSchedulesTest extends ScheduleScene {
  @Test
  void theApproverPutsAScheduleIntoEffect() throws Exception {
    Path stamp = root.resolve("var/lib/systemd/timers/stamp-pivm-hosts.timer");
    SafeFile.write(stamp, "");

    InProcess.Result approved = typing("yes\ny\n", "approve", plan(SCHEDULE));

    assertThat(approved.out()).as(approved.toString()).contains("Enabled: pivm-hosts.timer.");
    assertThat(manifests.resolve("compute/host/proxmox_autoupdate.json"))
        .content()
        .contains("Sat 03:00", "never");
    assertThat(root.resolve("etc/systemd/system/pivm-hosts.timer"))
        .content()
        .contains("OnCalendar=Sat 03:00");
    assertThat(List.of(isOn("pivm-hosts.timer"), isOn("pivm-guests.timer")))
        .containsExactly(true, false);
    assertThat(stamp).as("it would catch up on a missed run").doesNotExist();
  }

  @Test
  void anApprovalAloneEnablesNoTimer() throws Exception {
    assertThat(typing("yes\n\n", "approve", plan(SCHEDULE)).out())
        .contains("The assistant can apply the plan");
    assertThat(isOn("pivm-hosts.timer")).isFalse();
  }

  @Test
  void timersThatReadAnotherFolderAreNotOffered() throws Exception {
    manifests = root.resolve("other");
    SafeFile.write(manifests.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");

    assertThat(typing("yes\ny\n", "approve", plan(SCHEDULE)).out())
        .contains("systemctl enable --now pivm-hosts.timer");
    assertThat(typing("yes\ny\n", "approve", shutDownIn(Duration.ofDays(1))).out())
        .contains("nothing on this machine will start it");
    assertThat(List.of(isOn("pivm-hosts.timer"), isOn("pivm-scheduled.timer"))).containsOnly(false);
  }

  @Test
  void setupKeepsTheTimerAndUninstallRemovesIt() throws Exception {
    Path units = root.resolve("etc/systemd/system");
    typing("yes\ny\n", "approve", shutDownIn(Duration.ofDays(1)));
    run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(isOn("pivm-scheduled.timer")).isTrue();

    // Root can read a file whatever its mode, but not a folder in its place.
    Path service = units.resolve("pivm-drift.service");
    Path aside = Files.move(service, root.resolve("aside"));
    Files.createDirectory(service);
    assertThat(run("status").out())
        .contains("can't tell whether pivm-scheduled.timer will start it")
        .doesNotContain("nothing on this machine");
    Files.move(aside, service, StandardCopyOption.REPLACE_EXISTING);

    assertThat(run("uninstall", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(isOn("pivm-scheduled.timer")).isFalse();
    assertThat(units.resolve("pivm-scheduled.timer")).doesNotExist();
    assertThat(units.resolve("pivm-scheduled.service")).doesNotExist();
  }

  @Test
  void setupAddsTheTimerToAnEarlierInstallationWithoutEnablingIt() throws Exception {
    Path timer = root.resolve("etc/systemd/system/pivm-scheduled.timer");
    environment.put("PIVM_SETUP_SVC_SCHEDULED", "pivm-other");
    run("uninstall", "--yes");
    run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(timer).doesNotExist();

    environment.remove("PIVM_SETUP_SVC_SCHEDULED");
    run("setup", "--yes", "--no-proxmox", "--dir", "/etc/pivm");
    assertThat(timer).exists();
    assertThat(isOn("pivm-scheduled.timer")).isFalse();
  }
}
