package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.RestoreScene;
import pivm.cli.fixture.Webhook;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.NotificationKeys;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedBackupServer;
import pivm.simulator.json.Doc;
import pivm.simulator.shape.Shape;

/** What a backup server reports is named, and what it doesn't show is never taken as fine. */
class BackupServerTest {
  private RestoreScene scene;
  private SimulatedBackupServer server;
  private Path folder;

  @BeforeEach
  void start(@TempDir Path temporary) throws IOException {
    folder = temporary;
    scene = new RestoreScene(Shape.SINGLE, folder, "Sys.Modify", "Datastore.Allocate");
    server = new SimulatedBackupServer(scene.simulation.cluster());
    scene.simulation.cluster().advance(Duration.ofMinutes(1));
  }

  @AfterEach
  void stop() {
    server.close();
    scene.close();
  }

  private String logIn(String token) throws IOException {
    OwnerOnly.replace(folder.resolve("token"), token);
    return scene.run("backup-server login --from file:token");
  }

  private void logIn() throws IOException {
    assertThat(logIn(SimulatedBackupServer.TOKEN)).endsWith("exit DONE");
  }

  private Doc pushJob() {
    return server
        .addJob("sync", "offsite")
        .put("sync-direction", "push")
        .put("remote", "friend")
        .put("remote-store", "mine");
  }

  @Test
  void aDamagedBackupStaysNamedAfterTheJobSucceedsAgain() throws IOException {
    logIn();
    var backup = scene.simulation.cluster().addBackup(101, "pbs", Duration.ofHours(2));
    scene.simulation.cluster().addBackup(101, "pbs", Duration.ZERO);
    backup.damaged(true);
    Doc job = server.addJob("verify", "daily");
    server.verify(job);
    assertThat(scene.run("status")).contains("1 thing is broken", "1 backup failed verification");
    server.verify(job);
    for (String command : List.of("status", "health", "backups", "guest show 101")) {
      assertThat(scene.run(command)).contains("1 backup failed verification");
    }
    assertThat(scene.run("guest show 100")).doesNotContain("verification");
    scene.simulation.cluster().removeVolume("pve-1", backup.id());
    assertThat(scene.run("metrics")).contains("pivm_broken 0", "pivm_health_unknown 0");
  }

