package pivm.engine.rails.rule;

import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.World;
import pivm.engine.rails.backup.SnapshotRailTest;
import pivm.engine.rails.review.ReviewedPlan;

/** Nodes and guests for tests of the memory rail. */
abstract class RamRailFixture {

  static World world(long usedGib) {
    return new World().node("pve-01", 100, usedGib).storage("local", "zfspool", "rootdir");
  }

  static SortedSet<String> after(ReviewedPlan reviewed, String step) {
    return SnapshotRailTest.step(reviewed, step).after();
  }

  static ObservedGuest unknownPower(ObservedGuest one) {
    return new ObservedGuest(
        one.type(),
        one.vmid(),
        one.name(),
        one.node(),
        PowerState.UNKNOWN,
        one.template(),
        one.lock(),
        one.maxMemory(),
        one.usedMemory(),
        one.uptime(),
        one.pool(),
        one.tags(),
        one.ha(),
        one.config(),
        one.snapshots(),
        null);
  }

  static RailPolicy policy(int percent, RailPolicy.RamBasis basis) {
    return new RailPolicy(
        percent,
        basis,
        RailPolicy.Foreign.WARN,
        false,
        Duration.ofDays(7),
        Duration.ofHours(24),
        null,
        30,
        3,
        5,
        Duration.ofMinutes(2),
        null,
        RailPolicy.defaults().keepUpdateSnapshot(),
        false);
  }

  static HighAvailability ha(String state) {
    return new HighAvailability(state, null, null, null, List.of());
  }
}
