package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.simulator.config.Kind;

/** The gaps in backups that only show when all of a guest's jobs and disks are looked at. */
final class BackupGapsTest extends CollectionsFixture {

  @BeforeEach
  void addStorages() throws IOException {
    declare("storages", NAS + ", " + NAS.replace("'nas'", "'offsite'").replace("/b", "/c"));
    applied(here().run("apply", "--yes"));
    job("nightly", "schedule", "02:00", "storage", "nas", "all", "1");
    simulation.cluster().addBackup(101, "nas", Duration.ZERO);
    simulation.cluster().addBackup(102, "nas", Duration.ZERO);
  }

  @Test
  void aSecondJobThatHasStoppedIsOverdue() {
    assertThat(here().run("backups").exit()).isEqualTo(ExitCode.DONE);
    job("far", "schedule", "03:00", "storage", "offsite", "vmid", "101");
    simulation.cluster().addBackup(101, "offsite", Duration.ofDays(40));

    assertThat(here().run("backups").exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(pivm("backups")).contains("far has stopped writing to offsite");
  }

  @Test
  void aBackupWithoutDisksIsAGap() {
    simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            300,
            "pve-1",
            "name: files\nscsi0: local-lvm:vm-300-disk-0,backup=0,size=4G\n",
            false);
    simulation.cluster().addBackup(300, "nas", Duration.ZERO);

    assertThat(pivm("health")).contains("1 guest is backed up without any disk: files");
  }

  @Test
  void aTagSaysThatAGuestNeedsNoBackups() {
    job("nightly", "schedule", "02:00", "storage", "nas", "vmid", "101,102");
    simulation
        .cluster()
        .addGuest(Kind.QEMU, 300, "pve-1", "name: scratch\ntags: no-backup\n", false);

    assertThat(here().run("backups").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm("backups")).contains("All 2 guests have a current backup", "none wanted");
  }

  @Test
  void aGuestThatServesItsOnlyBackupStorageIsAGap() throws IOException {
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            300,
            "pve-1",
            "hostname: filer\nnet0: name=eth0,bridge=vmbr0,ip=10.0.0.5/24\nrootfs: local-lvm:vm-300-disk-0,size=4G\n",
            false);
    simulation.cluster().addBackup(300, "nas", Duration.ZERO);
    guests(existing(300, "'hostname': 'filer'"));

    assertThat(pivm("health"))
        .contains("only backed up to a storage that the guest itself serves: filer");
    assertThat(pivm("backups")).contains("it serves nas itself");
  }

  @Test
  void aJobWhoseScriptMayEnableItsStorageIsNotSaidToFail() throws IOException {
    declare("storages", "{'id': 'nas', 'type': 'nfs', 'disable': true}");
    here().confirmed("apply", "--yes");
    assertThat(pivm("backups"))
        .contains("nightly can't run: nas is disabled")
        .doesNotContain("backup yet");

    job("nightly", "schedule", "02:00", "storage", "nas", "all", "1", "script", "/root/hook.sh");

    assertThat(pivm("backups")).contains("not known").doesNotContain("can't run");
  }

  @Test
  void aPlanNamesTheVmidsThatAJobWillNotList() throws IOException {
    declare("backup-jobs", "{'id': 'nightly', 'all': true, 'exclude': [101, 999]}");

    assertThat(pivm("plan")).contains("There is no guest 999");
  }

  @Test
  void aDisabledJobIsNamedAsTheCause() {
    job("nightly", "schedule", "02:00", "storage", "nas", "all", "1", "enabled", "0");

    assertThat(pivm("backups")).contains("its job nightly is disabled").doesNotContain("in no job");
  }
}
