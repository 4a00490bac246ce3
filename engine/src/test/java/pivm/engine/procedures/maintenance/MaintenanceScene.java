package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.nodes;
import static pivm.engine.procedures.maintenance.MaintainedCluster.vm;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.rails.move.StayingGuests;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** The usual cluster of the tests of maintenance. */
abstract class MaintenanceScene {
  static final String NODE = "pve-2";

  static final String DEVICE = "hostpci0: 0000:01:00.0\n";

  static final String ONBOOT = "onboot: 1\n";

  @TempDir Path state;

  static SimulatedCluster.Builder three() {
    return nodes(16, "pve-1", NODE, "pve-3");
  }

  /** A VM, a container, an HA guest, a VM with a device of its node, and a stopped VM. */
  MaintainedCluster usual() {
    return usual(state);
  }

  static MaintainedCluster usual(Path state) {
    var world =
        new MaintainedCluster(
            three()
                .guest(Kind.QEMU, 201, NODE, vm(201, "db", 2048), true)
                .guest(Kind.LXC, 202, NODE, container(202, "proxy", 512), true)
                .guest(Kind.QEMU, 203, NODE, vm(203, "mail", 1024), true)
                .guest(Kind.QEMU, 204, NODE, vm(204, "router", 1024) + DEVICE + ONBOOT, true)
                .guest(Kind.QEMU, 205, NODE, vm(205, "old", 1024) + ONBOOT, false),
            state);
    world.manage("vm:203");
    return world;
  }

  static StayingGuests off(int vmid) {
    return NONE.and(vmid, true);
  }

  static String obstacles(MaintenanceForecast forecast) {
    assertThat(forecast.plan().steps()).isEmpty();
    return forecast.plan().obstacles().toString();
  }
}
