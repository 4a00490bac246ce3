package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.RailChecks;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

class RamRailTest extends RamRailFixture {

  @Test
  void theVerdictSaysWhatStaysFree() {
    ReviewedPlan reviewed = world(10).create(210, "pve-01", 29 * 1024).review();
    assertThat(said(reviewed, Rail.RAM, "210/start"))
        .isEqualTo("allowed: pve-01 61 % free after (at least 20 %)");
  }

  @Test
  void exactlyTwentyPercentFreeIsEnough() {
    assertThat(world(10).create(210, "pve-01", 70 * 1024).review().blocked()).isFalse();
  }

  @Test
  void oneMebibyteMoreIsBlockedWithTheNumbers() {
    ReviewedPlan reviewed = world(10).create(210, "pve-01", 70 * 1024 + 1).review();
    assertThat(reviewed.blocked()).isTrue();
    assertThat(said(reviewed, Rail.RAM, "210/start"))
        .startsWith("blocked: 70 GiB more would leave pve-01 19 % free of 100 GiB")
        .contains("at least 20 % must stay free")
        .contains("10 GiB is already in use; another 1 MiB is needed");
  }

  @Test
  void promisedIsTheLargerOfUsedAndConfigured() {
    World world = world(10).stranger(900, "db", "pve-01", true, 50 * 1024);
    assertThat(world.create(210, "pve-01", 31 * 1024).review().blocked()).isTrue();
    World less = world(60).stranger(900, "db", "pve-01", true, 50 * 1024);
    assertThat(less.create(210, "pve-01", 20 * 1024).review().blocked()).isFalse();
    World more = world(60).stranger(900, "db", "pve-01", true, 50 * 1024);
    assertThat(more.create(210, "pve-01", 21 * 1024).review().blocked()).isTrue();
  }

  @Test
  void usedAsBasisLooksOnlyAtWhatIsUsedAndSaysSo() {
    World world = world(10).stranger(900, "db", "pve-01", true, 90 * 1024);
    world.policy = policy(20, RailPolicy.RamBasis.USED);
    ReviewedPlan reviewed = world.create(210, "pve-01", 10 * 1024).review();
    assertThat(reviewed.blocked()).isFalse();
    assertThat(said(reviewed, Rail.RAM, "210/start")).contains("rails.ramBasis is set to 'used'");

    World full = world(90);
    full.policy = policy(20, RailPolicy.RamBasis.USED);
    assertThat(
            RailChecks.of(full.create(210, "pve-01", 1024).review(), _ -> true, _ -> true)
                .getFirst()
                .text())
        .contains("rails.ramBasis is set to 'used')")
        .endsWith("90 GiB is already in use");
  }

  @Test
  void theHeadroomCanBeRaised() {
    World world = world(10);
    world.policy = policy(50, RailPolicy.RamBasis.COMMITTED);
    assertThat(world.create(210, "pve-01", 41 * 1024).review().blocked()).isTrue();
  }

