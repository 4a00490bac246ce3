package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;
import pivm.proxmox.ClusterStatus;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.http.SimulatorServer;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Certificate;

class LoginCertificatesTest extends LoginFixture {
  private static final String NAME = "pve.example.org";

  private final AtomicInteger requests = new AtomicInteger();
  private Certificate cluster;
  private Certificate acme;
  private @Nullable SimulatorServer server;
  private int port;
  private boolean proxy;

  @BeforeEach
  void createAuthorities() throws Exception {
    cluster = Certificate.authority("cluster");
    acme = Certificate.authority("acme");
    Files.writeString(home.resolve("authorities.pem"), acme.pem());
  }

  @AfterEach
  void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  /** Restarts the server with another certificate. */
  private void present(Certificate certificate) throws IOException {
    stopServer();
    server =
        SimulatorServer.start(
            new SimulatorServer.Options("127.0.0.1", port, true, Duration.ZERO),
            new SimulatorServer.Site(request -> answer(request, certificate), Map.of(), Map.of()),
            certificate);
    port = server.port();
    requests.set(0);
  }

  private SimResponse answer(SimRequest request, Certificate presented) {
    requests.incrementAndGet();
    SimResponse response = simulation.cluster().handle(request);
    if (request.path().endsWith("/certificates/info") && response.data() instanceof List<?> all) {
      ((Doc) all.getFirst()).put("pem", cluster.pem());
    } else if (request.path().equals("/nodes")
        && !proxy
        && response.data() instanceof List<?> all) {
      ((Doc) all.getFirst()).put("ssl_fingerprint", presented.fingerprint());
    }
    return response;
  }

  private void assertAccepted(Certificate certificate) throws IOException {
    present(certificate);
    done(script("next-id"));
  }

  private void assertRefused(Certificate certificate) throws IOException {
    present(certificate);
    assertThat(script("next-id").err())
        .contains(certificate.fingerprint(), "pivm login")
        .doesNotContain("PIVM_FINGERPRINT");
    assertThat(requests).hasValue(0);
    assertThat(script("login").exit()).isEqualTo(ExitCode.UNCONFIRMED);
  }

  @Test
  void aLoginByNameOutlastsRenewalsAndSwitches() throws Exception {
    present(cluster.issue("pve-1"));
    assertThat(done("login localhost:" + port, "y\nsimulated\nn\nnone\n"))
        .contains("root@localhost");

    assertAccepted(cluster.issue("pve-1"));
    assertAccepted(acme.issue("localhost"));
    assertAccepted(cluster.issue("pve-1"));
    assertRefused(acme.issue(NAME));
    assertRefused(Certificate.authority("cluster").issue("localhost"));

    assertThat(done("login", "y\nnone\n")).contains("has changed").doesNotContain("Password");
    done(script("next-id"));
    assertThat(script("next-id", "PIVM_FINGERPRINT=" + acme.fingerprint()).err())
        .contains("PIVM_FINGERPRINT names another certificate");
  }

  @Test
  void aLoginByAddressRemembersOnlyNamesThatAnAuthorityVouchedFor() throws Exception {
    present(Certificate.issued(List.of(NAME)));
    done("login 127.0.0.1:" + port, "y\nsimulated\nn\nnone\n");
    assertRefused(acme.issue(NAME));
    done("login", "y\nnone\n");

    assertAccepted(acme.issue(NAME));
    assertAccepted(cluster.issue("pve-1"));
    done(script("login"));
    assertAccepted(acme.issue(NAME));
    assertRefused(Certificate.issued(List.of(NAME)));
  }

  @Test
  void anOrderOnlyWaitsUntilTheLoginKnowsItsNames() throws Exception {
    simulation.cluster().change(all -> all.addNode("pve-2", 8, 32L << 30));
    present(cluster.issue("pve-1"));
    done("login 127.0.0.1:" + port, "y\nsimulated\nn\n\n");
    done(script("certificate set pve-2 domains=other.example.org"));
    assertThat(script("plan").out()).contains("pve-2").doesNotContainIgnoringCase("lock itself");
    done(script("certificate set pve-2 ordered=false"));
    done(script("certificate set pve-1 domains=" + NAME));
    assertThat(script("plan").out()).containsIgnoringWhitespaces("lock itself out");

    done(script("certificate set pve-1 ordered=false"));
    done("apply", "yes\n");
    done(script("login"));
    done(script("certificate set pve-1 ordered=true"));
    assertThat(script("plan").out()).doesNotContainIgnoringCase("lock itself");
    assertAccepted(acme.issue(NAME));
  }

  @Test
  void behindAProxySshGoesToTheNode() throws Exception {
    proxy = true;
    present(acme.issue("localhost"));
    assertThat(done("login https://localhost:" + port + "/#v1:0:18:4::", "simulated\nn\nnone\n"))
        .contains("root@" + ClusterStatus.read(root()).members().getFirst().address())
        .doesNotContain("fingerprint");
    assertAccepted(acme.issue("localhost"));
  }

  @Test
  void aTimerCanTrustTheClustersAuthority() throws Exception {
    present(cluster.issue("pve-1"));
    String[] timer = {
      "PIVM_ENDPOINT=https://localhost:" + port,
      "PIVM_TOKEN=" + simulation.token(),
      "PIVM_PROXMOX_AUTHORITY=" + Files.writeString(home.resolve("ca.pem"), cluster.pem())
    };
    done(script("next-id", timer));
    present(acme.issue(NAME));
    assertThat(script("next-id", timer).exit()).isEqualTo(ExitCode.UNREACHABLE);
  }
}
