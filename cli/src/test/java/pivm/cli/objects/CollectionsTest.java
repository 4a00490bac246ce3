package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.manifests.SafeFile;
import pivm.engine.rails.Actor;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Pool;

/** Storages, pools and backup jobs, with each other and with guests. */
class CollectionsTest extends CollectionsFixture {

  @Test
  void onePlanCreatesAGuestWithItsPoolItsStorageAndItsBackupJob() throws IOException {
    declare("storages", NAS + ", {'id': 'fast', 'type': 'zfspool', 'pool': 'tank'}");
    declare("pools", "{'id': 'shop/web'}, {'id': 'shop'}");
    declare(
        "backup-jobs",
        "{'id': 'nightly', 'schedule': '02:00', 'storage': 'nas'}, {'id': 'shop', 'schedule': '03:00', 'pool': 'shop'}");
    guests(
        "{"
            + NEW_GUEST
            + ", 'storage': 'fast:4', 'pool': 'shop/web', 'backup_job': 'nightly'}, "
            + existing(101, "'pool': 'shop'"));

    assertThat(pivm("plan")).contains("nightly", "vmid 300").doesNotContain("Blocked");
    applied(here().run("apply", "--yes"));

    assertThat(job("nightly")).containsEntry("vmid", "300").containsEntry("storage", "nas");
    assertThat(pools()).containsExactlyInAnyOrder("shop", "shop/web");
  }

