package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.lockout.Approver;
import pivm.server.service.ClusterService;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageRequest;
import pivm.server.service.RequestResult;
import pivm.simulator.Simulation;
import pivm.simulator.state.FirewallFiles;

class BrowserLockOutTest {
  @TempDir Path folder;

  @Test
  void nobodyAppliesAPlanThatCutsOffTheirOwnBrowser() throws Exception {
    try (var site =
        new Site(
            folder,
            "",
            Simulation.Options.standard().withGuests(0).withSpeed(500),
            false,
            Map.of("PIVM_PROXMOX_CLIENT_ADDRESSES", "10.213.8.200"))) {
      site.simulation
          .cluster()
          .loadFirewall(FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\npolicy_in: ACCEPT\n");
      site.write("cluster/firewall.json", "{\"rules\": [\"IN DROP -source 192.168.7.0/24\"]}");
      site.lookAnew();
      ClusterService service = site.service();
      LoggedInUser root =
          Objects.requireNonNull(service.login("root@pam", "simulated", "").visitor());
      String plan = service.plans().plan(root, PageRequest.ALL).id();

      RequestResult result =
          service
              .plans()
              .apply(
                  root.through(Approver.of("192.168.7.3", "10.213.8.11", 8443, true)),
                  PageRequest.ALL,
                  plan,
                  List.of(),
                  true);

      assertThat(result.toString())
          .contains(
              "would cut off your browser",
              "IN ACCEPT -source 192.168.7.3 -p tcp -dport 22,8006,8443",
              "Nothing was done");
    }
  }
}
