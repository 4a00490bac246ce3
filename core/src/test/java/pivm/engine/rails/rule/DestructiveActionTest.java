package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.World.set;
import static pivm.engine.rails.World.settings;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.rails.Guests;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.proxmox.GuestType;

/** Operations that remove something from a guest, and harmless ones that look similar. */
class DestructiveActionTest {
  private static final GuestType VM = GuestType.QEMU;

  private static World world() {
    return new World()
        .node("pve-01", 100, 10)
        .storage("thin", "lvmthin", "images")
        .vm(
            310,
            "db",
            "pve-01",
            true,
            "scsi0: thin:vm-310-disk-0",
            "ide2: thin:iso/a.iso,media=cdrom",
            "onboot: 1");
  }

  private static String judged(World world, String step) {
    return said(world.review(), Rail.DESTRUCTIVE, step);
  }

  @ParameterizedTest
  @CsvSource({
    "ide2,   , false",
    "onboot, , false",
    "scsi0,  , true",
    ",       'ide2=thin:iso/b.iso,media=cdrom', false",
    ",       onboot=0, false",
    ",       scsi0=thin:8, true",
    ",       'scsi0=thin:vm-310-disk-0,discard=on', false"
  })
  void onlyADiskIsMissed(String delete, String change, boolean asked) {
    World world = world();
    var operation =
        new Operation.Configure(
            VM,
            310,
            change == null ? settings() : settings(change),
            delete == null ? set() : set(delete));
    assertThat(judged(world.step("it", operation), "310/it").startsWith("confirm: "))
        .isEqualTo(asked);

    world.replace(310, guest -> guest.withConfig(null));
    world.entry(310, DesiredGuest.Restart.NEVER, true);
    boolean mayBeDisk = !"onboot".equals(delete) && !"onboot=0".equals(change);
    assertThat(judged(world, "310/it").startsWith("confirm: "))
        .as("where the configuration was not read")
        .isEqualTo(mayBeDisk);
  }

  @ParameterizedTest
  @CsvSource({"scsi1=thin:10, false", "scsi0=thin:10, true", "scsi0=thin:vm-310-disk-0, false"})
  void aCopyHasTheDisksOfItsSource(String change, boolean asked) {
    World world = world();
    world.on(
        "pve-01",
        "clone",
        new Operation.Clone(VM, 400, 310, true, "copy", null, null, null, null, null, null),
        ChangeEffect.NONE,
        0);
    world.on(
        "pve-01",
        "disks",
        new Operation.Configure(VM, 400, settings(change), set()),
        ChangeEffect.NONE,
        0,
        "clone");
    assertThat(judged(world, "400/disks").startsWith("confirm: ")).isEqualTo(asked);
  }

  @Test
  void aGuestThatStopsTwiceIsOnlyCutOffOnce() {
    for (Operation first :
        List.of(new Operation.Stop(VM, 310), new Operation.Shutdown(VM, 310, 60))) {
      World world = world().step("first", first);
      world.step("again", new Operation.Stop(VM, 310), "first");
      assertThat(world.review().openConfirmations())
          .singleElement()
          .satisfies(asked -> assertThat(asked.steps()).containsExactly("310/first"));
    }
  }

  @Test
  void aGuestThatIsOnlyThereForTheRunGoesUnasked() {
    World world = world().create(400, "pve-01", 512);
    world.on(
        "pve-01",
        "destroy",
        new Operation.Destroy(GuestType.LXC, 400),
        ChangeEffect.NONE,
        0,
        "start");
    assertThat(judged(world, "400/destroy"))
        .isEqualTo("allowed: lxc 400 new-400 only exists during this run");
  }

  @ParameterizedTest
  @CsvSource({
    "1, protection=0, ,           false",
    "1, ,             protection, false",
    "0, protection=1, ,           true",
    "1, cores=2,      ,           true",
    "0, cores=2,      ,           false"
  })
  void protectionCountsAsThePlanHasLeftIt(
      int before, String change, String delete, boolean blocked) {
    World world =
        new World().node("pve-01", 100, 10).vm(310, "db", "pve-01", false, "protection: " + before);
    var configure =
        new Operation.Configure(
            VM,
            310,
            change == null ? settings() : settings(change),
            delete == null ? set() : set(delete));
    world.step("configure", configure).step("destroy", new Operation.Destroy(VM, 310), "configure");
    assertThat(judged(world, "310/destroy")).startsWith(blocked ? "blocked: " : "confirm: ");
  }

  @Test
  void withoutAnEntryNobodyHasAgreedToARestart() {
    World world = world().preflight(310).entry(310, DesiredGuest.Restart.ALLOWED, false);
    world.step("reboot", new Operation.Reboot(VM, 310, 60));
    assertThat(judged(world, "310/reboot")).startsWith("allowed: ");
    assertThat(judged(world.undeclared(310), "310/reboot")).startsWith("confirm: ");
  }

  @Test
  void aBackupThatOnlyThePreflightFoundCountsToo() {
    World world = world().storage("local", "dir", "backup").preflight(310);
    world.step("destroy", new Operation.Destroy(VM, 310));
    Instant hours = World.NOW.minusSeconds(3 * 3600);
    var backup = new Preflight.Backup("pbs:backup/vm/310/a", hours, true, null);
    world.preflights.computeIfPresent(310, (_, one) -> Guests.with(one, List.of(), backup));
    assertThat(judged(world, "310/destroy")).contains("the last backup is 3 h old");
    world.volume(
        "pve-01",
        new Storage.Volume(
            "local:backup/b", "backup", 310, 1, "vma", hours.getEpochSecond() + 3600));
    assertThat(judged(world, "310/destroy")).contains("the last backup is 2 h old");
  }
}
