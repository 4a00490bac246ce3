package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;

import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.World;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** Changes to a container that doesn't support snapshots. */
class SmallEditTest {
  private final World world =
      SnapshotRailTest.world()
          .lxc(
              210,
              "web",
              "pve-01",
              true,
              "rootfs: thin:vm-210-disk-0,size=8G",
              "mp0: /srv/data,mp=/data");

  private World disksOnly() {
    return world.disksOnly().entry(210, DesiredGuest.Restart.NEVER, false);
  }

  @Test
  void theEntryMayDoWithoutABackupBeforeThem() {
    ReviewedPlan reviewed = disksOnly().configure(210, "memory=1024", "tags=web").review();

    assertThat(ids(reviewed.plan().steps())).containsExactly("210/configure");
    assertThat(said(reviewed, Rail.SNAPSHOT, "210/configure"))
        .contains("210 is changed without a backup", "snapshot: disks-only", "pivm undo");
    assertThat(reviewed.openConfirmations()).isEmpty();
  }

  @Test
  void disksAreBackedUpAllTheSame() {
    ReviewedPlan mount = disksOnly().configure(210, "mp1=thin:4,mp=/more").review();
    assertThat(ids(mount.plan().steps())).contains("210/backup");
    assertThat(said(mount, Rail.SNAPSHOT, "210/configure")).doesNotContain("disks-only");
  }

  @Test
  void soAreThoseThatGrow() {
    disksOnly().configure(210, "memory=1024");
    world.step("resize", new Operation.Resize(GuestType.LXC, 210, "rootfs", 9L << 30));
    assertThat(ids(world.review().plan().steps())).contains("210/backup");
  }

  @Test
  void whoHasABackupMadeReadsHowToDoWithout() {
    world.entry(210, DesiredGuest.Restart.NEVER, false);
    assertThat(said(world.configure(210, "memory=1024").review(), Rail.SNAPSHOT, "210/configure"))
        .contains("210 is backed up to local first", "pivm guest set 210 snapshot=disks-only");
  }

  @Test
  void anAssistantsChangeIsBackedUpUntilAPersonHasApprovedTheEntry() {
    ReviewRequest request =
        disksOnly().configure(210, "memory=1024").request().withActor(new Actor.Assistant("ai"));

    ReviewedPlan reviewed = Rails.review(request);
    assertThat(ids(reviewed.plan().steps())).contains("210/backup");
    assertThat(reviewed.openConfirmations()).isEmpty();
    assertThat(said(reviewed, Rail.SNAPSHOT, "210/configure"))
        .contains("disks-only, which applies to assistants once a person has approved");

    ReviewRequest agreed = request.withApprovals(World.standing(Rails.permissions(request)));
    assertThat(ids(Rails.review(agreed).plan().steps())).containsExactly("210/configure");
  }
}
