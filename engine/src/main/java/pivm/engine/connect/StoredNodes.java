package pivm.engine.connect;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.SafeFile;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.json.JsonText;

/** The file in the state folder that lists the nodes that a cluster last reported. */
record StoredNodes(List<StoredNode> nodes) {
  record StoredNode(@Nullable String address, @Nullable String fingerprint) {}

  /** Returns an empty list if the file is missing or damaged. */
  static List<Endpoint> read(Path file) {
    if (!Files.isRegularFile(file)) {
      return List.of();
    }
    try {
      var stored =
          RecordCodec.COMMON.read(
              StoredNodes.class, JsonText.read(Files.readString(file)).asObject());
      var endpoints = new ArrayList<Endpoint>();
      for (StoredNode node : stored.nodes()) {
        if (node.address() == null || node.fingerprint() == null) {
          return List.of();
        }
        endpoints.add(
            new Endpoint(
                URI.create(node.address()),
                Set.of(CertificateFingerprint.parse(node.fingerprint()))));
      }
      return List.copyOf(endpoints);
    } catch (IOException | JsonText.Malformed | IllegalArgumentException unreadable) {
      return List.of();
    }
  }

  static void write(Path file, List<Endpoint> endpoints) throws IOException {
    List<StoredNode> nodes =
        endpoints.stream()
            .map(one ->
                new StoredNode(one.address().toString(), one.trusted().iterator().next().text()))
            .toList();
    SafeFile.write(file, JsonText.write(RecordCodec.COMMON.write(new StoredNodes(nodes))) + "\n");
  }
}
