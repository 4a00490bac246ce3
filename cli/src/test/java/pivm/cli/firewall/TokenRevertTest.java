package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.state.FirewallFiles;

/** Connects through a relay that turns new connections away while a certain rule exists. */
class TokenRevertTest extends CollectionsFixture {
  private boolean locksOut() {
    return simulation
        .cluster()
        .with(cluster -> cluster.firewall().read(FirewallFiles.CLUSTER))
        .contains("10.9.9.9");
  }

  private void relay(ServerSocket door, int port) {
    try {
      while (true) {
        Socket client = door.accept();
        if (locksOut()) {
          client.close();
        } else {
          var server = new Socket(InetAddress.getLoopbackAddress(), port);
          Thread.startVirtualThread(() -> copy(client, server));
          Thread.startVirtualThread(() -> copy(server, client));
        }
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // Either end may hang up.
    }
  }

  @Test
  void aLockOutIsRevertedOverTheOpenConnection() throws IOException {
    simulation
        .cluster()
        .loadFirewall(FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\npolicy_in: ACCEPT\n");
    SafeFile.write(
        folder.resolve("cluster/firewall.json"), "{\"rules\": [\"IN DROP -source 10.9.9.9\"]}");
    var variables = new HashMap<>(here().environment());
    int port = URI.create(variables.getOrDefault("PIVM_ENDPOINT", "")).getPort();
    try (var door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> relay(door, port));
      variables.put("PIVM_ENDPOINT", "https://127.0.0.1:" + door.getLocalPort());
      SafeFile.write(
          folder.resolve("variables.json"), "{\"proxmox\": {\"clientAddresses\": \"10.9.9.1\"}}");
      InProcess.Result run = InProcess.in(folder).with(variables).confirmed("apply", "--yes");
      assertThat(run.toString().replaceAll("\\s+", " ")).contains("was reverted");
      assertThat(locksOut()).isFalse();
    }
  }
}
