package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.RailCheck.State;
import pivm.engine.rails.rule.RightsRailTest;
import pivm.proxmox.GuestType;

/** The summary of the safety rails, with numbers, and without claims about unread data. */
class RailChecksTest {
  private static final GuestType LXC = GuestType.LXC;

  private static World world() {
    return new World()
        .node("pve-01", 100, 10)
        .storage("zfs", "zfspool", "images", "rootdir")
        .lxc(210, "web", "pve-01", true, "rootfs: zfs:subvol-210-disk-0", "memory: 1024")
        .lxc(211, "db", "pve-01", true, "rootfs: zfs:subvol-211-disk-0", "memory: 1024")
        .preflight(210)
        .preflight(211);
  }

  private static List<RailCheck> checks(World world) {
    return RailChecks.of(world.review(), _ -> true, _ -> true);
  }

  private static String said(List<RailCheck> checks, Rail rail) {
    return checks.stream()
        .filter(one -> one.rail() == rail)
        .map(one -> one.state() + ": " + one.text())
        .findFirst()
        .orElse("");
  }

  @Test
  void eachTellsTheFiguresThatItRestsOn() {
    List<RailCheck> checks =
        checks(world().configure(210, "cores=2").create(400, "pve-01", 20 * 1024));
    assertThat(checks).extracting(RailCheck::state).containsOnly(State.PASSED);
    assertThat(said(checks, Rail.RAM))
        .isEqualTo("PASSED: free afterwards: pve-01 70 %; 20 % must stay free");
    assertThat(said(checks, Rail.EXISTENCE)).startsWith("PASSED: 400 is free on 1 node");
    assertThat(said(checks, Rail.SNAPSHOT)).isEqualTo("PASSED: 1 guest gets one before the change");
    assertThat(said(checks, Rail.QUORUM)).isEqualTo("PASSED: the cluster prod has quorum");
    assertThat(said(checks, Rail.BLAST_RADIUS)).startsWith("PASSED: 1 of 2 managed guests changed");
  }

  @Test
  void whatForbidsOrAsksComesFirstAndNamesWhomItIsAbout() {
    World world = world().create(400, "pve-01", 95 * 1024);
    world.step("destroy", new Operation.Destroy(LXC, 210));
    List<RailCheck> checks = checks(world);
    assertThat(checks.getFirst().state()).isEqualTo(State.FORBIDS);
    assertThat(said(checks, Rail.RAM))
        .startsWith("FORBIDS: new-400: 95 GiB more would leave")
        .doesNotContain("free afterwards");
    assertThat(said(checks, Rail.DESTRUCTIVE)).isEqualTo("ASKS: web needs a person’s approval");
  }

  @Test
  void nobodyLearnsNamesThatTheyMayNotKnow() {
    World world = world();
    world.step("destroy", new Operation.Destroy(LXC, 210));
    assertThat(
            said(RailChecks.of(world.review(), vmid -> vmid != 210, _ -> false), Rail.DESTRUCTIVE))
        .isEqualTo("ASKS: another guest needs a person’s approval");
  }

  @Test
  void whatCouldNotBeReadHasNotPassed() {
    World world = world().configure(210, "cores=2");
    world.cluster = null;
    world.quorate = null;
    assertThat(said(checks(world), Rail.QUORUM)).startsWith("OPEN: the quorum status could");
    world.rights =
        RightsRailTest.rights(
            "/", "VM.Audit", "VM.Snapshot", "VM.Config.CPU", "Sys.Audit", "Pool.Audit");
    assertThat(said(checks(world), Rail.MANAGERS))
        .startsWith("OPEN: PIVM can't lock out other managers");
  }

  @Test
  void whatIsChangedWithoutProtectionIsNotSaidToBeProtected() {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .storage("files", "dir", "images", "rootdir")
            .lxc(210, "web", "pve-01", false, "rootfs: files:210/vm-210-disk-0.raw,size=8G")
            .entry(210, DesiredGuest.Restart.NEVER, true)
            .configure(210, "cores=2");
    assertThat(said(checks(world), Rail.SNAPSHOT))
        .isEqualTo("OPEN: 1 guest is changed without a snapshot or backup, as the manifest allows");
  }

  @Test
  void whatIsDestroyedIsNotSaidToNeedNoBackup() {
    World world = world();
    world.step("destroy", new Operation.Destroy(LXC, 210));
    assertThat(said(checks(world), Rail.SNAPSHOT))
        .isEqualTo("OPEN: 1 guest is destroyed without a backup");
  }

  @Test
  void aPlanWithoutStepsWasNotChecked() {
    assertThat(checks(world())).isEmpty();
  }
}
