package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.store.FileFailure;

class BadFilesTest extends CollectionsFixture {
  private static final String GUESTS = "compute/guest/proxmox_dsc_state.json";

  @Test
  void aManifestInAnotherEncodingIsNamed() throws IOException {
    guests(existing(101, "'memory': 1024"));
    Files.writeString(folder.resolve(GUESTS), "[{\"größe\": 1}]", StandardCharsets.ISO_8859_1);
    for (String line :
        new String[] {"validate", "fmt", "guest set 101 cores=2", "import", "guest remove 101"}) {
      assertThat(pivm(line.split(" ")))
          .as(line)
          .contains("proxmox_dsc_state.json", "save it as UTF-8")
          .doesNotContain("bug in PIVM");
    }
  }

  @Test
  void aFullDiskNamesTheFile() {
    Path manifest = folder.resolve(GUESTS);
    assertThat(FileFailure.of(manifest, new IOException("No space left on device")))
        .hasMessageContainingAll(GUESTS, "free some space");
  }

  @Test
  void aFilesErrorsEnd() throws IOException {
    guests(existing(101, "'memory': 1024"));
    Files.writeString(folder.resolve(GUESTS), "[" + "{},\n".repeat(5000) + "{}]");
    assertThat(pivm("validate")).contains("only the first 100 errors").hasSizeLessThan(20_000);
  }

  @Test
  void aDamagedRecordSaysWhatDeletingItCosts() throws IOException {
    guests(existing(101, "'memory': 1024"));
    applied(here().run("apply", "--yes"));
    Path records;
    try (Stream<Path> files = Files.walk(folder)) {
      records = files.filter(file -> file.endsWith("runs")).findFirst().orElseThrow();
    }
    Files.writeString(records.resolveSibling("consents.json"), "{\"standing\": [");
    for (String command : new String[] {"status", "doctor"}) {
      assertThat(pivm(command))
          .containsIgnoringWhitespaces("consents.json is damaged", "approvals and declines")
          .doesNotContain("REDACTED");
    }
  }
}
