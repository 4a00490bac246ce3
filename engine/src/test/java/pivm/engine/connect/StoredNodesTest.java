package pivm.engine.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Endpoint;

class StoredNodesTest {
  @TempDir Path folder;

  @Test
  void theFileKeepsItsReleasedFormAndIsIgnoredIfDamaged() throws IOException {
    Path file = folder.resolve("nodes.json");
    String fingerprint = "AB:".repeat(31) + "AB";
    var nodes =
        List.of(
            new Endpoint(
                URI.create("https://pve-2.example:8006"),
                Set.of(CertificateFingerprint.parse(fingerprint))));
    assertThat(StoredNodes.read(file)).isEmpty();

    StoredNodes.write(file, nodes);
    assertThat(file)
        .hasContent(
            "{\"nodes\":[{\"address\":\"https://pve-2.example:8006\",\"fingerprint\":\"%s\"}]}"
                .formatted(fingerprint));
    assertThat(StoredNodes.read(file)).isEqualTo(nodes);

    Files.writeString(file, "{\"nodes\":[{\"address\":\"https://pve-2.example:8006\"}]}");
    assertThat(StoredNodes.read(file)).isEmpty();
  }
}
