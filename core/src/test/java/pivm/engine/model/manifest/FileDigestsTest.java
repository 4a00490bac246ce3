package pivm.engine.model.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.read.FileDigests;
import pivm.engine.model.manifest.read.ManifestReader;

class FileDigestsTest {
  private static List<String> errors(String file) {
    String entry =
        """
        {"type": "vm", "vmid": %d, "hostname": "vm%<d", "template": "EXISTING",
         "cloud_init": {"vendor_data": "big.yaml"}}
        """;
    String manifest =
        IntStream.range(1000, 1200)
            .mapToObj(entry::formatted)
            .collect(Collectors.joining(",", "[", "]"));
    return FileDigests.add(ManifestReader.read("", manifest), _ -> file).findings().stream()
        .filter(Finding::isError)
        .map(Finding::message)
        .toList();
  }

  @Test
  void aLargeFileOnlyCountsForEachGuestIfItHasPlaceholders() {
    String large = "#cloud-config\n#" + "x".repeat(1_000_000);
    assertThat(errors(large)).isEmpty();
    assertThat(errors(large + "{vmid}")).singleElement().asString().contains("32 MiB together");
  }
}
