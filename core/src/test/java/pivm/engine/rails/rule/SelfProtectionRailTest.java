package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.proxmox.GuestType.LXC;
import static pivm.proxmox.GuestType.QEMU;

import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredGuest.Restart;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.GuestRole;
import pivm.engine.rails.GuestRole.VitalService;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;

/** Protects the guests that PIVM depends on. */
class SelfProtectionRailTest {

  private static World world(VitalService vital) {
    World world =
        new World()
            .node("pve-01", 64, 8)
            .vm(105, "git", "pve-01", true)
            .lxc(210, "web", "pve-01", true)
            .entry(105, Restart.ALLOWED, false)
            .entry(210, Restart.ALLOWED, false)
            .preflight(105)
            .preflight(210);
    world.preflights.computeIfPresent(
        105, (_, known) -> known.with(new GuestRole(vital, new TreeSet<>())));
    return world;
  }

  private static String against(World world) {
    return world.review().verdicts().stream()
        .filter(Verdict::isBlocked)
        .map(Verdict::message)
        .findFirst()
        .orElse("");
  }

  @Test
  void noCommitRestartsItThoughItsEntryAllowsThat() {
    for (VitalService vital : VitalService.values()) {
      World world = world(vital);
      world.actor = new Actor.Commit("3f2a91c");
      world.step("reboot", new Operation.Reboot(QEMU, 105, 60));
      world.step("reboot", new Operation.Reboot(LXC, 210, 60));
      assertThat(against(world)).contains("105", "only a person", "pivm gitops reset 105");
      assertThat(world.review().runnable().stream().map(Step::vmid)).containsOnly(210);
    }
  }

  @Test
  void aPersonRestartsItAfterAllElse() {
    World world = world(VitalService.GIT);
    world.step("reboot", new Operation.Reboot(QEMU, 105, 60));
    world.step("reboot", new Operation.Reboot(LXC, 210, 60));
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.runnable().stream().map(Step::id))
        .containsExactly("210/reboot", "210/start", "105/reboot");
    assertThat(reviewed.runnable().getLast().after()).contains("210/start");
  }

  /** Updates are configured by administrators and run at night without them. */
  @Test
  void theGitServerGetsItsUpdates() {
    World world = world(VitalService.GIT).lxc(105, "git", "pve-01", true);
    world.actor = new Actor.Timer("pivm-containers");
    var terms = new PatchOperation.Terms(null, true, false, 60, 60);
    world.step("upgrade", new PatchOperation.Upgrade(105, "apt", false, terms));
    assertThat(world.review().verdicts())
        .noneMatch(verdict -> verdict.message().contains("only a person"));
  }

  /** No service would start the guest again. */
  @Test
  void nobodyHasPivmShutDownTheGuestThatItRunsIn() {
    World world = world(VitalService.PIVM);
    world.step("shutdown", new Operation.Shutdown(QEMU, 105, 60));
    assertThat(against(world)).contains("PIVM runs in vm 105 git", "another machine");
    World other = world(VitalService.GIT);
    other.step("shutdown", new Operation.Shutdown(QEMU, 105, 60));
    assertThat(against(other)).isEmpty();
  }
}
