package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.World.settings;
import static pivm.engine.rails.backup.SnapshotRailTest.step;
import static pivm.engine.rails.backup.SnapshotRailTest.world;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** The backup that comes with the approval of a destructive change. */
class BackupFirstTest {
  private static final GuestType LXC = GuestType.LXC;

  private static World destroyed(String... config) {
    World world = world().lxc(210, "web", "pve-01", true, config).preflight(210);
    world.step("shutdown", new Operation.Shutdown(LXC, 210, 60));
    return world.step("destroy", new Operation.Destroy(LXC, 210), "shutdown");
  }

  private static World destroyed() {
    return destroyed("rootfs: thin:vm-210-disk-0,size=8G");
  }

  private static Question question(World world) {
    return world.review().openConfirmations().getFirst();
  }

  private static World answered(World world, boolean backup) {
    world.given.add(
        Answer.typed(question(world), Answer.When.NOW, question(world).word()).withBackup(backup));
    return world;
  }

  @Test
  void theBackupIsMadeBetweenTheShutdownAndTheDestruction() {
    ReviewedPlan reviewed = answered(destroyed(), true).review();
    assertThat(ids(reviewed.runnable()))
        .containsExactly("210/shutdown", "210/backup", "210/destroy");
    assertThat(step(reviewed, "210/backup").after()).contains("210/shutdown");
    assertThat(step(reviewed, "210/destroy").after()).contains("210/backup");
    assertThat(said(reviewed, Rail.SNAPSHOT, "210/backup"))
        .contains("210 is backed up to local", "started again if the backup fails");
  }

  @Test
  void whoGoesWithoutHasNone() {
    assertThat(ids(answered(destroyed(), false).review().runnable()))
        .containsExactly("210/shutdown", "210/destroy");
  }

  @Test
  void everyKindOfApprovalBringsIt() {
    Question asked = question(destroyed());
    for (Answer answer :
        List.of(
            Answer.byId(asked),
            Answer.typed(asked, Answer.When.NOW, asked.word()),
            Answer.approval(asked, new Actor.Human("eva"), World.NOW))) {
      World world = destroyed();
      (answer.isApproval() ? world.approvals : world.given).add(answer);
      assertThat(ids(world.review().runnable()))
          .containsExactly("210/shutdown", "210/backup", "210/destroy");
    }
  }

  @Test
  void theQuestionIsTheSameWithItAndWithout() {
    World world = destroyed();
    Question asked = question(world);
    assertThat(answered(world, true).review().openConfirmations()).isEmpty();
    world.approvals.add(new Answer(asked, Answer.When.NEXT_RUN, "eva", World.NOW, true));
    world.given.clear();
    assertThat(ids(world.review().runnable())).startsWith("210/shutdown", "210/backup");
  }

  @Test
  void theAnswerThatWasGivenLastCounts() {
    World world = destroyed();
    world.approvals.add(new Answer(question(world), Answer.When.NEXT_RUN, "eva", World.NOW, true));
    world.given.add(Answer.byId(world.approvals.getFirst().question()).withBackup(false));
    assertThat(ids(world.review().runnable())).doesNotContain("210/backup");
  }

  /**
   * The backup was requested for another change at another time, and doesn't apply to this
   * question.
   */
  @Test
  void anApprovedRestartOfTheSameGuestTakesNoBackupAway() {
    World restarted = world().lxc(210, "web", "pve-01", true).preflight(210);
    restarted.step("reboot", new Operation.Reboot(LXC, 210, 60));
    World world = destroyed();
    world.approvals.add(new Answer(question(world), Answer.When.NEXT_RUN, "eva", World.NOW, true));
    world.approvals.add(
        new Answer(question(restarted), Answer.When.NEXT_RUN, "eva", World.NOW, false));
    assertThat(ids(world.review().runnable())).startsWith("210/shutdown", "210/backup");
  }

