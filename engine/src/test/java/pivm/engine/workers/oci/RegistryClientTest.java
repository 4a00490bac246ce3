package pivm.engine.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.manifest.ImageReference;
import pivm.simulator.LocalRegistry;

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
}
