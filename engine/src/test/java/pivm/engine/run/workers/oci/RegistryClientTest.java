package pivm.engine.run.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.manifest.ImageReference;
import pivm.simulator.LocalRegistry;
import pivm.simulator.state.Certificate;

class RegistryClientTest {
  private final RegistryClient client = new RegistryClient(Map.of());

  private static ImageReference image(LocalRegistry registry) {
    return Objects.requireNonNull(ImageReference.parse(registry.image("1")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Bearer realm='REALM'|Basic realm='other'",
        "Basic realm='other'|Bearer realm='REALM'",
        "Basic realm='no Bearer realm=here', bearer service=test, Realm = 'REALM'",
        "Negotiate, Bearer realm='REALM', Basic realm='other'"
      })
  void theBearerChallengeIsFoundAmongOthers(String headers) throws IOException {
    try (var registry = new LocalRegistry()) {
      registry.challenge(List.of(headers.replace('\'', '"').split("\\|")));
      String digest = registry.index("1", "amd", "arm");
      assertThat(client.digestOfTag(image(registry))).isEqualTo(digest);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{RIGHT}",
        "{WRONG, 'platform': {'os': 'linux', 'architecture': 'arm64'}}, {RIGHT}",
        "{WRONG, 'artifactType': 'application/spdx+json'}, {RIGHT}",
        "{WRONG}, {RIGHT, 'platform': {'os': 'linux', 'architecture': 'amd64'}}"
      })
  void anImageWithoutAPlatformIsTakenUnlessAnotherMatches(String entries) throws IOException {
    String right = LocalRegistry.digest("right");
    String index =
        ("{'manifests': [" + entries + "]}")
            .replace("RIGHT", "'digest': '" + right + "'")
            .replace("WRONG", "'digest': '" + LocalRegistry.digest("wrong") + "'");
    try (var registry = new LocalRegistry()) {
      String digest = registry.publish("1", index.replace('\'', '"'));
      assertThat(client.digestFor(image(registry).at(digest), "amd64")).isEqualTo(right);
    }
  }

  @Test
  void aCompanysAuthorityIsRefusedUntilItIsAddedToTheBundle(@TempDir Path folder) throws Exception {
    Certificate authority = Certificate.authority("Example CA");
    String digest = LocalRegistry.digest("image");
    var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(authority.issue("localhost").context()));
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Docker-Content-Digest", digest);
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    try {
      Path bundle = folder.resolve("bundle.pem");
      Files.writeString(bundle, Certificate.authority("Another CA").pem());
      Files.setLastModifiedTime(bundle, FileTime.from(Instant.EPOCH));
      var trusting = new RegistryClient(Map.of("SSL_CERT_FILE", bundle.toString()));
      // In lower case, this registry would be asked without TLS.
      var image = new ImageReference("LOCALHOST:" + server.getAddress().getPort(), "app", "1", "");
      assertThatThrownBy(() -> trusting.digestOfTag(image)).hasMessageContaining("certific");

      Files.writeString(bundle, authority.pem());
      assertThat(trusting.digestOfTag(image)).isEqualTo(digest);
    } finally {
      server.stop(0);
    }
  }
}
