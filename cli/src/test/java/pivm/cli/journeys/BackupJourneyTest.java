package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;
import pivm.proxmox.ApiCall;

/** Backups are made on schedule, bring the data back, and are judged rightly. */
class BackupJourneyTest extends Journey {
  private static final List<String> STORAGES = List.of("journey-folder", "journey-server");

  @Test
  void aContainersNightlyBackupsRestoreInPlaceAndAsACopy() throws Exception {
    addBackupServer();
    addFolder("backup");
    Guest notes = container("journey-notes");
    String data = notes.writeData();

    for (String backup : nightlyBackups(notes)) {
      assertThat(restore(notes, backup + " --start")).isEqualTo(data);
      assertThat(restoreCopy(notes, backup, "pct exec")).contains(data);
    }
  }

  @Test
  void aVmsNightlyBackupsRestoreInPlaceAsACopyAndLive() throws Exception {
    addBackupServer();
    addFolder("backup");
    Guest db = vm("journey-db");
    String data = db.writeData();

    List<String> backups = nightlyBackups(db);

    assertThat(restore(db, backups.getFirst() + " --start")).isEqualTo(data);
    assertThat(restore(db, backups.getLast() + " --live")).isEqualTo(data);
    assertThat(restoreCopy(db, backups.getLast(), "qm guest exec")).contains(data);
  }

  @Test
  void aRehearsalTellsAGoodBackupFromADamagedOne() throws Exception {
    addFolder("backup");
    Guest db = vm("journey-db", "health.tcp=22", "health.within=10m");
    String data = db.writeData();
    type("pivm guest set journey-db \"health.command=echo '" + data + "' | sha256sum -c\"");
    type("pivm guest backup journey-db --storage journey-folder");

    assertThat(type("pivm rehearse journey-db")).contains("1 of 1 came back");

    node.run(
        "dd if=/dev/zero bs=1M seek=5 count=1 conv=notrunc of=$(pvesm path "
            + backup(db, "journey-folder")
            + ")");

    assertThat(laptop.attempt("pivm rehearse journey-db").ends(ExitCode.FAILED).out())
        .contains("didn't come back");
    assertThat(db.data()).isEqualTo(data);
  }

  /** Lets Proxmox's scheduler run a job for each storage, and returns their backups. */
  private List<String> nightlyBackups(Guest guest) throws Exception {
    String soon = node.run("date -d '2 minutes' +%H:%M");
    for (String storage : STORAGES) {
      type(
          "pivm backup-job add %s storage=%s schedule=%s vmid=%d"
              .formatted(storage, storage, soon, guest.vmid()));
    }
    type("pivm apply");
    ApiCall running = onNode("/tasks").with("source", "active").with("typefilter", "vzdump");
    Await.until(
        "the jobs have run",
        () ->
            STORAGES.stream().noneMatch(storage -> backups(guest, storage).isEmpty())
                && api.call(running).objects().isEmpty());
    assertThat(backups(guest, "journey-server")).allMatch(backup -> backup.has("encrypted"));
    return STORAGES.stream().map(storage -> backup(guest, storage)).toList();
  }

  /** Overwrites the guest's data, restores it, and returns the checksum. */
  private String restore(Guest guest, String backupAndOptions) throws Exception {
    guest.writeData();
    type("pivm guest restore " + guest.vmid() + " --backup " + backupAndOptions);
    return guest.booted().data();
  }

  /** A copy has no network, so the node reads its checksum, with the command {@code exec}. */
  private String restoreCopy(Guest original, String backup, String exec) throws Exception {
    String newer = original.writeData();
    String read =
        exec + " " + next("journey-copy", original.user()).vmid() + " -- " + Guest.CHECKSUM;
    type("pivm guest restore " + original.vmid() + " --as $VMID --backup " + backup);
    type("pivm guest start $VMID");
    Await.until("the copy answers", () -> node.attempt(read).code() == 0);
    assertThat(original.data()).isEqualTo(newer);
    return node.run(read);
  }
}