  @Test
  void aGarbageCollectionThatNeverSucceededIsNamed() throws IOException {
    logIn();
    server.collectGarbage("No space left on device");
    assertThat(scene.run("status")).contains("garbage collection on pbs: failed", "No space left");
    server.collectGarbage("OK");
    assertThat(scene.run("status")).doesNotContain("garbage");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "refuses the token",
        "may not audit",
        "RemoteAudit",
        "has changed",
        "doesn't answer"
      })
  void anUnreadServerKeepsItsTroubles(String reason) throws IOException {
    server.sync(pushJob(), "connection refused");
    logIn();
    switch (reason) {
      case "refuses the token" -> server.revokeToken();
      case "may not audit" -> server.grantOnly("Datastore.Backup");
      case "RemoteAudit" -> server.grantOnly("Datastore.Audit", "Sys.Audit");
      case "has changed" ->
          scene.api("PUT", "/storage/pbs", "fingerprint=" + "ab:".repeat(31) + "ab");
      default -> server.close();
    }
    assertThat(scene.run("status"))
        .contains("sync job offsite on pbs: failed", "Not checked backup server of pbs");
    assertThat(scene.run("health --no-outages")).contains("not read", reason);
  }

  @Test
  void aUselessTokenIsNotSavedAndNoneIsNoFailure() throws IOException {
    assertThat(logIn("a@pbs!b:hunter2"))
        .contains("refuses the token a@pbs!b")
        .doesNotContain("hunter2");
    assertThat(logIn("a!hunter2")).contains("must be USER").doesNotContain("hunter2");
    server.grantOnly("Datastore.Backup");
    assertThat(logIn(SimulatedBackupServer.TOKEN))
        .contains("may not audit")
        .endsWith("exit FAILED");
    assertThat(scene.run("metrics")).contains("pivm_health_unknown 0");
    assertThat(scene.run("backups")).contains("not read", "pivm backup-server login pbs");
  }

  @Test
  void theTokenOnlyGoesToItsOwnServerUntilTheLogout() throws IOException {
    logIn();
    try (var other = new SimulatedBackupServer(scene.simulation.cluster())) {
      assertThat(scene.run("backups")).contains("pivm backup-server login pbs");
      assertThat(other.requests()).isZero();
      logIn();
      scene.run("backup-server logout pbs");
      assertThat(scene.run("backups")).contains("pivm backup-server login pbs");
    }
  }

  @Test
  void aSecondCopyCountsOnceItWasMade() throws IOException {
    var backup = scene.simulation.cluster().addBackup(101, "pbs", Duration.ofSeconds(5));
    assertThat(scene.run("backups")).contains("Second copy", "pbs usb-disk, ");
    scene.api("DELETE", "/storage/usb-disk");
    assertThat(scene.run("backups")).contains("pbs not read");
    logIn();
    Doc local = server.addJob("sync", "usb").put("store", "usb").put("remote-store", "main");
    assertThat(scene.run("backups")).contains("pbs none seen");
    server.sync(pushJob(), "OK");
    assertThat(scene.run("backups")).contains("pbs remote friend");
    server.sync(local, "OK");
    assertThat(scene.run("backups --json")).contains("second_copy", "datastore usb");
    backup.verified(false);
    assertThat(scene.run("backups")).as("where a good copy is left").contains("datastore usb");
  }

  @Test
  void plansCountPruneJobsWithoutAskingTheServer() throws IOException {
    scene.api(
        "POST",
        "/cluster/backup",
        "id=server",
        "vmid=101",
        "storage=pbs",
        "schedule=02:00",
        "prune-backups=keep-all=1");
    server.addJob("prune", "short").put("keep-last", 7);
    logIn();
    assertThat(scene.run("backups"))
        .contains("prune job short prunes to keep-last=7", "up to 7 days");
    int requests = server.requests();
    scene.run("import backup-jobs");
    scene.run("backup-job set server schedule=hourly");
    assertThat(scene.run("plan")).contains("reach back 7 hours instead of 7 days");
    assertThat(scene.approved("apply --yes")).endsWith("exit DONE");
    scene.run("backup-job set server prune-backups=keep-last=30");
    assertThat(scene.run("plan")).contains("fewer backups may be kept", "approval");
    assertThat(server.requests()).isEqualTo(requests);
  }

  @Test
  void theTimerUsesRootsTokenAndNotifiesOnce(@TempDir Path node) throws IOException {
    try (var hook = new Webhook()) {
      var variables = new HashMap<>(InProcess.onNode(scene.simulation, node));
      variables.put("PBS", SimulatedBackupServer.TOKEN);
      InProcess root = InProcess.in(node).with(variables);
      root.run("init", "--import");
      root.run("backup-server", "login", "--from", "env:PBS");
      variables.putAll(
          Map.of(
              "PBS",
              "",
              "PIVM_ACTOR",
              "timer:pivm-drift",
              NotificationKeys.WEBHOOK.variable(),
              hook.address()));
      Doc job = pushJob();
      for (String error : List.of("connection refused", "timed out")) {
        server.sync(job, error);
        root.with(variables).run("drift");
      }
      assertThat(hook.received()).filteredOn(one -> one.contains("sync job offsite")).hasSize(1);
    }
  }

  @Test
  void assistantsSeeTheSame() throws IOException, InterruptedException {
    server.sync(pushJob(), "connection refused");
    logIn();
    var variables =
        InProcess.over(
            scene.simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    var workspace = new Workspace(folder, folder, folder, variables, Map.of(), _ -> {});
    try (var tools = new AssistantTools(workspace, "test", TimeSource.system())) {
      assertThat(tools.call("test", "cluster_status", Json.object().build()).text())
          .contains("sync job offsite");
      assertThat(
              tools
                  .call("test", "show_infrastructure", Json.object().put("kind", "backups").build())
                  .text())
          .contains("Broken: sync job offsite", "Second copy");
    }
  }

  @Test
  void aServerMayBeOffWhileItsStorageIsDisabled() throws IOException {
    server.sync(pushJob(), "connection refused");
    logIn();
    scene.api("PUT", "/storage/pbs", "disable=1");
    server.close();
    assertThat(scene.run("metrics")).contains("pivm_health_unknown 0");
    assertThat(scene.run("backups")).contains("not read", "sync job offsite on pbs: failed");
  }
}
