package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.testing.Lab;

class ContainerDevicesTest {
  private static final String CONTAINERS = "/nodes/pve-1/lxc";

  private final Lab lab = Lab.three();

  private SimResponse create(String device) {
    return asRoot(
        "POST",
        CONTAINERS,
        Map.of("vmid", 200, "ostemplate", Lab.TEMPLATE, "rootfs", "local-lvm:1", "dev0", device));
  }

  private SimResponse asRoot(String method, String path, Map<String, ?> parameters) {
    return lab.cluster().handle(SimRequest.of(method, path).with(parameters).root());
  }

  @Test
  void aContainerStartsWithADeviceThatEveryNodeHas() {
    lab.cluster().await(String.valueOf(create("path=/dev/zero,mode=0660").data()));

    assertThat(lab.run("POST", CONTAINERS + "/200/status/start")).isEqualTo("OK");
  }

  @Test
  void aMissingDeviceIsRefusedBeforeItIsStored() {
    String missing = "Device /dev/ttyUSB0 does not exist";
    assertThat(create("/dev/ttyUSB0").reason()).isEqualTo(missing);
    lab.cluster().await(String.valueOf(create("/dev/null").data()));

    assertThat(asRoot("PUT", CONTAINERS + "/200/config", Map.of("dev0", "/dev/ttyUSB0")).reason())
        .isEqualTo(missing);
    assertThat(lab.read(CONTAINERS + "/200/config").text("dev0")).isEqualTo("/dev/null");
  }

  @Test
  void aDeviceNeedsAPath() {
    assertThat(create("mode=0660").reason())
        .startsWith("Path is not defined for passthrough device dev0");
  }
}
