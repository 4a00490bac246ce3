package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** The number of guests that a run may change without approval. */
class BlastRadiusRailTest {
  private static final GuestType LXC = GuestType.LXC;

  /** A number of containers, some of which are changed. */
  private static World world(int guests, int reached, IntFunction<Operation> operation) {
    World world = new World().node("pve-01", 100, 10).storage("zfs", "zfspool", "rootdir");
    for (int vmid = 300; vmid < 300 + guests; vmid++) {
      world.lxc(vmid, "w" + vmid, "pve-01", false, "rootfs: zfs:subvol-" + vmid + "-disk-0");
    }
    for (int vmid = 300; vmid < 300 + reached; vmid++) {
      world.step("it", operation.apply(vmid));
    }
    return world;
  }

  private static String asked(World world) {
    return said(world.review(), Rail.BLAST_RADIUS, null);
  }

  private static Operation grow(int vmid) {
    return new Operation.Resize(LXC, vmid, "rootfs", 9 * World.GIB);
  }

  @Test
  void ofManyAShareMayBeReached() {
    assertThat(asked(world(20, 6, BlastRadiusRailTest::grow))).isEmpty();
    assertThat(asked(world(20, 7, BlastRadiusRailTest::grow)))
        .startsWith("confirm: this run would change or restart 7 of 20 managed guests");
  }

  @Test
  void guestsThatAreNotThereYetDoNotRaiseTheShare() {
    World world = world(10, 4, BlastRadiusRailTest::grow);
    for (int vmid = 400; vmid < 420; vmid++) {
      world.declare(vmid, DesiredGuest.Power.RUNNING);
    }
    assertThat(asked(world)).contains("4 of 10 managed guests");
  }

  @Test
  void theQuestionIsAboutTheChangesAndNotAboutWhatProtectsThem() {
    ReviewedPlan reviewed = world(4, 4, BlastRadiusRailTest::grow).review();
    assertThat(reviewed.openConfirmations())
        .singleElement()
        .satisfies(question ->
            assertThat(question.steps()).containsExactly("300/it", "301/it", "302/it", "303/it"));
  }

  @Test
  void whatIsDestroyedHoldsUpNoOtherGuest() {
    World world = world(9, 2, vmid -> new Operation.Destroy(LXC, vmid));
    world.step("grow", grow(305));
    ReviewedPlan reviewed = world.review();
    assertThat(asked(world)).contains("destroy 2 guests at once: 300 and 301");
    assertThat(reviewed.openConfirmations())
        .allSatisfy(question -> assertThat(question.steps()).doesNotContain("305/grow"));
    assertThat(reviewed.runnable()).anyMatch(step -> step.id().equals("305/grow"));
  }

  @Test
  void whoeverApprovesThatGuestsAreDestroyedIsToldHowManyOthersAreChanged() {
    World world = world(20, 9, vmid -> vmid < 302 ? new Operation.Destroy(LXC, vmid) : grow(vmid));
    assertThat(asked(world))
        .contains("destroy 2 guests at once: 300 and 301, and change or restart 9 of 20")
        .contains("308");
  }

  static Stream<IntFunction<Operation>> harmless() {
    var terms = new PatchOperation.Terms(null, false, false, 60, 60);
    return Stream.of(
        vmid -> new Operation.TakeSnapshot(LXC, vmid, "mine", ""),
        vmid -> new Operation.DeleteSnapshot(LXC, vmid, "mine", false),
        vmid -> new Operation.Backup(LXC, vmid, "local", "stop", "", null),
        vmid -> new Operation.RemoveBackup(LXC, vmid, "local:backup/a", false),
        vmid -> new Operation.Start(LXC, vmid),
        vmid -> new PatchOperation.Upgrade(vmid, "apt", false, terms));
  }

  @ParameterizedTest
  @MethodSource("harmless")
  void howManyAreSavedStartedOrPatchedIsNotAsked(IntFunction<Operation> operation) {
    assertThat(asked(world(10, 10, operation))).isEmpty();
  }
}
