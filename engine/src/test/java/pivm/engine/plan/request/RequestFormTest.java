package pivm.engine.plan.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.inventory.Leftover;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.EndedUpdates;
import pivm.engine.request.Request;
import pivm.engine.request.ShutdownOptions;
import pivm.engine.testing.StoredText;
import pivm.proxmox.json.JsonText;

class RequestFormTest {
  private static final TreeSet<Integer> GUESTS = new TreeSet<>(List.of(210, 1000));
  private static final NetworkOptions NETWORK = new NetworkOptions(45, true);
  private static final List<Request> REQUESTS =
      List.of(
          new Request.Reconcile(
              ResourceKinds.planned(List.of("guests", "images")), GUESTS, NETWORK, true),
          Request.Reconcile.of(ResourceKinds.NETWORK),
          act(new GuestActionPlanner.Start()),
          act(new GuestActionPlanner.Shutdown(60)),
          act(new GuestActionPlanner.Stop()),
          act(new GuestActionPlanner.Reboot(90)),
          act(new GuestActionPlanner.Snapshot("before", "by hand")),
          act(new GuestActionPlanner.DeleteSnapshot("before")),
          act(new GuestActionPlanner.ExpireSnapshots(Instant.EPOCH)),
          act(new GuestActionPlanner.Unlock()),
          act(new GuestActionPlanner.Rollback("before")),
          act(
              new GuestActionPlanner.SendSecret(
                  "cipassword",
                  new Setting.Secret(
                      new SecretReference(SecretReference.Source.FILE, "/run/password")))),
          act(new GuestActionPlanner.Destroy()),
          act(new GuestActionPlanner.Exec(GuestCommand.ofLine("df -h"), true, null)),
          act(
              new GuestActionPlanner.Exec(
                  new GuestCommand(List.of(), "true", "/in", "a title"),
                  false,
                  Duration.ofSeconds(5))),
          act(new GuestActionPlanner.RestartUnit("nginx")),
          act(new GuestActionPlanner.Migrate("pve-2")),
          act(new GuestActionPlanner.SetUp(new GuestSetup(List.of("nginx"), "web.sh", "ab12"))),
          act(new GuestActionPlanner.SetUp(new GuestSetup(List.of(), null, ""))),
          new Request.ChangeOnce(210, List.of("memory=2048", "cores=2")),
          new Request.Recreate(210),
          new Request.Restore(210, RestoreOptions.of("pbs:backup/vm/210", "local")),
          new Request.Restore(210, RestoreOptions.LATEST),
          new Request.Undo("run-1", GUESTS),
          new Request.UpdateContainers(GUESTS),
          new Request.UpdateVms(GUESTS),
          new Request.UpdateVms(GUESTS, new EndedUpdates(GUESTS, GUESTS)),
          new Request.UpdateAll(true, null, null),
          new Request.ShutDownCluster(new ShutdownOptions(60, true)),
          new Request.StartCluster(false),
          new Request.UpdateHosts(List.of("pve-1"), true),
          new Request.RevertNetwork("pve-1", NETWORK),
          new Request.Restore(
              210, new RestoreOptions(null, null, Instant.EPOCH, "900", "pve-2", true)),
          new Request.BackUp(GUESTS, "nas", null),
          new Request.Clean(GUESTS, "nas", List.of(Leftover.Group.DISKS), Instant.EPOCH, null),
          new Request.Maintenance(
              "pve-2",
              false,
              "new memory",
              StayingGuests.NONE.and(210, true).and(1000, false),
              true),
          new Request.UpdateHosts(List.of(), false, StayingGuests.NONE.and(210, true)),
          new Request.Rehearse(GUESTS, 15, "fast"));

  private static Request act(GuestActionPlanner action) {
    return new Request.Act(GUESTS, action);
  }

  @Test
  void requestsOfEarlierVersionsAreReadAndWrittenTheSame() {
    StoredText.check(
        "requests",
        REQUESTS,
        one -> JsonText.write(RequestForm.write(one)),
        line -> RequestForm.read(JsonText.read(line).asObject()));
  }

  @Test
  void aBackupKeepsItsNote() {
    var request = new Request.BackUp(GUESTS, null, "before 1.33");
    assertThat(RequestForm.read(RequestForm.write(request))).isEqualTo(request);
  }

  /** The first versions wrote VMIDs as texts. */
  @Test
  void vmidsMayBeTexts() {
    String text = "{\"request\":\"undo\",\"run\":\"run-1\",\"vmids\":[\"210\",\"1000\"]}";
    assertThat(RequestForm.read(JsonText.read(text).asObject()))
        .isEqualTo(new Request.Undo("run-1", GUESTS));
  }

  @Test
  void aRequestOfALaterVersionIsRefused() {
    assertThatThrownBy(() -> RequestForm.read(JsonText.read("{\"request\":\"new\"}").asObject()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