  @Test
  void aGuestWaitsForAPoolThatCouldNotBeCreated() throws IOException {
    declare("pools", "{'id': 'shop'}");
    guests("{" + NEW_GUEST + ", 'storage': 'local-lvm:4', 'pool': 'shop'}");
    var calls = new ArrayList<String>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          calls.add(request.method() + " " + request.path());
          return "shop".equals(request.parameters().get("poolid"))
              ? SimResponse.empty(500, "disk full")
              : answer.apply(request);
        });

    assertThat(pivm("apply", "--yes")).contains("disk full");
    assertThat(calls).noneMatch(call -> call.matches("POST .*/lxc"));
  }

  @Test
  void oneApplyRemovesAJobItsStorageAndPoolsThatTheirGuestLeaves() throws IOException {
    declare("storages", NAS);
    declare("pools", "{'id': 'shop/web'}, {'id': 'shop'}");
    declare(
        "backup-jobs", "{'id': 'shop', 'schedule': '03:00', 'pool': 'shop/web', 'storage': 'nas'}");
    guests(existing(101, "'pool': 'shop/web'"));
    applied(here().run("apply", "--yes"));

    declare("storages", "{'id': 'nas', 'state': 'absent'}");
    declare("pools", "'others': 'remove', ", "");
    assertThat(pivm("plan"))
        .contains("backup job shop uses it", "it contains guest 101", "pool shop/web uses it");

    declare("backup-jobs", "{'id': 'shop', 'state': 'absent'}");
    guests(existing(101, "'pool': null"));
    assertThat(pivm("plan"))
        .contains("5 need your approval", "lxc 101 db-101 without a backup job");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pools()).isEmpty();
    assertThat(hasStorage("nas")).isFalse();
  }

  @Test
  void aPoolThatVanishesWhileItIsReadBlocksNothing() throws IOException {
    declare("storages", "{'id': 'shared', 'state': 'absent'}");
    simulation.cluster().handle(SimRequest.of("POST", "/pools").with("poolid", "brief").root());
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().equals("/pools") && request.parameters().containsKey("type")) {
            var _ = answer.apply(SimRequest.of("DELETE", "/pools").with("poolid", "brief").root());
          }
          return answer.apply(request);
        });

    assertThat(pivm("plan")).contains("your approval").doesNotContain("can't be read");
    assertThat(pools()).isEmpty();
  }

  @Test
  void oneUndoRemovesANewStorageAfterItsGuest() throws IOException {
    declare("storages", "{'id': 'disks', 'type': 'dir', 'path': '/disks', 'content': 'rootdir'}");
    guests("{" + NEW_GUEST + ", 'storage': 'disks:1'}");
    applied(here().run("apply", "--yes"));
    here().confirmed("undo", "--yes");
    assertThat(hasStorage("disks")).isFalse();
  }

  @Test
  void aStorageIsNotRemovedWhileItHoldsVolumesOrMayHoldSome() throws IOException {
    declare(
        "storages", "{'id': 'local-lvm', 'state': 'absent'}, {'id': 'ceph', 'state': 'absent'}");
    simulation
        .cluster()
        .change(cluster -> cluster.storages().get("ceph").options().put("disable", "1"));

    assertThat(pivm("plan"))
        .contains(
            "it holds 2 volumes, such as local-lvm:vm-101-disk-0",
            "it is disabled, so PIVM can't check that it is empty",
            "pvesm remove ceph");
    here().confirmed("apply", "--yes");
    assertThat(hasStorage("local-lvm") && hasStorage("ceph")).isTrue();
  }

  @Test
  void aStorageThatGetsAVolumeAfterItsRemovalWasApprovedStays() throws IOException {
    declare("storages", "{'id': 'shared', 'state': 'absent'}");
    meanwhile(cluster ->
        cluster
            .storages()
            .putFile(cluster.storages().get("shared"), "pve-1", "iso", "new.iso", "iso", 1));

    assertThat(here().confirmed("apply", "--yes").toString())
        .contains("it holds shared:iso/new.iso");
    assertThat(hasStorage("shared")).isTrue();
  }

  @Test
  void aJobThatSomebodyEditsMeanwhileIsNotOverwritten() throws IOException {
    job("nightly", "schedule", "02:00", "vmid", "101");
    guests(existing(102, "'backup_job': 'nightly'"));
    meanwhile(cluster ->
        cluster
            .backupJobs()
            .put("nightly", new TreeMap<>(Map.of("schedule", "02:00", "vmid", "101,500"))));

    assertThat(pivm("apply", "--yes")).contains("changed by someone else");
    assertThat(job("nightly")).containsEntry("vmid", "101,500");
    applied(here().run("apply", "--yes", "102"));
    assertThat(job("nightly")).containsEntry("vmid", "101,102,500");
  }

  @Test
  void aJobThatVanishesRightBeforeItsRemovalCountsAsRemoved() throws IOException {
    job("nightly", "schedule", "02:00", "vmid", "101");
    declare("backup-jobs", "{'id': 'nightly', 'state': 'absent'}");
    Faults.in(simulation.cluster())
        .once(
            request -> request.isWrite() && request.path().equals("/cluster/backup/nightly"),
            new Fault.ConcurrentChange(
                "purged with its guest", cluster -> cluster.backupJobs().clear()));

    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void aLostAnswerIsSettledByReadingTheObject() throws IOException {
    declare("storages", NAS);
    Faults.in(simulation.cluster())
        .once(
            request -> request.isWrite() && request.path().equals("/storage"),
            new Fault.LoseAnswer());

    pivm("apply", "--yes");
    applied(here().run("resume"));
    assertThat(hasStorage("nas")).isTrue();
  }

  @Test
  void resumeKeepsFieldsThatWereChangedManually() throws IOException {
    String job =
        "{'id': 'nightly', 'schedule': '02:00', 'storage': 'local', 'all': true, 'comment': 'a', 'mode': 'stop'}";
    declare("backup-jobs", job);
    applied(here().run("apply", "--yes"));
    declare("backup-jobs", job.replace("02:00", "03:00").replace("'a'", "'b'"));
    Faults.in(simulation.cluster())
        .once(
            request -> request.isWrite() && request.path().endsWith("/nightly"),
            new Fault.ErrorResponse(500, "disk full"));
    pivm("apply", "--yes");
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.backupJobs().get("nightly"))
                .putAll(Map.of("schedule", "04:00", "mode", "suspend")));

    pivm("resume", "--yes");

    assertThat(job("nightly"))
        .containsEntry("comment", "b")
        .containsEntry("schedule", "04:00")
        .containsEntry("mode", "suspend");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'vmid': [102]                    | lxc 101 db-101 without a backup job
          'enabled': false                 | lxc 101 db-101, lxc 102 db-102 without a backup job
          'node': 'pve-2'                  | lxc 101 db-101, lxc 102 db-102 without a backup job
          'exclude': '102'                 | lxc 102 db-102 without a backup job
          'prune-backups': 'keep-last=2'   | delete older ones
          """)
  void aChangeThatLosesBackupsWaitsForAPerson(String fields, String question) throws IOException {
    job("nightly", "schedule", "02:00", "vmid", "101,102", "prune-backups", "keep-last=3");
    Map<String, String> before = job("nightly");
    declare("backup-jobs", "{'id': 'nightly', " + fields + "}");

    assertThat(pivm("apply", "--yes")).contains(question, "--confirm");
    assertThat(job("nightly")).isEqualTo(before);
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void aGuestLeavesThePoolOfItsOnlyJobOnlyAfterApproval() throws IOException {
    declare("pools", "{'id': 'shop'}");
    guests(existing(101, "'pool': 'shop'"));
    applied(here().run("apply", "--yes"));
    job("shop", "schedule", "02:00", "pool", "shop");

    guests(existing(101, "'pool': null"));
    assertThat(pivm("apply", "--yes")).contains("out of its only backup job", "--confirm");
    job("all", "schedule", "02:00", "all", "1");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aGuestMovesToAnotherJobWithoutAQuestion() throws IOException {
    job("a-daily", "schedule", "02:00", "vmid", "101,102");
    job("b-later", "schedule", "04:00", "all", "1", "exclude", "101,102");
    declare("backup-jobs", "{'id': 'a-daily', 'vmid': [102]}");
    guests(existing(101, "'backup_job': 'b-later'"));

    applied(here().run("apply", "--yes"));
    assertThat(job("a-daily")).containsEntry("vmid", "102");
    assertThat(job("b-later")).containsEntry("exclude", "102");
  }

  @Test
  void anAssistantNeedsApprovalForAHarmlessChangeAndACommitOnlyForARemoval() throws Exception {
    simulation.cluster().change(cluster -> cluster.pools().put("old", new Pool()));
    declare("pools", "{'id': 'new'}, {'id': 'old', 'state': 'absent'}");

    assertThat(asked(new Actor.Assistant("test"))).containsExactly("pool new", "pool old");
    assertThat(asked(new Actor.Commit("abc"))).containsExactly("pool old");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          storages    | {'id': 'shared', 'server': 'other'}                   | server is 10.213.8.5 and can't be changed in Proxmox
          storages    | {'id': 'nas', 'type': 'nfs', 'server': 'a'}           | creating it requires the field export
          storages    | {'id': 'nas', 'type': 'nfs'}                          | creating it requires the fields server, export
          storages    | {'id': 'local', 'content': 'iso'}                     | content of the type backup
          storages    | {'id': 'local-lvm', 'nodes': ['pve-1']}               | volumes unusable on pve-2
          storages    | {'id': 'local', 'password': 'hunter2'}                | password must not be stored in a manifest
          pools       | {'id': 'a/b'}                                         | there is no pool a
          backup-jobs | {'id': 'j1', 'schedule': '02:00', 'vmid': 999}        | would not back up any existing guest
          backup-jobs | {'id': 'j1', 'schedule': '02:00', 'all': 1, 'script': '/x'}    | only root@pam may do this
          backup-jobs | {'id': 'j1', 'schedule': '02:00', 'all': 1, 'storage': 'ceph'}  | doesn't allow the content type backup
          """)
  void thePlanNamesTheProblem(String word, String entries, String message) throws IOException {
    declare(word, entries);
    assertThat(pivm("plan")).containsIgnoringCase(message).doesNotContain("hunter2");
  }

  @Test
  void aShareWaitsForAServerThatCannotBeCreated() throws IOException {
    guests("{" + NEW_GUEST + ", 'state': 'running', 'storage': 'missing:4'}");
    declare("storages", NAS + ", " + NAS.replace("nas", "share").replace("10.0.0.5", "web"));
    assertThat(pivm("apply", "--yes")).contains("depends on lxc 300 web, which is blocked");
    assertThat(hasStorage("share")).isFalse();
    assertThat(hasStorage("nas")).isTrue();
  }

  @Test
  void aGuestThatIsListedAndNamesTheJobIsAnErrorWithBothPlaces() throws IOException {
    declare("backup-jobs", "{'id': 'nightly', 'vmid': [101]}");
    guests(existing(101, "'backup_job': 'nightly'"));

    for (String command : List.of("validate", "plan")) {
      assertThat(pivm(command))
          .contains("proxmox_dsc_state.json:1:2", "cluster/backup-jobs.json:1:18 has 101 in vmid");
    }
  }

  @Test
  void aPasswordIsSentButNeverShownOrKept() throws IOException {
    declare(
        "storages",
        "{'id': 'smb', 'type': 'cifs', 'server': 'a', 'share': 'b', 'username': 'c', 'password': {'secret': 'env:NAS'}}");

    assertThat(pivm("plan", "--commands") + pivm("apply", "--yes")).doesNotContain("hunter2");
    Map<String, String> options =
        simulation.cluster().with(cluster -> cluster.storages().get("smb").options());
    assertThat(options).containsEntry("password", "hunter2");
    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile))
          .allSatisfy(file -> assertThat(file).content().doesNotContain("hunter2"));
    }
  }

  @Test
  void anImportOfEverythingLeavesAnEmptyPlan() throws IOException {
    simulation
        .cluster()
        .change(cluster -> {
          cluster
              .storages()
              .define(
                  "pbs",
                  "pbs",
                  Map.of(
                      "server", "a", "datastore", "b", "username", "c@pbs", "password", "hunter2"),
                  1);
          cluster.pools().put("shop", new Pool());
          cluster.pools().put("pivm-lock-7", new Pool());
          cluster.pools().put("pivm-maintenance-pve-2", new Pool());
        });
    job("4f1e-9c", "schedule", "02:00", "vmid", "102,101,777", "prune-backups", "keep-last=3");
    guests(existing(101, "'backup_job': '4f1e-9c'"));
    declare("backup-jobs", "'defaults': {'storage': 'pbs'}, ", "");

    assertThat(pivm("import", "--all")).contains("5 storages", "1 pool", "1 backup job", "1 guest");
    assertThat(folder.resolve("cluster/storages.json"))
        .content()
        .contains("env:STORAGE_PBS_PASSWORD")
        .doesNotContain("hunter2", "\"shared\": true");
    assertThat(pivm("plan")).doesNotContain("pivm-lock");
    applied(here().run("validate"));

    job("4f1e-9c", "schedule", "04:00", "vmid", "101");
    simulation.cluster().change(cluster -> cluster.pools().put("later", new Pool()));
    assertThat(pivm("drift")).contains("schedule 04:00 02:00", "pool later");
    applied(here().run("import", "backup-jobs", "pools"));
  }

  @Test
  void aManifestOfGuestsMayBeNamedLikeACollection() throws IOException {
    SafeFile.write(
        folder.resolve("compute/guest/pools.json"),
        "[" + existing(101, "'memory': 512").replace('\'', '"') + "]");
    assertThat(pivm("validate")).contains("1 guest declared");
  }

  @Test
  void aWriteThatNeverLeftIsNotCalledUnclear() throws IOException {
    declare("storages", NAS);
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.method().equals("POST") && request.path().equals("/storage")
                ? SimResponse.empty(595, "No route to host")
                : answer.apply(request));

    assertThat(here().run("apply", "--yes").toString())
        .contains("not sent")
        .doesNotContain("unclear", "checks the result");
  }
}
