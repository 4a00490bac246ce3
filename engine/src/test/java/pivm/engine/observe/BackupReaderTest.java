package pivm.engine.observe;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.backup.GuestBackup.State;
import pivm.engine.testing.FakeProxmox;

/** Which guests are backed up, from Proxmox's answers. */
final class BackupReaderTest {
  private static final Instant NOON = Instant.parse("2026-12-17T12:00:00Z");
  private static final String CONTENT = "/nodes/pve-a/storage/nas/content?content=backup";

  private static FakeProxmox cluster(int... guests) {
    var rows = new String[guests.length];
    for (int i = 0; i < guests.length; i++) {
      rows[i] = ApiObserverTest.guest("lxc", guests[i], "pve-a", ApiObserverTest.RUNNING);
    }
    return ApiObserverTest.cluster(rows)
        .answering("/access/permissions", "{\"/\":{\"VM.Audit\":1,\"VM.Backup\":1}}")
        .answering(
            "/storage",
            "[{\"storage\":\"nas\",\"type\":\"nfs\",\"content\":\"backup\",\"shared\":1}]")
        .answering("/nodes/pve-a/time", "{\"timezone\":\"UTC\"}")
        .answering(CONTENT, "[]");
  }

  private static FakeProxmox withJob(FakeProxmox proxmox, String schedule, String guests) {
    return proxmox
        .answering(
            "/cluster/backup",
            "[{\"id\":\"j\",\"schedule\":\"" + schedule + "\",\"storage\":\"nas\",\"all\":1}]")
        .answering("/cluster/backup/j/included_volumes", "{\"children\":[" + guests + "]}");
  }

  private static String included(int vmid) {
    return "{\"id\":"
        + vmid
        + ",\"children\":[{\"id\":\"rootfs\",\"name\":\"a:b\",\"included\":1}]}";
  }

  private static String backup(int vmid, String at) {
    return "{\"volid\":\"nas:backup/"
        + vmid
        + "\",\"vmid\":"
        + vmid
        + ",\"ctime\":"
        + Instant.parse(at).getEpochSecond()
        + ",\"size\":5";
  }

  private static BackupStatus read(FakeProxmox proxmox) {
    return new BackupReader(proxmox)
        .read(ApiObserverTest.observe(proxmox), NOON, (_, listing) -> listing.get());
  }

  private static State state(FakeProxmox proxmox, int vmid) {
    return requireNonNull(read(proxmox).guests().get(vmid)).state();
  }

  @Test
  void aGuestIsOverdueOnceAScheduledBackupIsMissing() {
    FakeProxmox proxmox =
        withJob(cluster(101, 102), "02:00", included(101) + "," + included(102))
            .answering(
                CONTENT,
                "["
                    + backup(101, "2026-12-17T02:40:00Z")
                    + "},"
                    + backup(102, "2026-12-15T02:40:00Z")
                    + "}]");
    BackupStatus status = read(proxmox);
    assertThat(status.in(State.CURRENT)).extracting(one -> one.guest().vmid()).containsExactly(101);
    GuestBackup late = status.in(State.OVERDUE).getFirst();
    assertThat(late.guest().vmid()).isEqualTo(102);
    assertThat(late.missed()).isEqualTo("2026-12-16T02:00:00Z");
    assertThat(status.complete()).isFalse();
  }

  @Test
  void aScheduleIsReadInTheTimeZoneOfTheNode() {
    FakeProxmox proxmox =
        withJob(cluster(101), "sat 04:00", included(101))
            .answering(CONTENT, "[" + backup(101, "2026-12-12T03:00:04Z") + "}]");

    assertThat(state(proxmox, 101)).isEqualTo(State.OVERDUE);
    assertThat(
            state(proxmox.answering("/nodes/pve-a/time", "{\"timezone\":\"Europe/Berlin\"}"), 101))
        .isEqualTo(State.CURRENT);
  }

  @Test
  void aWeeklyJobAllowsAWeek() {
    FakeProxmox proxmox =
        withJob(cluster(101), "sat 02:00", included(101))
            .answering(CONTENT, "[" + backup(101, "2026-12-12T02:40:00Z") + "}]");
    assertThat(state(proxmox, 101)).isEqualTo(State.CURRENT);
  }

  @Test
  void minutesAreReadAsProxmoxWritesThem() {
    FakeProxmox proxmox =
        withJob(cluster(101), "*/30", included(101))
            .answering(CONTENT, "[" + backup(101, "2026-12-16T12:00:00Z") + "}]");
    assertThat(state(proxmox, 101)).isEqualTo(State.OVERDUE);
  }

  @Test
  void aGuestInNoJobAndADisabledJobAreNoticed() {
    assertThat(state(withJob(cluster(101, 102), "02:00", included(101)), 102))
        .isEqualTo(State.NOT_BACKED_UP);
    assertThat(state(withJob(cluster(101, 102), "02:00", included(101)), 101))
        .isEqualTo(State.NO_BACKUP_YET);
    FakeProxmox off =
        withJob(cluster(101), "02:00", included(101))
            .answering("/cluster/backup", "[{\"id\":\"j\",\"enabled\":0,\"schedule\":\"02:00\"}]");
    assertThat(state(off, 101)).isEqualTo(State.NOT_BACKED_UP);
  }

  @Test
  void aDamagedBackupDoesNotCount() {
    FakeProxmox proxmox =
        withJob(cluster(101), "02:00", included(101))
            .answering(
                CONTENT,
                "["
                    + backup(101, "2026-12-17T02:40:00Z")
                    + ",\"verification\":{\"state\":\"failed\"}}]");
    assertThat(state(proxmox, 101)).isEqualTo(State.NO_BACKUP_YET);
  }

  @Test
  void aDiskThatNoJobBacksUpIsNamed() {
    FakeProxmox proxmox =
        withJob(
            cluster(101),
            "02:00",
            "{\"id\":101,\"children\":[{\"id\":\"rootfs\",\"name\":\"a:b\",\"included\":1},"
                + "{\"id\":\"mp0\",\"name\":\"a:c\",\"included\":0}]}");
    assertThat(requireNonNull(read(proxmox).guests().get(101)).excluded()).containsExactly("mp0");
  }

  @Test
  void backupsThatTheAccountMayNotSeeAreNotCalledMissing() {
    FakeProxmox proxmox =
        withJob(cluster(101), "02:00", included(101))
            .answering("/access/permissions", "{\"/\":{\"VM.Audit\":1,\"Datastore.Audit\":1}}");
    assertThat(state(proxmox, 101)).isEqualTo(State.UNKNOWN);
  }

  @Test
  void nothingIsClaimedAboutAStorageThatCannotBeRead() {
    FakeProxmox proxmox =
        withJob(cluster(101), "02:00", included(101))
            .answering(
                CONTENT,
                call -> {
                  throw FakeProxmox.forbidden(call, "Datastore.Audit");
                });
    BackupStatus status = read(proxmox);
    assertThat(status.in(State.UNKNOWN)).hasSize(1);
    assertThat(status.unread()).extracting(one -> one.subject()).containsExactly("backups on nas");
  }
}
