package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Inside;
import pivm.simulator.testing.Lab;

class InsideTest {
  private static final String CONTAINER = "/nodes/pve-1/lxc/200";
  private static final String VM = "/nodes/pve-1/qemu/200";
  private static final String CARD = "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:";

  private final Lab lab = Lab.three();

  private void addContainer(String card) {
    String config = "hostname: old\nrootfs: local-lvm:vm-200-disk-0,size=1G\nnet0: " + CARD + card;
    lab.cluster().addGuest(Kind.LXC, 200, "pve-1", config, true);
  }

  private void set(String guest, String key, String value) {
    var request = SimRequest.of("PUT", guest + "/config").with(Map.of(key, value)).root();
    assertThat(lab.cluster().handle(request).isOk()).isTrue();
  }

  private Inside inside() {
    return lab.cluster().inside(200);
  }

  private Inside restarted(String guest) {
    assertThat(lab.run("POST", guest + "/status/stop")).isEqualTo("OK");
    assertThat(lab.run("POST", guest + "/status/start")).isEqualTo("OK");
    return inside();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          01,ip=10.0.0.5/24,gw=10.0.0.1 | 01,ip=10.0.0.6/24,gw=10.0.0.1 | 10.0.0.6/24 | 10.0.0.1 | true
          01,ip=10.0.0.5/24,gw=10.0.0.1 | 02,ip=10.0.0.5/24,gw=10.0.0.1 | 10.0.0.5/24 | 10.0.0.1 | true
          01,ip=10.0.0.5/24,gw=10.0.0.1 | 01,ip=dhcp,gw=10.0.0.1 | '' | | false
          01,ip=manual,gw=10.0.0.1 | 01,ip=10.0.0.5/24,gw=10.0.0.1 | 10.0.0.5/24 | | true
          01,ip=dhcp | 01,ip=10.0.0.5/24,gw=10.0.0.1 | 10.213.0.202/24 10.0.0.5/24 | 10.0.0.1 | true
          01,ip=dhcp | 01,ip=dhcp,tag=5 | 10.213.0.202/24 | 10.213.0.1 | false
          01,ip=dhcp | 02,ip=dhcp | '' | | false
          """)
  void aRunningContainerOnlyGetsStaticAddresses(
      String from, String to, String addresses, @Nullable String gateway, boolean connected) {
    addContainer(from);

    set(CONTAINER, "net0", CARD + to);

    assertThat(String.join(" ", inside().addresses().get("net0"))).isEqualTo(addresses);
    assertThat(inside().gateway()).isEqualTo(gateway);
    assertThat(inside().connected()).isEqualTo(connected);
    Inside later = restarted(CONTAINER);
    assertThat(later.addresses().get("net0")).hasSize(1);
    assertThat(later.gateway()).isNotNull();
    assertThat(later.connected()).isTrue();
  }

  @Test
  void aContainerGetsItsNameAtItsStart() {
    addContainer("01,ip=dhcp");

    set(CONTAINER, "hostname", "new");

    assertThat(inside().hostname()).isEqualTo("old");
    assertThat(restarted(CONTAINER).hostname()).isEqualTo("new");
  }

  @Test
  void cloudInitReadsNewSettingsAtTheNextStartAndRepeatsTheFirstBoot() {
    String config =
        """
        name: old
        ide2: local-lvm:vm-200-cloudinit,media=cdrom
        net0: virtio=BC:24:11:00:00:01,bridge=vmbr0
        ipconfig0: ip=10.0.0.5/24
        """;
    lab.cluster().addGuest(Kind.QEMU, 200, "pve-1", config, true);
    assertThat(restarted(VM).repeatedFirstBoots()).isZero();

    set(VM, "ipconfig0", "ip=10.0.0.6/24");

    assertThat(inside().addresses()).containsEntry("net0", List.of("10.0.0.5/24"));
    Inside later = restarted(VM);
    assertThat(later.addresses()).containsEntry("net0", List.of("10.0.0.6/24"));
    assertThat(later.cloudInit()).containsEntry("ipconfig0", "ip=10.0.0.6/24");
    assertThat(later.repeatedFirstBoots()).isOne();
  }
}
