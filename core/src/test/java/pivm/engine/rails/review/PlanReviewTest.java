package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.World;
import pivm.engine.rails.rule.RightsRailTest;
import pivm.proxmox.GuestType;

/** The combined verdicts of a plan. */
class PlanReviewTest {
  private static final GuestType LXC = GuestType.LXC;

  private static World world() {
    return new World()
        .node("pve-01", 100, 10)
        .storage("zfs", "zfspool", "images", "rootdir")
        .lxc(210, "web", "pve-01", true, "rootfs: zfs:subvol-210-disk-0")
        .lxc(211, "db", "pve-01", true, "rootfs: zfs:subvol-211-disk-0");
  }

  @Test
  void verdictsStandInTheOrderOfTheRailsAndThenOfThePlan() {
    World world = world().locked(211, "backup").locked(210, "backup");
    world.configure(211, "cores=2").configure(210, "cores=2").stranger(900, "x", "pve-01", true, 1);
    List<Verdict> verdicts = world.review().verdicts();
    assertThat(verdicts).extracting(Verdict::rail).isSorted();
    assertThat(verdicts)
        .filteredOn(one -> one.rail() == Rail.SNAPSHOT)
        .extracting(Verdict::step)
        .containsExactly("211/configure", "210/configure");
    assertThat(verdicts)
        .filteredOn(one -> one.rail() == Rail.LOCK)
        .extracting(Verdict::step)
        .containsExactly("211/snapshot", "211/configure", "210/snapshot", "210/configure");
  }

  @Test
  void otherManagersAreOnlyMentionedWhereSomethingIsChanged() {
    World world = world().configure(210, "cores=2");
    world.rights =
        RightsRailTest.rights(
            "/", "VM.Audit", "VM.Snapshot", "VM.Config.CPU", "Sys.Audit", "Pool.Audit");
    assertThat(said(world.review(), Rail.MANAGERS, null))
        .startsWith(
            "allowed: PIVM can't lock out other managers of this cluster or share holds with them, because");
    world.quorate = false;
    assertThat(said(world.review(), Rail.MANAGERS, null)).isEmpty();
  }

  /** A name is not taken by a rename that is blocked because its guest could not restart. */
  @Test
  void whatIsNotDoneIsInNobodysWay() {
    World world = world().entry(210, DesiredGuest.Restart.ALLOWED, false).preflight(210);
    world.step("shutdown", new Operation.Shutdown(LXC, 210, 60));
    world.step(
        "configure",
        new Operation.Configure(
            LXC, 210, World.settings("hostname=new-400", "memory=200000"), World.set()),
        "shutdown");
    world.step("start", new Operation.Start(LXC, 210), "configure");
    world.create(400, "pve-01", 512);
    ReviewedPlan reviewed = world.review();
    assertThat(ids(reviewed.runnable())).containsExactly("400/create", "400/start");
    assertThat(said(reviewed, Rail.PLAN, "210/shutdown")).contains("won't be stopped, because");
  }

  @Test
  void aStepBetweenAStopAndItsStartKeepsItsReason() {
    World world = world().entry(210, DesiredGuest.Restart.ALLOWED, false).preflight(210);
    world.step("shutdown", new Operation.Shutdown(LXC, 210, 60));
    world.step(
        "configure",
        new Operation.Configure(
            LXC, 210, World.settings("mp0=missing:vm-210-disk-7,mp=/data"), World.set()),
        "shutdown");
    world.step("start", new Operation.Start(LXC, 210), "configure");
    assertThat(world.review().verdicts())
        .filteredOn(Verdict::isBlocked)
        .extracting(Verdict::step)
        .containsOnlyOnce("210/shutdown", "210/configure");
  }

  @Test
  void aGuestThatIsStoppedForTwoStartsIsNamedOnce() {
    World world = world().entry(210, DesiredGuest.Restart.ALLOWED, false).preflight(210);
    world.step("shutdown", new Operation.Shutdown(LXC, 210, 60));
    world.step(
        "configure",
        new Operation.Configure(LXC, 210, World.settings("memory=200000"), World.set()),
        "shutdown");
    world.step("start", new Operation.Start(LXC, 210), "configure");
    world.step("start-again", new Operation.Start(LXC, 210), "configure");
    assertThat(world.review().verdicts())
        .filteredOn(one -> one.rail() == Rail.PLAN)
        .extracting(Verdict::step)
        .containsExactly("210/shutdown");
  }

  @Test
  void whoAnswersTheOnlyQuestionHasAgreedToAllThatItIsAbout() {
    World world = world();
    world.step(
        "configure", new Operation.Configure(LXC, 210, World.settings("cores=2"), World.set()));
    world.step("destroy", new Operation.Destroy(LXC, 210), "configure");
    assertThat(world.review().questionsCoverAllSteps()).isTrue();
    assertThat(world.configure(211, "cores=2").review().questionsCoverAllSteps()).isFalse();
    assertThat(world().configure(211, "cores=2").review().questionsCoverAllSteps()).isFalse();
  }

  @Test
  void aGuestThatThisPlanStartsFirstIsLookedAtBeforeItIsRestarted() {
    World world = world().lxc(212, "rests", "pve-01", false);
    world.entry(212, DesiredGuest.Restart.ALLOWED, false).preflight(212);
    world.step("start", new Operation.Start(LXC, 212));
    assertThat(Rails.targets(world.request())).isEmpty();
    world.step("reboot", new Operation.Reboot(LXC, 212, 60), "start");
    assertThat(Rails.targets(world.request())).containsExactly(212);
    assertThat(Rails.permissions(world.request()))
        .extracting(Question::subject)
        .containsExactly("lxc 212 rests");
  }

  @Test
  void whatIsAskedAboutAGuestIsBoundToIt() {
    World world = world().step("destroy", new Operation.Destroy(LXC, 210), ChangeEffect.NONE, 0);
    assertThat(world.review().openConfirmations())
        .singleElement()
        .satisfies(question ->
            assertThat(Objects.requireNonNull(question.binding()).vmid()).isEqualTo(210));
  }
}
