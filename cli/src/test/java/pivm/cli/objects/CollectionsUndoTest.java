package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** Reverts runs that changed storages, pools and backup jobs. */
class CollectionsUndoTest {
  private static final String NAS =
      "{'id': 'nas', 'type': 'nfs', 'server': '10.0.0.5', 'export': '/b', 'content': 'backup'}";
  private static final String JOB =
      "{'id': 'nightly', 'schedule': '02:00', 'storage': 'nas', 'vmid': [100]}";

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(Simulation.Options.standard().withNodes(1).withGuests(2).withSpeed(500));
    SafeFile.write(folder.resolve(ResourceKinds.GUESTS.path()), "[]");
    pivm = InProcess.asPerson(folder, simulation);
    declare("storages", NAS);
    declare("backup-jobs", JOB);
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  private void declare(String word, String entries) throws IOException {
    ClusterCollection row = ClusterCollections.get(word);
    SafeFile.write(
        folder.resolve(row.manifest()),
        ("{'" + row.list() + "': [" + entries + "]}").replace('\'', '"'));
  }

  /** Runs a command, and confirms its plan if it asks for that. */
  private String done(String command) {
    InProcess.Result result = pivm.run(command, "--yes");
    String[] ids =
        Pattern.compile("--confirm\\s+(\\w+)")
            .matcher(result.out() + result.err())
            .results()
            .map(id -> "--confirm=" + id.group(1))
            .distinct()
            .toArray(String[]::new);
    if (ids.length > 0) {
      result = pivm.run(Stream.concat(Stream.of(command), Stream.of(ids)).toArray(String[]::new));
    }
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  private void isInSync() {
    InProcess.Result plan = pivm.run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
  }

  private Map<String, String> job() {
    return simulation
        .cluster()
        .with(cluster -> Map.copyOf(cluster.backupJobs().getOrDefault("nightly", Map.of())));
  }

  private List<Boolean> storageAndPool() {
    return simulation
        .cluster()
        .with(cluster ->
            List.of(cluster.storages().find("nas") != null, cluster.pools().containsKey("shop")));
  }

  @Test
  void createdObjectsAreRemovedAfterTheirUsersAndASecondUndoBringsThemBack() throws IOException {
    declare("pools", "{'id': 'shop'}");
    SafeFile.write(
        folder.resolve(ResourceKinds.GUESTS.path()),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"pool\": \"shop\"}]");
    done("apply");
    Map<String, String> created = job();

    assertThat(done("undo")).contains("storage nas: state=absent");
    assertThat(job()).isEmpty();
    assertThat(storageAndPool()).containsExactly(false, false);
    isInSync();

    done("undo");
    assertThat(job()).isEqualTo(created);
    assertThat(storageAndPool()).containsExactly(true, true);
    isInSync();
  }

  @Test
  void aBlockedStorageDoesNotHoldBackTheGuestsOfTheTimer() throws IOException {
    declare("storages", "{'id': 'local-lvm', 'state': 'absent'}, " + NAS);
    declare("pools", "{'id': 'local', 'state': 'absent'}, {'id': 'shop'}");
    SafeFile.write(
        folder.resolve(ResourceKinds.GUESTS.path()),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"pool\": \"shop\"}]");
    InProcess timer =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_ACTOR",
                    "timer:pivm-guests",
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve("state").toString()));

