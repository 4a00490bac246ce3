package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Described;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FreshReadings;
import pivm.engine.rails.Rail;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.World;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** Changes to a volume affect all guests that use it. */
class SharedVolumesTest {
  private static final GuestType LXC = GuestType.LXC;
  private static final Operation HAND_OVER = new Operation.HandOver(LXC, 210, "mp0", 212);

  private static Operation configure(String... delete) {
    return new Operation.Configure(
        LXC, 210, World.settings(), new TreeSet<>(Arrays.asList(delete)));
  }

  static Stream<Operation> wholeVolumes() {
    return Stream.of(
        new Operation.Destroy(LXC, 210),
        new Operation.DeleteVolume(LXC, 210, "unused0"),
        new Operation.ConvertToTemplate(LXC, 210),
        new Operation.Rollback(LXC, 210, "mine"),
        new Operation.Migrate(LXC, 210, "pve-02", true),
        HAND_OVER,
        configure("onboot", "unused0"));
  }

  private static boolean asks(Operation operation) {
    var step =
        new Step(
            "210/it", new TreeSet<>(), operation, "pve-01", ChangeEffect.NONE, 0, new TreeSet<>());
    return Rails.needUses(List.of(step), new World().inventory());
  }

  @ParameterizedTest
  @MethodSource("wholeVolumes")
  void whoUsesAVolumeHasToBeKnownBeforeItGoesOrIsRenamed(Operation operation) {
    assertThat(asks(operation)).isTrue();
  }

  @Test
  void forAnythingElseNobodyIsAsked() {
    assertThat(asks(configure("onboot"))).isFalse();
    assertThat(asks(new Operation.Start(LXC, 210))).isFalse();
  }

  private static VolumeUses.Use use(int vmid, String key, int disk) {
    return new VolumeUses.Use(
        vmid, "lxc " + vmid, "pve-01", key, "", "zfs:subvol-210-disk-" + disk);
  }

  /** A container whose data disk is also used by another one. */
  private static World shared(Operation operation) {
    World world = DestructiveRailTest.world().lxc(211, "other", "pve-01", true);
    world.lxc(212, "third", "pve-01", true);
    world.uses =
        new VolumeUses(
            List.of(
                use(210, "rootfs", 0),
                use(210, "mp0", 1),
                use(210, "unused0", 2),
                use(211, "mp3", 1),
                use(212, "mp4", 2)),
            List.of());
    return world.step("it", operation);
  }

  private static String judged(World world) {
    return said(world.review(), Rail.DESTRUCTIVE, "210/it");
  }

  @Test
  void whatBecomesOfItForTheOtherIsSaid() {
    String both =
        "blocked: zfs:subvol-210-disk-1 of lxc 210 web is also mp3 of lxc 211, which would ";
    assertThat(judged(shared(new Operation.Destroy(LXC, 210))))
        .isEqualTo(both + "lose it; detach the volume from the other guest first");
    assertThat(judged(shared(new Operation.Rollback(LXC, 210, "mine"))))
        .isEqualTo(both + "be rolled back with it; detach the volume from the other guest first");
    for (Operation renames :
        List.of(
            HAND_OVER,
            new Operation.Migrate(LXC, 210, "pve-02", true),
            new Operation.ConvertToTemplate(LXC, 210))) {
      assertThat(judged(shared(renames)))
          .isEqualTo(both + "no longer find it; detach the volume from the other guest first");
    }
    assertThat(judged(shared(configure("unused0"))))
        .startsWith("blocked: zfs:subvol-210-disk-2 of lxc 210 web is also mp4 of lxc 212,");
  }

  @Test
  void aDiskThatNobodyElseUsesMayBeHandedOver() {
    assertThat(judged(shared(new Operation.HandOver(LXC, 210, "rootfs", 212)))).isEmpty();
  }

  /** Another user has attached the disk elsewhere between the plan and the step. */
  @Test
  void aDiskIsNotHandedOverOnceAnotherGuestUsesIt() {
    World world = shared(HAND_OVER);
    VolumeUses by = world.uses;
    world.uses = new VolumeUses(List.of(), List.of());
    ReviewedPlan reviewed = world.review();
    world.uses = by;
    var now =
        new FreshReadings(
            world.inventory(), World.NOW, WindowState.NONE, world.holds, new TreeSet<>());
    assertThat(Rails.recheck(reviewed, world.steps.getFirst(), now, new MemoryLedger()))
        .singleElement()
        .satisfies(verdict -> assertThat(verdict.message()).contains("no longer find it"));
  }

  @Test
  void aGuestThatThisPlanDestroysBeforeLosesNothing() {
    World world = DestructiveRailTest.world().lxc(211, "other", "pve-01", false);
    world.uses = new VolumeUses(List.of(use(210, "mp0", 1), use(211, "mp3", 1)), List.of());
    world.step("destroy", new Operation.Destroy(LXC, 211));
    world.step("it", new Operation.Destroy(LXC, 210), "211/destroy");
    assertThat(judged(world)).startsWith("confirm: ");
  }

  @Test
  void whoCouldNotBeAskedIsNamed() {
    World world = DestructiveRailTest.world().step("it", new Operation.Destroy(LXC, 210));
    var unread = new UnreadPart(Described.subject("lxc 211 other"), "the node is offline");
    world.uses = new VolumeUses(List.of(), List.of(unread));
    assertThat(judged(world))
        .contains(
            "PIVM can't tell whether its volumes are used by lxc 211 other (the node is offline)");
    World stop = DestructiveRailTest.world().step("it", new Operation.Stop(LXC, 210));
    stop.uses = world.uses;
    assertThat(judged(stop)).doesNotContain("can't be told");
  }
}
