package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;

/** If Proxmox can restore a guest, a person can do it with PIVM. */
class RestoreJourneyTest extends Journey {
  @BeforeEach
  void chooseBackupStorage() throws Exception {
    addFolder("backup,images");
    type("pivm config set rails.backupStorage=journey-folder");
  }

  @Test
  void aGuestThatIsOffComesBack() throws Exception {
    Guest notes = container("journey-notes");
    String data = backUpAndOverwrite(notes);
    node.run("pct stop " + notes.vmid());

    type("pivm guest restore journey-notes --start");

    assertThat(node.run("pct status " + notes.vmid())).contains("running");
    assertThat(notes.booted().data()).isEqualTo(data);
  }

  @Test
  void aFolderComesBackFromASnapshotAndFromAnArchive() throws Exception {
    Guest wiki = container("journey-wiki");
    wiki.run(
        """
        mkdir /srv/app && cd /srv/app
        head -c 1M /dev/urandom >'ä b' && chown 33:34 'ä b' && chmod 640 'ä b'
        ln /etc/issue.net hard && ln -s /etc/shadow soft\
        """);
    String look = "cd /srv/app && stat -c '%N %u:%g %a %Y' * && sha256sum 'ä b' hard";
    String before = wiki.run(look);
    type("pivm snapshot journey-wiki good");
    type("pivm guest backup journey-wiki");

    for (String source : new String[] {"good", "backup"}) {
      wiki.run("rm -r /srv/app");
      type("pivm guest restore journey-wiki --path /srv/app --in-place --from " + source);
      assertThat(wiki.run(look)).isEqualTo(before);
    }
  }

  @Test
  void aVmWithAnUnreadableBlockComesBack() throws Exception {
    Guest db = vm("journey-db", "scsi1=journey-folder:1,format=qcow2");
    String data = backUpAndOverwrite(db);
    type("pivm guest shutdown journey-db");
    // QEMU answers with an I/O error for a compressed block that it can't unpack.
    node.run(
        "cd "
            + Node.FOLDER
            + "/storage/images/"
            + db.vmid()
            + "\n"
            + """
            disk=$(echo *.qcow2)
            qemu-img create -q -f qcow2 $disk 1G
            qemu-io -c 'write -c 0 64k' $disk
            echo gone | dd of=$disk bs=64k seek=$((($(wc -c <$disk) - 1) / 65536)) conv=notrunc
            ! qemu-io -c 'read 0 64k' $disk\
            """);

    assertThat(laptop.attempt("pivm guest restore journey-db").ends(ExitCode.FAILED).out())
        .contains("Input/output error", "--without-backup");
    type("pivm guest restore journey-db --without-backup");
    type("pivm guest start journey-db");

    assertThat(db.booted().data()).isEqualTo(data);
    db.run("head -c 64k /dev/disk/by-id/*drive-scsi1 >/dev/null");
  }

  @Test
  void aGuestWithAHugeEmptyDiskComesBack() throws Exception {
    long free = api.call(onNode("/storage/journey-folder/status")).asObject().integer("avail", 0);
    Guest files =
        container("journey-files", "mp0=$CT_STORAGE:" + ((free >> 30) + 10) + ",mp=/srv,backup=1");
    String data = backUpAndOverwrite(files);

    type("pivm guest restore journey-files --start");

    assertThat(files.booted().data()).isEqualTo(data);
  }

  @Test
  void aGuestThatWasRemovedWhileItWroteHasLostNothing() throws Exception {
    Guest log = container("journey-log");
    try (var writer = new Writer(log)) {
      type("pivm guest remove journey-log");

      type("pivm guest restore $VMID");
      type("pivm guest start $VMID");

      log.booted();
      writer.assertNothingIsLost();
    }
  }

  /** Returns the checksum of the data in the backup. */
  private String backUpAndOverwrite(Guest guest) throws Exception {
    String data = guest.writeData();
    type("pivm guest backup " + guest.name());
    guest.writeData();
    return data;
  }
}