  /** The storage is no longer available since the approval. */
  @Test
  void whereThereCanBeNoneNothingIsDestroyed() {
    World world = answered(destroyed(), true);
    world.storages.remove("local");
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.runnable()).isEmpty();
    assertThat(said(reviewed, Rail.SNAPSHOT, "210/shutdown"))
        .startsWith("blocked: ")
        .contains("can't be backed up before it is destroyed: there is no storage for backups");
  }

  private static BackupFirst.Offer offer(World world) {
    return Objects.requireNonNull(BackupFirst.offer(question(world), world.request()));
  }

  @Test
  void theOfferSaysWhereItGoesAndWhatItLacks() {
    assertThat(offer(destroyed("rootfs: local:210/vm-210-disk-0.raw,size=8G")).terms())
        .isEqualTo(
            "To local, at most 8 GiB; the guest is shut down for it, and started again if the backup fails. This backup is never pruned.");
    assertThat(
            offer(
                    destroyed(
                        "rootfs: zfs:subvol-210-disk-0,size=8G",
                        "mp0: zfs:subvol-210-disk-1,mp=/data,size=4G",
                        "mp1: /srv,mp=/srv",
                        "unused0: zfs:subvol-210-disk-2"))
                .terms())
        .isEqualTo(
            "To local, at most 8 GiB; the guest is shut down for it, and started again if the backup fails. This backup is never pruned. The backup doesn't contain mp0 and unused0, which Proxmox leaves out.");
    World taken = destroyed().snapshots(210, World.ours(), World.snapshot("before-12", "mine"));
    assertThat(offer(taken).terms())
        .endsWith(" The backup doesn't contain the snapshot before-12, which Proxmox leaves out.");
    World full = destroyed("rootfs: thin:vm-210-disk-0,size=9000G");
    FallbackBackupTest.room(full, "local", 100 * World.GIB);
    assertThat(offer(full).terms()).endsWith("It may not fit: 100 GiB is free there.");
    FallbackBackupTest.room(full, "local", World.GIB / 2);
    assertThat(offer(full).possible()).isFalse();
    assertThat(offer(full).refusal()).contains("local has 512 MiB free");
  }

  /** A Proxmox Backup Server often runs as a guest of the cluster it backs up. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.8, false",
    "web.example.org, false",
    "10.0.0.80, true",
    "backup.example.org, true"
  })
  void noGuestIsBackedUpIntoItself(String server, boolean possible) {
    World world =
        destroyed(
            "rootfs: thin:vm-210-disk-0,size=8G", "net0: name=eth0,bridge=vmbr0,ip=10.0.0.8/24");
    BackupFirst.Offer offer = offer(world.served("local", server));
    assertThat(offer.possible()).isEqualTo(possible);
    assertThat(offer.refusal()).isEqualTo(possible ? "" : "local is served by lxc 210 web itself");
    assertThat(answered(world, true).review().runnable().isEmpty()).isNotEqualTo(possible);
  }

  @Test
  void anAddressThatTheGuestHasByItselfCountsToo() {
    World world = destroyed();
    var address = new Dependencies(world.inventory(), Map.of(210, Set.of("10.0.0.9")));
    ObservedGuest guest = Objects.requireNonNull(world.inventory().guest(210));
    Storage storage = world.served("local", "10.0.0.9").storages.get("local");
    assertThat(address.serves(guest, Objects.requireNonNull(storage))).isTrue();
  }

  @Test
  void whatTakesNothingAwayHasNoOffer() {
    World world = world().lxc(210, "web", "pve-01", true).preflight(210);
    world.step("shutdown", new Operation.Shutdown(LXC, 210, 60));
    assertThat(BackupFirst.offer(question(world), world.request())).isNull();
  }

  /** A detached disk becomes an unused volume, which is then deleted. */
  private static World withoutDisk(boolean unusedBefore) {
    World world =
        world()
            .lxc(
                210,
                "web",
                "pve-01",
                false,
                "rootfs: thin:vm-210-disk-0,size=8G",
                unusedBefore
                    ? "unused0: thin:vm-210-disk-1"
                    : "mp0: thin:vm-210-disk-1,mp=/data,backup=1,size=4G")
            .entry(210, DesiredGuest.Restart.NEVER, unusedBefore)
            .preflight(210);
    if (!unusedBefore) {
      world.step("configure", new Operation.Configure(LXC, 210, settings(), World.set("mp0")));
    }
    return world.step(
        "delete-unused0",
        new Operation.DeleteVolume(LXC, 210, "unused0"),
        unusedBefore ? new String[0] : new String[] {"configure"});
  }

  private static String notes(World world) {
    return ((Operation.Backup) step(world.review(), "210/backup").operation()).notes();
  }

  @Test
  void aDiskIsSavedBeforeItIsTakenOutAndItsBackupStaysIfThatIsAskedFor() {
    assertThat(BackupPurpose.of(notes(withoutDisk(false))).precedesLoss()).isFalse();
    assertThat(BackupFirst.offer(question(withoutDisk(false)), withoutDisk(false).request()))
        .isNotNull();
    assertThat(BackupPurpose.of(notes(answered(withoutDisk(false), true))).precedesLoss()).isTrue();
  }

  @Test
  void anUnusedVolumeIsInNoBackupWhichIsSaid() {
    World world = withoutDisk(true);
    assertThat(offer(world).refusal()).contains("unused0 is not covered by any snapshot or backup");
    assertThat(answered(world, true).review().runnable()).isNotEmpty();
  }
}
