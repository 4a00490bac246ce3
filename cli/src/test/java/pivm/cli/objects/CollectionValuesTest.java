package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Pool;

/** Values that Proxmox would refuse, drop or rewrite, and what an import can't declare. */
class CollectionValuesTest extends CollectionsFixture {
  private static final String OLD_JOB = "a".repeat(40) + ":";

  private void storage(String id, String type, String... options) {
    simulation
        .cluster()
        .change(
            cluster -> cluster.storages().define(id, type, SimulatedCluster.options(options), 1));
  }

  @Test
  void validateRefusesThemAndSuggestsTheRightForm() throws IOException {
    String cases =
        """
        storages       | 'type': 'zfspool', 'content': ['images', 'backup'] | 'backup', which the type zfspool doesn't support; use images, rootdir
        storages       | 'content': ['none', 'iso']                    | combines none
        storages       | 'type': 'nfs', 'shared': false                | shared is always true for the type nfs
        storages       | 'type': 'lvmthin', 'shared': true             | not a field of the type lvmthin (only of btrfs, dir, esxi, lvm)
        storages       | 'type': 'nfs', 'password': {'secret': 'env:A'} | password is not a field of the type nfs
        storages       | 'type': 'nfs', 'path': null                   | path is always set
        storages       | 'type': 'btrfs', 'format': 'qcow2'            | use raw, subvol
        storages       | 'type': 'dir', 'path': '/srv//a/'             | write /srv/a
        storages       | 'type': 'dir', 'path': '/my files'            | only accepts letters
        storages       | 'type': 'dir', 'content': 'iso,backup', 'content-dirs': 'iso=dump' | the same folder
        storages       | 'is_mountpoint': true                         | write "yes", "no" or the path
        storages       | 'blocksize': '12k'                            | a power of 2
        storages       | 'server': 'nas:2049'                          | without a port
        storages       | 'bwlimit': 'backup=5'                         | not one of clone, default
        storages       | 'type': 'pbs', 'encryption-key': null, 'master-pubkey': {'secret': 'env:A'} | only works together
        backup-jobs    | 'schedule': '0 2 * * *'                       | write "02:00"
        backup-jobs    | 'schedule': '30 21 * * 1-5'                   | write "mon..fri 21:30"
        backup-jobs    | 'schedule': '25:00'                           | 25 is not between 0 and 23
        backup-jobs    | 'prune-backups': 'keep-dayly=7'               | not one of keep-last, keep-hourly, keep-daily
        backup-jobs    | 'prune-backups': 'keep-all=1,keep-last=3'     | keep-all can't be combined
        backup-jobs    | 'prune-backups': 'keep-last=9,keep-last=1'    | the same part twice
        backup-jobs    | 'prune-backups': {'keep-last': true}          | needs a whole number
        backup-jobs    | 'notes-template': '{{hostname}}'              | {{guestname}}
        backup-jobs    | 'protected': true, 'storage': null            | requires the field storage
        backup-jobs    | 'fleecing': true                              | write "enabled=1,storage=STORAGE"
        backup-jobs    | 'fleecing': 'yes'                             | needs a storage
        backup-jobs    | 'performance': 'max-workers=300'              | 1 to 256
        backup-jobs    | 'mailto': 'Ann <ann@example.org>'             | not a mail address
        pools          | 'comment': 0                                  | which Proxmox drops
        metric-servers | 'type': 'graphite', 'bucket': 'pve'           | (only of influxdb)
        metric-servers | 'server': 'http://metrics'                    | not a host name
        """;
    for (String line : cases.lines().toList()) {
      String[] part = line.split(" *\\| ", -1);
      declare(part[0], "{'id': 'one', " + part[1] + "}");
      InProcess.Result result = here().run("validate");
      assertThat(result.exit()).as(line).isEqualTo(ExitCode.BAD_MANIFEST);
      assertThat((result.out() + result.err()).replaceAll("\\s+", " ")).contains(part[2]);
      declare(part[0], "");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'id': 'local-lvm', 'content': 'images,iso'}        | the type lvmthin doesn't support
          {'id': 'ceph', 'prune-backups': 'keep-last=1'}      | not a field of the type rbd
          {'id': 'shared', 'snapshot-as-volume-chain': true}  | can't be changed in Proxmox
          {'id': 'vg', 'type': 'lvm', 'vgname': 'vg', 'base': 'ceph:lun'} | no iscsi storage ceph
          """)
  void aStorageIsCheckedAgainstWhatItIsInTheCluster(String entry, String message)
      throws IOException {
    declare("storages", entry);
    assertThat(pivm("plan")).contains(message);
  }

  @Test
  void aVolumeGroupOnALunIsOnlyCreatedAfterApproval() throws IOException {
    declare(
        "storages",
        "{'id': 'big', 'type': 'lvm', 'vgname': 'vg', 'base': 'san:0.0.1.scsi-36'},"
            + "{'id': 'san', 'type': 'iscsi', 'portal': 'san', 'target': 'iqn', 'content': 'none'}");

    assertThat(pivm("plan")).contains("Erase the data on san:0.0.1.scsi-36");
    pivm("apply", "--yes");
    assertThat(hasStorage("big")).isFalse();
    applied(here().confirmed("apply", "--yes"));

    declare("storages", "{'id': 'san', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("storage big uses it");
    declare("storages", "{'id': 'san', 'state': 'absent'}, {'id': 'big', 'state': 'absent'}");
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void textBeyondLatin1ConvergesAndLeavesOtherJobsAlone() throws IOException {
    job("other", "schedule", "02:00", "all", "1", "storage", "local", "notes-template", "Büro");
    declare(
        "backup-jobs",
        "{'id': 'new', 'schedule': '03:00', 'all': true, 'storage': 'local', 'notes-template': '{{vmid}} – wöchentlich'}");

    applied(here().run("apply", "--yes"));
    assertThat(job("other")).containsEntry("notes-template", "Büro");

    declare("backup-jobs", "{'id': 'new', 'state': 'absent'}");
    applied(here().confirmed("apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
    Files.delete(folder.resolve("cluster/backup-jobs.json"));
    applied(here().run("import", "backup-jobs"));
    assertThat(folder.resolve("cluster/backup-jobs.json")).content().contains("– wöchentlich");
  }

  @Test
  void damagedTextIsNamedByAnImportAndDoesNotBreakAnUndo() throws IOException {
    String damaged = "–";
    for (int i = 0; i < 2; i++) {
      damaged = new String(damaged.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
    job("old", "schedule", "02:00", "all", "1", "storage", "local", "notes-template", damaged);
    assertThat(pivm("import", "backup-jobs"))
        .contains("left out: backup job old: its notes-template");

    declare("backup-jobs", "{'id': 'old', 'state': 'absent'}");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("undo", "--yes")).contains("restored without notes-template");
    assertThat(job("old")).containsEntry("schedule", "02:00");
    applied(here().run("validate"));
  }

  @Test
  void anImportIsCompleteOrNamesWhatItLeavesOut() throws IOException {
    storage("linstor", "drbd", "resourcegroup", "pve", "content", "images");
    storage("files", "dir", "path", "/f", "content-dirs", "snippets=snip,vztmpl=my/tpl");
    simulation.cluster().change(cluster -> cluster.pools().put("shop", new Pool()));
    declare("pools", "{'id': 'shop', 'comment': 'two\\nlines'}");
    applied(here().run("apply", "--yes"));
    declare("pools", "");
    declare("storages", "'defaults': {'prune-backups': 'keep-last=3', 'shared': false}, ", "");

    assertThat(pivm("import", "--all"))
        .contains("storage linstor: its type drbd", "incomplete", "doesn't know: resourcegroup");
    assertThat(folder.resolve("cluster/storages.json")).content().contains("vztmpl=my/tpl");
    assertThat(folder.resolve("cluster/pools.json")).content().contains("two\\nlines");
    applied(here().run("validate"));
  }

  @Test
  void aJobInTheOldCronFileIsNotChangedIfAnotherEntryWouldLoseItsJob() throws IOException {
    job(OLD_JOB + 1, "starttime", "02:00", "dow", "sat,sun", "all", "1");
    job(OLD_JOB + 2, "starttime", "03:00", "all", "1");
    String first = "{'id': '" + OLD_JOB + "1', 'schedule': 'sat,sun 02:00', 'mode': 'stop'}";

    declare("backup-jobs", first + ", {'id': '" + OLD_JOB + "2'}");
    assertThat(pivm("plan")).contains("another id", "vzdump.cron");

    declare("backup-jobs", first);
    applied(here().run("apply", "--yes"));
    assertThat(job(OLD_JOB + 2)).isEmpty();
  }

  private String keyOnServer() {
    return simulation
        .cluster()
        .with(
            cluster -> cluster.storages().get("pbs").options().getOrDefault("encryption-key", ""));
  }

  private String key(String digits) throws IOException {
    String fingerprint = (digits + ":").repeat(31) + digits;
    SafeFile.write(
        folder.resolve("key"),
        "{\"kdf\": null, \"data\": \"hunter2\", \"fingerprint\": \"" + fingerprint + "\"}\n");
    return fingerprint;
  }

  @ParameterizedTest
  @CsvSource({"pbs, datastore, 401 Unauthorized", "cifs, share, LOGON_FAILURE"})
  void aLoginThatLeavesAStorageInactiveFailsTheRun(String type, String place, String reason)
      throws IOException {
    storage("nas", type, "server", "a", place, "b", "username", "c@pbs", "password", "hunter2");
    simulation
        .cluster()
        .change(cluster -> cluster.storages().get("nas").requireLogin("c@pbs", "hunter2"));

    InProcess.Result broken = logIn("c@pbs", "hunter3");
    assertThat(broken.exit()).isEqualTo(ExitCode.FAILED);
    assertThat((broken.out() + broken.err()).replaceAll("\\s+", " "))
        .contains("changed, but it is inactive on pve-1, pve-2", reason, "check its password")
        .doesNotContain("hunter3", "Verified");

    assertThat(logIn("c@pbs", "hunter4").exit()).isEqualTo(ExitCode.FAILED);

    // A node that couldn't reach it anyway says nothing about the login.
    simulation.cluster().change(cluster -> cluster.storages().get("nas").inactiveOn().add("pve-2"));
    applied(logIn("c@pbs", "hunter2"));

    assertThat(logIn("d@pbs", "hunter2").exit()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aWrongPasswordThatProxmoxHasSavedStaysDeclaredUntilTheEntryGoesBack() throws IOException {
    storage("nas", "cifs", "server", "a", "share", "b", "username", "c", "password", "hunter2");
    simulation.cluster().change(all -> all.storages().get("nas").requireLogin("c", "hunter2"));
    SafeFile.write(folder.resolve("good"), "hunter2");
    SafeFile.write(folder.resolve("bad"), "hunter3");
    String earlier = "{'id': 'nas', 'password': {'secret': 'file:good'}}";
    declare("storages", earlier);

    InProcess.Result broken =
        here().run("storage", "set", "nas", "password=file:bad", "--apply", "--yes");

    assertThat(broken.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(broken.err()).doesNotContain("taken back");
    assertThat(folder.resolve("cluster/storages.json")).content().contains("file:bad");
    assertThat(pivm("history")).contains("the check afterwards failed").doesNotContain("not done");

    declare("storages", earlier);
    applied(here().run("apply", "--yes"));
    assertThat(
            simulation
                .cluster()
                .<String>with(
                    all -> all.storages().get("nas").options().getOrDefault("password", "")))
        .isEqualTo("hunter2");
    assertThat(pivm("plan")).contains("in sync");
  }

  private InProcess.Result logIn(String user, String password) throws IOException {
    SafeFile.write(folder.resolve("secret"), password);
    declare(
        "storages",
        "{'id': 'nas', 'username': '%s', 'password': {'secret': 'file:secret', 'version': %s}}"
            .formatted(user, password.substring(6)));
    return here().confirmed("apply", "--yes");
  }

  @Test
  void anEncryptionKeyIsSentAndOnlyReplacedOrRemovedAfterApproval() throws IOException {
    storage("pbs", "pbs", "server", "a", "datastore", "b");
    declare("storages", "{'id': 'pbs', 'encryption-key': {'secret': 'file:key'}}");
    String first = key("1a");
    applied(here().run("apply", "--yes"));
    assertThat(keyOnServer()).isEqualTo(first);

    String second = key("2b");
    assertThat(pivm("apply", "--yes"))
        .contains("the key 1a:1a", "can't be restored", "--confirm")
        .doesNotContain("hunter2");
    assertThat(keyOnServer()).isEqualTo(first);
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("undo", "--yes")).contains("encryption-key is not reverted");
    assertThat(keyOnServer()).isEqualTo(second);

    Files.delete(folder.resolve("key"));
    assertThat(pivm("plan")).contains("encryption-key is set, but wasn't compared");
    declare("pools", "{'id': 'new'}");
    assertThat(pivm("apply", "--yes")).containsOnlyOnce("wasn't compared");

    declare("storages", "{'id': 'pbs', 'encryption-key': null}");
    pivm("apply", "--yes");
    assertThat(keyOnServer()).isEqualTo(second);
    applied(here().confirmed("apply", "--yes"));
    assertThat(keyOnServer()).isEmpty();
  }

  @Test
  void aGeneratedKeyIsKeptAndAMasterKeyIsSentInBase64() throws IOException {
    storage("pbs", "pbs", "server", "a", "datastore", "b");
    SafeFile.write(folder.resolve("key"), "autogen");
    SafeFile.write(folder.resolve("master"), "-----BEGIN PUBLIC KEY-----");
    String key = "{'id': 'pbs', 'encryption-key': {'secret': 'file:key'}";
    declare("storages", key + "}");
    applied(here().run("apply", "--yes"));
    String generated = keyOnServer();

    List<Object> sent = new ArrayList<>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          sent.add(request.parameters().get("master-pubkey"));
          return answer.apply(request);
        });
    declare("storages", key + ", 'master-pubkey': {'secret': 'file:master'}}");
    applied(here().run("apply", "--yes"));
    assertThat(sent).containsOnlyOnce("LS0tLS1CRUdJTiBQVUJMSUMgS0VZLS0tLS0=");
    assertThat(keyOnServer()).isNotEmpty().isEqualTo(generated);
  }

  @Test
  void aKeyWithAPassphraseIsNotSent() throws IOException {
    storage("pbs", "pbs", "server", "a", "datastore", "b");
    SafeFile.write(folder.resolve("key"), "{\"kdf\": {\"Scrypt\": {}}, \"data\": \"x\"}");
    declare("storages", "{'id': 'pbs', 'encryption-key': {'secret': 'file:key'}}");

    assertThat(pivm("apply", "--yes")).contains("not a key file without a passphrase");
    assertThat(keyOnServer()).isEmpty();
  }

  @Test
  void aJobKeepsTheStorageThatItsNotesNeed() throws IOException {
    job(
        "nightly",
        "schedule",
        "02:00",
        "all",
        "1",
        "storage",
        "local",
        "notes-template",
        "{{guestname}}");
    declare("backup-jobs", "{'id': 'nightly', 'storage': null}");

    assertThat(pivm("plan")).contains("Proxmox only accepts notes-template together with storage");
  }

  @Test
  void aKeyFileThatWasPlacedByHandIsOnlyOverwrittenAfterApproval() throws IOException {
    storage("pbs", "pbs", "server", "a", "datastore", "b", "encryption-key", "1a:1a");
    simulation.cluster().addBackup(101, "pbs", Duration.ofDays(1));
    simulation
        .cluster()
        .change(cluster -> cluster.storages().get("pbs").options().remove("encryption-key"));
    declare("storages", "{'id': 'pbs', 'encryption-key': {'secret': 'file:key'}}");
    key("2b");

    assertThat(pivm("apply", "--yes")).contains("/etc/pve/priv/storage/pbs.enc", "--confirm");
    assertThat(keyOnServer()).isEmpty();
  }

  @Test
  void anUndoNamesTheCommandForAJobThatOnlyRootCanRestore() throws IOException {
    job("hooked", "schedule", "02:00", "all", "1", "storage", "local", "script", "/root/hook");
    declare("backup-jobs", "{'id': 'hooked', 'state': 'absent'}");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("undo", "--yes")).contains("pvesh create /cluster/backup", "/root/hook");
  }

  @Test
  void anIncompleteUndoNamesTheCommandThatShowsTheRest() throws IOException {
    declare("pools", "{'id': 'shop'}");
    applied(here().run("apply", "--yes"));
    declare("pools", "{'id': 'shop', 'comment': 'Shop'}");
    applied(here().run("apply", "--yes"));
    Faults.in(simulation.cluster())
        .once(
            call -> call.method().equals("PUT") && call.toString().contains("shop"),
            new Fault.ErrorResponse(400, "Parameter verification failed."));
    assertThat(pivm("undo", "--yes")).containsPattern("pivm undo \\S+ --dry-run shows it,");
  }

  @Test
  void anUndoNamesTheRunThatAppliedTheFirstPart() throws IOException {
    declare("pools", "{'id': 'old'}");
    applied(here().run("apply", "--yes"));
    assertThat(pivm("undo", "--dry-run")).doesNotContain("an earlier one");
    declare("pools", "{'id': 'old', 'state': 'absent'}, {'id': 'shop'}");
    applied(here().confirmed("apply", "--yes"));
    String first = pivm("undo", "--yes").replaceFirst(".*Afterwards, pivm undo (\\S+).*", "$1");
    applied(here().confirmed("undo", first, "--yes"));
    assertThat(pools()).containsExactly("old");
  }
}
