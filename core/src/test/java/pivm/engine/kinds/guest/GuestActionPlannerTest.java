package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Plan;

/** Single actions on one guest, requested by a user. */
class GuestActionPlannerTest {
  private static final long MEMORY = 1024L << 20;
  private static final String DISK = "scsi0: ceph:vm-310-disk-0,size=8G\n";

  private final PlanningWorld world =
      PlanningWorld.standard()
          .runningVm(310, "name: db\n" + DISK)
          .stoppedVm(311, "name: idle\nscsi0: ceph:vm-311-disk-0,size=8G\n")
          .runningContainer(210, "hostname: web\nrootfs: ceph:vm-210-disk-0,size=8G\n")
          .stoppedVm(9, "name: golden\ntemplate: 1\nscsi0: ceph:base-9-disk-0\n")
          .runningVm(312, "name: ci\nide2: ceph:vm-312-cloudinit,media=cdrom\n");

  private Plan plan(int vmid, GuestActionPlanner action) {
    ObservedGuest guest = Objects.requireNonNull(world.inventory().guest(vmid));
    Snapshot mine = new Snapshot("mine", null, "", null, false, null);
    return action.plan(guest.withSnapshots(List.of(mine)), world.inventory());
  }

  private void does(int vmid, GuestActionPlanner action, ChangeAction word, String... steps) {
    Plan plan = plan(vmid, action);
    assertThat(stepIds(plan)).containsExactly(steps);
    assertThat(plan.changes())
        .singleElement()
        .satisfies(change -> {
          assertThat(change.action()).isEqualTo(word);
          assertThat(change.fields()).isNotEmpty();
        });
  }

  private String refuses(int vmid, GuestActionPlanner action) {
    Plan plan = plan(vmid, action);
    assertThat(plan.steps()).isEmpty();
    return plan.obstacles().getFirst().message();
  }

  private void isSettled(int vmid, GuestActionPlanner action, String why) {
    assertThat(plan(vmid, action).isEmpty()).isTrue();
    assertThat(action.settled(Objects.requireNonNull(world.inventory().guest(vmid))))
        .isEqualTo(why);
  }

  @Test
  void whatIsAskedForIsPlanned() {
    does(311, new GuestActionPlanner.Start(), ChangeAction.START, "311/start");
    does(310, new GuestActionPlanner.Shutdown(60), ChangeAction.STOP, "310/shutdown");
    does(310, new GuestActionPlanner.Stop(), ChangeAction.STOP, "310/stop");
    does(310, new GuestActionPlanner.Reboot(60), ChangeAction.RESTART, "310/reboot");
    does(310, new GuestActionPlanner.Snapshot("new", "x"), ChangeAction.CHANGE, "310/snapshot");
    does(
        310,
        new GuestActionPlanner.DeleteSnapshot("mine"),
        ChangeAction.CHANGE,
        "310/delete-snapshot");
    does(
        310,
        new GuestActionPlanner.Rollback("mine"),
        ChangeAction.CHANGE,
        "310/rollback",
        "310/start");
    does(311, new GuestActionPlanner.Rollback("mine"), ChangeAction.CHANGE, "311/rollback");
    does(
        310, new GuestActionPlanner.Destroy(), ChangeAction.DESTROY, "310/shutdown", "310/destroy");
    does(311, new GuestActionPlanner.Destroy(), ChangeAction.DESTROY, "311/destroy");
    does(310, new GuestActionPlanner.Migrate("pve-02"), ChangeAction.MIGRATE, "310/migrate");
  }

  @Test
  void whatIsSoAlreadyIsNotDone() {
    isSettled(310, new GuestActionPlanner.Start(), "vm 310 db is already running");
    isSettled(311, new GuestActionPlanner.Shutdown(60), "vm 311 idle is already stopped");
    isSettled(311, new GuestActionPlanner.Stop(), "vm 311 idle is already stopped");
    isSettled(310, new GuestActionPlanner.Migrate("pve-01"), "vm 310 db is already on pve-01");
  }

  @Test
  void whatCannotBeDoneIsSaid() {
    assertThat(refuses(9, new GuestActionPlanner.Start())).contains("it is a template");
    assertThat(refuses(311, new GuestActionPlanner.Reboot(60))).contains("pivm guest start 311");
    assertThat(refuses(310, new GuestActionPlanner.Snapshot("mine", "")))
        .contains("already has a snapshot mine");
    assertThat(refuses(310, new GuestActionPlanner.Snapshot("Pending", ""))).contains("reserves");
    assertThat(refuses(310, new GuestActionPlanner.DeleteSnapshot("other")))
        .isEqualTo("there is no snapshot other; it has mine");
    assertThat(refuses(310, new GuestActionPlanner.Rollback("other")))
        .contains("no snapshot other");
    assertThat(refuses(310, new GuestActionPlanner.Migrate("pve-9")))
        .startsWith("there is no node pve-9");
  }

  @Test
  void eachStepSaysWhatItTakesAndHowItDisturbs() {
    assertThat(plan(311, new GuestActionPlanner.Start()).steps().getFirst().memory())
        .isEqualTo(MEMORY);
    for (GuestActionPlanner ending :
        List.of(new GuestActionPlanner.Stop(), new GuestActionPlanner.Shutdown(60))) {
      assertThat(plan(310, ending).steps().getFirst().memory()).isEqualTo(-MEMORY);
    }
    assertThat(plan(310, new GuestActionPlanner.Rollback("mine")).steps().getFirst())
        .satisfies(step -> {
          assertThat(step.memory()).isEqualTo(-MEMORY);
          assertThat(step.effect()).isEqualTo(ChangeEffect.RESTART);
        });
    assertThat(plan(311, new GuestActionPlanner.Rollback("mine")).steps().getFirst())
        .satisfies(step -> {
          assertThat(step.memory()).isZero();
          assertThat(step.effect()).isEqualTo(ChangeEffect.NONE);
        });
    assertThat(plan(310, new GuestActionPlanner.Destroy()).steps().getFirst().memory())
        .isEqualTo(-MEMORY);
  }

  @Test
  void aMoveRestartsOnlyARunningContainer() {
    var move = new GuestActionPlanner.Migrate("pve-02");
    assertThat(plan(210, move).steps().getFirst().effect()).isEqualTo(ChangeEffect.RESTART);
    assertThat(plan(310, move).steps().getFirst().effect()).isEqualTo(ChangeEffect.LIVE);
    assertThat(plan(310, move).steps().getFirst().memory()).isEqualTo(MEMORY);
    assertThat(plan(311, move).steps().getFirst().effect()).isEqualTo(ChangeEffect.NONE);
    assertThat(plan(311, move).steps().getFirst().memory()).isZero();
  }

  @Test
  void aSecretThatIsSentAgainReachesTheCloudInitDriveOfARunningVm() {
    var secret = new Setting.Secret(new SecretReference(SecretReference.Source.ENV, "CI_PASSWORD"));
    var send = new GuestActionPlanner.SendSecret("cipassword", secret);
    does(312, send, ChangeAction.CHANGE, "312/configure", "312/cloud-init");
    does(310, send, ChangeAction.CHANGE, "310/configure");
    does(311, send, ChangeAction.CHANGE, "311/configure");
    assertThat(((Operation.Configure) plan(310, send).steps().getFirst().operation()).set())
        .containsEntry("cipassword", secret);
    assertThat(plan(310, send).steps().getFirst().effect()).isEqualTo(ChangeEffect.PENDING);
    assertThat(plan(311, send).steps().getFirst().effect()).isEqualTo(ChangeEffect.NONE);
  }
}