    InProcess.Result result =
        timer.run(
            "apply",
            "guests",
            "storages",
            "pools",
            "backup-jobs",
            "metric-servers",
            "--yes",
            "--quiet");

    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(job()).containsEntry("storage", "nas");
    assertThat(pivm.run("plan", "guests", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aUserNameIsNotRevertedWithoutItsPassword() throws IOException {
    SafeFile.write(folder.resolve("password"), "secret");
    Files.setPosixFilePermissions(
        folder.resolve("password"), PosixFilePermissions.fromString("rw-------"));
    String share =
        ", {'id': 'smb', 'type': 'cifs', 'server': '10.0.0.9', 'share': 'pve', 'content': 'iso', 'username': '%s', 'password': {'secret': 'file:"
            + folder.resolve("password")
            + "'}}";
    declare("storages", NAS + share.formatted("anna"));
    done("apply");
    declare("storages", NAS + share.formatted("mara"));
    done("apply");

    InProcess.Result undone = pivm.run("undo", "--yes");

    assertThat(undone.out() + undone.err()).contains("username is not reverted");
    assertThat(Files.readString(folder.resolve(ClusterCollections.get("storages").manifest())))
        .contains("mara");
    isInSync();
  }

  @Test
  void changedFieldsGoBackUnlessSomebodyHasChangedThemSince() throws IOException {
    done("apply");
    declare(
        "backup-jobs",
        "{'id': 'nightly', 'schedule': '04:00', 'storage': 'nas', 'all': true, 'comment': 'new'}");
    done("apply");
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.backupJobs().get("nightly")).put("comment", "by hand"));

    assertThat(done("undo")).contains("comment has been changed since");

    assertThat(job())
        .containsEntry("schedule", "02:00")
        .containsEntry("vmid", "100")
        .containsEntry("comment", "by hand")
        .doesNotContainEntry("all", "1");
    // The entry's earlier text has no comment, so no apply overwrites this one.
    isInSync();
  }

  @Test
  void aFieldThatCannotBeUnsetStaysAndTheOthersGoBack() throws IOException {
    Map<String, String> dns = simulation.cluster().with(cluster -> cluster.node("pve-1").dns());
    dns.remove("search");
    dns.put("dns1", "192.0.2.1");
    declare("node-dns", "{'id': 'pve-1', 'search': 'lab.test', 'dns1': '192.0.2.6'}");
    done("apply");
    assertThat(done("undo")).contains("search stays lab.test");
    assertThat(dns).containsEntry("dns1", "192.0.2.1");
    isInSync();
  }

  @Test
  void plansNameTheSecretsThatATemplateOrAnUndoNeeds() throws IOException {
    SafeFile.write(folder.resolve("token"), "abcdefgh");
    Files.setPosixFilePermissions(
        folder.resolve("token"), PosixFilePermissions.fromString("rw-------"));
    declare(
        "notification-targets",
        "{'id': 'hook', 'type': 'webhook', 'method': 'post', 'url': 'https://hook.invalid/{{ secrets.token }}', 'body': '{{ escape secrets.chat }}', 'secret': {'token': {'secret': 'file:"
            + folder.resolve("token")
            + "'}}}");
    assertThat(done("apply")).contains("declare chat in secret").doesNotContain("declare token");
    declare("notification-targets", "{'id': 'hook', 'state': 'absent'}");
    assertThat(pivm.run("plan").out()).containsIgnoringWhitespaces("undo needs its secret");
  }

  @Test
  void aFlagGoesWithTheFieldThatItRequires() throws IOException {
    declare("backup-jobs", JOB.replace("'storage': 'nas', ", ""));
    done("apply");
    Map<String, String> before = job();
    declare("backup-jobs", JOB.replace("}", ", 'protected': true}"));
    done("apply");
    done("undo");
    assertThat(job()).isEqualTo(before);
    isInSync();
  }

  @Test
  void anEntryLosesTheUndoneValueAlthoughItsObjectHasAnotherByNow() throws IOException {
    done("apply");
    declare("backup-jobs", JOB.replace("02:00", "03:00"));
    done("apply");
    simulation
        .cluster()
        .change(all ->
            Objects.requireNonNull(all.backupJobs().get("nightly")).put("schedule", "04:00"));
    done("undo");
    assertThat(job()).containsEntry("schedule", "04:00");
    assertThat(folder.resolve(ClusterCollections.get("backup-jobs").manifest()))
        .content()
        .contains("02:00");
  }
}