  @Test
  void tenGuestsThatEachFitButTogetherDoNotAreCaught() {
    World world = world(0);
    for (int vmid = 200; vmid < 210; vmid++) {
      world.create(vmid, "pve-01", 10 * 1024);
    }
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.blockedSteps())
        .containsExactly("208/create", "208/start", "209/create", "209/start");
  }

  @Test
  void templatesCountNothing() {
    World world = world(10).vm(9000, "golden", "pve-01", true, "memory: 65536", "template: 1");
    assertThat(world.create(210, "pve-01", 60 * 1024).review().blocked()).isFalse();
  }

  @Test
  void theArcCountsAsUsedUnlessItsMinimumIsKnown() {
    World unknown = world(70);
    unknown.nodes.computeIfPresent("pve-01", (_, node) -> node.withArc(40 * GIB, null));
    assertThat(unknown.create(210, "pve-01", 20 * 1024).review().blocked()).isTrue();
    World known = world(70);
    known.nodes.computeIfPresent("pve-01", (_, node) -> node.withArc(40 * GIB, 2 * GIB));
    assertThat(known.create(210, "pve-01", 48 * 1024).review().blocked()).isFalse();
    World more = world(70);
    more.nodes.computeIfPresent("pve-01", (_, node) -> node.withArc(40 * GIB, 2 * GIB));
    assertThat(more.create(210, "pve-01", 49 * 1024).review().blocked()).isTrue();
  }

  @Test
  void unknownMemoryBlocks() {
    World world = new World().node("pve-01", 100, 10).storage("local", "zfspool", "rootdir");
    world.nodes.put(
        "pve-01",
        new Node("pve-01", true, null, null, null, null, null, null, 0, null, null, null));
    assertThat(said(world.create(210, "pve-01", 512).review(), Rail.RAM, "210/start"))
        .startsWith("blocked: nothing can be allocated on pve-01: its memory could not be read");
    world.node("pve-01", 0, 0);
    assertThat(said(world.review(), Rail.RAM, "210/start"))
        .contains("its memory could not be read");
  }

  @Test
  void aRunningGuestOfUnknownMemoryBlocks() {
    World world = world(10).stranger(900, "db", "pve-01", true, 0);
    assertThat(said(world.create(210, "pve-01", 512).review(), Rail.RAM, "210/start"))
        .contains("the memory of vm 900 db, which is running there, is unknown");
  }

  @Test
  void shrinkingAndStoppingAreNeverBlockedAlsoOnANodeThatIsOver() {
    World world = world(95).lxc(210, "web", "pve-01", true, "memory: 8192", "rootfs: local:x");
    world.lxc(211, "old", "pve-01", true, "memory: 8192");
    world.step(
        "configure",
        new Operation.Configure(GuestType.LXC, 210, World.settings("memory=4096"), new TreeSet<>()),
        ChangeEffect.LIVE,
        -4 * GIB);
    world.step("shutdown", new Operation.Shutdown(GuestType.LXC, 211, 60));
    world.step("resize", new Operation.Resize(GuestType.LXC, 210, "rootfs", GIB), "configure");
    ReviewedPlan reviewed = world.review();
    assertThat(said(reviewed, Rail.RAM, "210/configure")).isEmpty();
    assertThat(reviewed.blockedSteps()).isEmpty();
    assertThat(after(reviewed, "210/resize")).doesNotContain("211/shutdown");
  }

  @Test
  void aMemoryIncreaseOfARunningContainerIsJudged() {
    World world = world(70).lxc(210, "web", "pve-01", true, "memory: 1024", "rootfs: local:x");
    world.configure(210, "memory=" + 12 * 1024);
    assertThat(said(world.review(), Rail.RAM, "210/configure")).startsWith("blocked: 11 GiB");
  }

  @Test
  void aPendingIncreaseCountsWhenTheGuestRestarts() {
    World world = world(70).vm(310, "db", "pve-01", true, "memory: 1024", "scsi0: local:x");
    world.entry(310, DesiredGuest.Restart.ALLOWED, false).preflight(310);
    world.step(
        "configure",
        new Operation.Configure(
            GuestType.QEMU, 310, World.settings("memory=" + 12 * 1024), new TreeSet<>()),
        ChangeEffect.RESTART,
        0);
    world.step("reboot", new Operation.Reboot(GuestType.QEMU, 310, 60), "configure");
    ReviewedPlan reviewed = world.review();
    assertThat(said(reviewed, Rail.RAM, "310/configure")).isEmpty();
    assertThat(said(reviewed, Rail.RAM, "310/reboot")).startsWith("blocked: 11 GiB more");
  }

  @Test
  void aStartTakesWhatIsPending() {
    World world = world(70).vm(310, "db", "pve-01", false, "memory: 1024");
    world.replace(
        310,
        guest -> {
          GuestConfig config = guest.config();
          var pending = new TreeMap<String, GuestConfig.Pending>();
          pending.put("memory", new GuestConfig.Pending("" + 11 * 1024));
          return config == null
              ? guest
              : guest.withConfig(
                  new GuestConfig(config.type(), config.values(), pending, config.digest()));
        });
    world.step("start", new Operation.Start(GuestType.QEMU, 310));
    assertThat(said(world.review(), Rail.RAM, "310/start")).startsWith("blocked: 11 GiB");
  }

  @Test
  void aMigrationIsJudgedOnItsTarget() {
    World world = world(10).node("pve-02", 10, 7).vm(310, "db", "pve-01", true, "memory: 2048");
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    assertThat(said(world.review(), Rail.RAM, "310/migrate"))
        .startsWith("blocked: 2 GiB more would leave pve-02 10 % free");
  }

  @Test
  void whatAStopGivesBackIsGivenAwayOnlyBehindIt() {
    for (Operation stop :
        List.of(
            new Operation.Shutdown(GuestType.LXC, 100, 60),
            new Operation.Stop(GuestType.LXC, 100))) {
      World world = world(0).lxc(100, "old", "pve-01", true, "memory: " + 70 * 1024);
      world.lxc(101, "other", "pve-01", false, "rootfs: local:x").configure(101, "cores=2");
      world.step("stop", stop);
      world.create(210, "pve-01", 60 * 1024);
      ReviewedPlan reviewed = world.review();
      assertThat(said(reviewed, Rail.RAM, "210/start"))
          .isEqualTo(
              "allowed: pve-01 40 % free after (at least 20 %), once 70 GiB has been freed on that node");
      assertThat(after(reviewed, "210/start")).containsExactly("100/stop", "210/create");
    }
  }

  @Test
  void whatIsGivenBackIsCountedWhereItIsNotEnoughToo() {
    World world = world(0).lxc(100, "old", "pve-01", true, "memory: " + 40 * 1024);
    world.lxc(101, "stays", "pve-01", true, "memory: " + 30 * 1024);
    world.step("stop", new Operation.Stop(GuestType.LXC, 100));
    assertThat(said(world.create(210, "pve-01", 60 * 1024).review(), Rail.RAM, "210/start"))
        .startsWith("blocked: 60 GiB more would leave pve-01 10 % free")
        .contains("30 GiB is already allocated; another 10 GiB is needed");
  }

  @Test
  void onlyWhoDoesNotFitOtherwiseWaitsForIt() {
    World world = world(0).lxc(100, "old", "pve-01", true, "memory: " + 30 * 1024);
    world.step("stop", new Operation.Stop(GuestType.LXC, 100));
    world.create(210, "pve-01", 40 * 1024).create(211, "pve-01", 20 * 1024);
    ReviewedPlan reviewed = world.review();
    assertThat(after(reviewed, "210/start")).containsExactly("210/create");
    assertThat(after(reviewed, "211/start")).containsExactly("100/stop", "211/create");
  }

  @Test
  void containersThatRunForTheirUpgradeAloneTakeTurns() {
    var terms = new PatchOperation.Terms(null, false, true, 60, 60);
    World world = world(0);
    for (int vmid : new int[] {210, 211}) {
      world.lxc(vmid, "c" + vmid, "pve-01", false, "memory: " + 50 * 1024, "rootfs: local:x");
      world.step("upgrade", new PatchOperation.Upgrade(vmid, "apt", true, terms));
    }
    ReviewedPlan reviewed =
        Rails.review(
            world.request().with(draft -> draft.shells = new TreeSet<>(List.of("pve-01"))));
    assertThat(reviewed.blockedSteps()).isEmpty();
    assertThat(after(reviewed, "211/upgrade")).contains("210/upgrade");
  }

  @Test
  void aCopyTakesAsMuchAsItsSource() {
    World world = world(10).lxc(100, "golden", "pve-01", false, "memory: " + 30 * 1024);
    var clone =
        new Operation.Clone(
            GuestType.LXC, 210, 100, true, "copy", null, null, null, null, null, null);
    world.on("pve-01", "clone", clone, ChangeEffect.NONE, 0);
    world.on(
        "pve-01", "start", new Operation.Start(GuestType.LXC, 210), ChangeEffect.NONE, 0, "clone");
    assertThat(said(world.review(), Rail.RAM, "210/start")).contains("pve-01 60 % free after");
  }

  @Test
  void aCopyOnAnotherNodeIsCountedThere() {
    World world = world(10).node("pve-02", 100, 50).lxc(100, "golden", "pve-01", false);
    var clone =
        new Operation.Clone(
            GuestType.LXC, 210, 100, true, "copy", "pve-02", null, null, null, null, null);
    world.on("pve-01", "clone", clone, ChangeEffect.NONE, 0);
    world.on(
        "pve-01", "start", new Operation.Start(GuestType.LXC, 210), ChangeEffect.NONE, 0, "clone");
    assertThat(said(world.review(), Rail.RAM, "210/start")).contains("pve-02 49 % free after");
  }

  @Test
  void whatAStartWouldTakeHasToBeKnown() {
    World world = world(10).stranger(900, "theirs", "pve-01", false, 0);
    world.step("start", new Operation.Start(GuestType.QEMU, 900));
    assertThat(said(world.review(), Rail.RAM, "900/start"))
        .startsWith("blocked: the memory that vm 900 theirs would need on pve-01 is unknown");
    World listed = world(10).stranger(900, "theirs", "pve-01", false, 30 * 1024);
    listed.step("start", new Operation.Start(GuestType.QEMU, 900));
    assertThat(said(listed.review(), Rail.RAM, "900/start")).contains("60 % free after");
    World planned = world(10).stranger(900, "theirs", "pve-01", false, 0);
    planned.step("start", new Operation.Start(GuestType.QEMU, 900), ChangeEffect.NONE, 20 * GIB);
    assertThat(said(planned.review(), Rail.RAM, "900/start")).contains("70 % free after");
  }

  @Test
  void aMoveGivesBackWhatTheGuestHadWhereItWas() {
    World world = world(0).node("pve-02", 100, 0);
    world.vm(310, "db", "pve-01", true, "memory: " + 70 * 1024);
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    ReviewedPlan reviewed = world.create(210, "pve-01", 60 * 1024).review();
    assertThat(said(reviewed, Rail.RAM, "210/start"))
        .endsWith("once 70 GiB has been freed on that node");
    assertThat(after(reviewed, "210/start")).contains("310/migrate");
  }

  /** A VM is migrated with its current memory; a container restarts with its pending settings. */
  @Test
  void aMoveTakesWhatTheGuestHasThere() {
    World world = world(10).node("pve-02", 100, 0);
    String[] config = {"memory: " + 10 * 1024, "memory> " + 30 * 1024};
    world.vm(310, "db", "pve-01", true, config).lxc(210, "web", "pve-01", true, config);
    world.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true));
    assertThat(said(world.review(), Rail.RAM, "310/migrate")).contains("pve-02 90 % free after");
    world.steps.clear();
    world.step("migrate", new Operation.Migrate(GuestType.LXC, 210, "pve-02", true));
    assertThat(said(world.review(), Rail.RAM, "210/migrate")).contains("pve-02 70 % free after");
  }

  @Test
  void aGuestThatIsRestartedKeepsItsPlace() {
    World world = world(0).lxc(100, "web", "pve-01", true, "memory: " + 70 * 1024);
    world.entry(100, DesiredGuest.Restart.ALLOWED, false).preflight(100);
    world.step("shutdown", new Operation.Shutdown(GuestType.LXC, 100, 60));
    world.create(210, "pve-01", 60 * 1024);
    world.step("start", new Operation.Start(GuestType.LXC, 100), "shutdown");
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.blockedSteps()).containsExactly("210/create", "210/start");
    assertThat(ids(reviewed.runnable())).contains("100/shutdown", "100/start");
  }

  /** It allocates no memory yet, so no other check would notice it. */
  @Test
  void moreMemoryThanTheNodeHasIsNotWrittenForTheNextStartEither() {
    World world = world(10).vm(310, "db", "pve-01", true, "memory: 2048");
    assertThat(
            said(world.configure(310, "memory=" + 101 * 1024).review(), Rail.RAM, "310/configure"))
        .startsWith(
            "blocked: with 101 GiB of memory, it could not be restarted: pve-01 has 100 GiB;");
    World fits = world(10).vm(310, "db", "pve-01", true, "memory: 2048");
    assertThat(fits.configure(310, "memory=" + 99 * 1024).review().blocked()).isFalse();
    World stopped = world(10).lxc(210, "web", "pve-01", false, "memory: 2048");
    assertThat(stopped.configure(210, "memory=" + 101 * 1024).review().blocked()).isTrue();
    World moves = world(10).node("pve-02", 200, 0).vm(310, "db", "pve-01", true, "memory: 2048");
    moves.configure(310, "memory=" + 101 * 1024);
    moves.step("migrate", new Operation.Migrate(GuestType.QEMU, 310, "pve-02", true), "configure");
    assertThat(moves.review().blocked()).isFalse();
  }

  @Test
  void aGuestThatCouldNotStartAgainIsNotStopped() {
    World world = world(70).vm(310, "db", "pve-01", true, "memory: 1024", "scsi0: local:x");
    world.entry(310, DesiredGuest.Restart.ALLOWED, false).preflight(310);
    world.step("shutdown", new Operation.Shutdown(GuestType.QEMU, 310, 60));
    world.step(
        "configure",
        new Operation.Configure(
            GuestType.QEMU, 310, World.settings("memory=" + 20 * 1024), new TreeSet<>()),
        "shutdown");
    world.step("start", new Operation.Start(GuestType.QEMU, 310), "configure");
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.runnable()).isEmpty();
    assertThat(said(reviewed, Rail.PLAN, "310/shutdown"))
        .isEqualTo(
            "blocked: vm 310 db won't be stopped, because 310/start, which would start it"
                + " again, is blocked");
  }

  @Test
  void aGuestOfUnknownPowerMayRun() {
    World world = world(10).lxc(100, "web", "pve-01", false, "memory: " + 65 * 1024);
    world.replace(100, RamRailTest::unknownPower);
    assertThat(world.create(210, "pve-01", 16 * 1024).review().blocked()).isTrue();
  }

  @Test
  void whatHaStartsIsCountedAndNotTwice() {
    World world =
        new World().node("pve-01", 10, 7).lxc(210, "web", "pve-01", false, "memory: 4096");
    world.step("ha", new Operation.SetHa(GuestType.LXC, 210, ha("started"), false));
    assertThat(ids(world.review().runnable())).isEmpty();

    World roomy =
        new World().node("pve-01", 10, 2).lxc(210, "web", "pve-01", false, "memory: 4096");
    roomy.step("ha", new Operation.SetHa(GuestType.LXC, 210, ha("started"), false));
    roomy.step("start", new Operation.Start(GuestType.LXC, 210), "ha");
    assertThat(ids(roomy.review().runnable())).containsExactly("210/ha", "210/start");
  }
}
