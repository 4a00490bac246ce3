package pivm.engine.run.workers.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;

/** Every type of health check reports the reason for a failure. */
class HealthCheckTest {
  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .seed(1)
          .time(SimulatedTime.manual(Instant.parse("2026-11-24T12:00:00Z")))
          .nodes("pve-01")
          .hardware(16, 64L << 30)
          .token("root@pam!pivm", "secret")
          .guest(
              Kind.LXC,
              102,
              "pve-01",
              "hostname: web\nmemory: 512\nnet0: name=eth0,bridge=vmbr0,ip=dhcp\n",
              true)
          .build();

  private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, "root@pam!pivm=secret");
  private String asked = "";

  /** Port 443 is open, and a web server on port 8080 has a single page. */
  private final GuestReach network =
      new GuestReach() {
        @Override
        public void connect(String address, int port) throws IOException {
          asked = address;
          if (port != 443) {
            throw new IOException("Connection refused");
          }
        }

        @Override
        public int get(String address, int port, String path) throws IOException {
          if (path.contains("%")) {
            return GuestReach.real().get(address, port, path);
          }
          connect(address, port == 8080 ? 443 : port);
          return path.equals("/status") ? 200 : 503;
        }
      };

  private @Nullable String fault(
      @Nullable Integer tcp, @Nullable String http, @Nullable String command) throws Exception {
    cluster.advance(Duration.ofMinutes(2));
    ObservedGuest guest =
        Observer.over(proxmox).observe(ObservationRequest.of(new TreeSet<>())).guest(102);
    assertThat(guest).isNotNull();
    var check =
        new HealthCheck(proxmox, proxmox, new SimulatedNodes(cluster), _ -> network, _ -> null);
    if (guest == null) {
      return "gone";
    }
    HealthDiagnosis found =
        check.diagnose(guest, new GuestHealth(tcp, http, false, command, Duration.ZERO));
    return found.works() ? null : found.reason();
  }

  @Test
  void aPortAPageAndACommand() throws Exception {
    assertThat(fault(443, ":8080/status", "true")).isNull();
    assertThat(asked).startsWith("10.");
    assertThat(fault(80, null, null)).isEqualTo("port 80 doesn't answer: Connection refused");
    assertThat(fault(443, ":8080/other", null)).isEqualTo(":8080/other answers with 503");
    assertThat(fault(null, "/status", null)).isEqualTo("Connection refused");
    assertThat(fault(null, "/100%", null)).startsWith("Malformed");
    cluster.change(all -> Objects.requireNonNull(all.findGuest(102)).system().healthy(false));
    assertThat(fault(null, null, "false")).isEqualTo("its health command exits with 1");
  }

  @Test
  void whatAGuestSaysOfItselfLeadsNobodyToThisMachine() throws Exception {
    List<String> own =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .map(InetAddress::getHostAddress)
            .toList();
    for (String address :
        Stream.concat(Stream.of("127.0.0.1", "::1", "0.0.0.0", "::ffff:127.0.0.1"), own.stream())
            .toList()) {
      assertThatThrownBy(() -> GuestReach.real().connect(address, 22))
          .hasMessageContaining("is not a guest's address");
    }
  }

  @Test
  void aVmWithoutAnAgentIsAskedAtItsStaticAddress() throws Exception {
    cluster.addGuest(
        Kind.QEMU,
        103,
        "pve-01",
        "memory: 512\nnet0: virtio=BC:24:11:00:00:03,bridge=vmbr0\nide2: local-lvm:vm-103-cloudinit,media=cdrom\nipconfig0: ip=192.0.2.7/24\n",
        true);
    var check = new HealthCheck(proxmox, proxmox, NodeShell.none(), _ -> network, _ -> null);

    assertThat(
            check
                .diagnose(
                    Objects.requireNonNull(Observer.over(proxmox).guest(103)),
                    new GuestHealth(443, null, false, null, Duration.ZERO))
                .works())
        .isTrue();
    assertThat(asked).isEqualTo("192.0.2.7");
  }

  @Test
  void aCommandThatMayNotBeSentHasNotFailed() throws Exception {
    cluster.addGuest(Kind.QEMU, 103, "pve-01", "memory: 512\nagent: 1\n", true);
    ObservedGuest guest = Objects.requireNonNull(Observer.over(proxmox).guest(103));
    cluster.intercept((_, _) ->
        SimResponse.empty(403, "Permission check failed (/vms/103, VM.GuestAgent.Unrestricted)"));
    var check = new HealthCheck(proxmox, proxmox, NodeShell.none(), _ -> network, _ -> null);

    assertThat(
            check
                .diagnose(guest, new GuestHealth(null, null, false, "true", Duration.ZERO))
                .state())
        .isEqualTo(HealthDiagnosis.State.UNKNOWN);
  }

  @Test
  void onlyTheAddressesOfAGuestsOwnCardsCount() {
    cluster.addGuest(
        Kind.QEMU, 103, "pve-01", "net0: virtio=BC:24:11:00:00:03,bridge=vmbr0\n", true);
    ObservedGuest guest = Objects.requireNonNull(Observer.over(proxmox).guest(103));
    String cards =
        """
        {"result": [
          {"name": "Loopback Pseudo-Interface 1", "ip-addresses": [{"ip-address": "::1"}, {"ip-address": "127.0.0.1"}]},
          {"name": "docker0", "hardware-address": "02:42:00:00:00:01", "ip-addresses": [{"ip-address": "172.17.0.1"}]},
          {"name": "Ethernet", "hardware-address": "%s", "ip-addresses": [{"ip-address": "192.0.2.7"}]}]}
        """;
    assertThat(AddressReader.addresses(guest, JsonText.read(cards.formatted("bc:24:11:00:00:03"))))
        .containsExactly("192.0.2.7");
    assertThat(AddressReader.addresses(guest, JsonText.read(cards.formatted("02:00:00:00:00:09"))))
        .containsExactly("172.17.0.1", "192.0.2.7");
  }
}
