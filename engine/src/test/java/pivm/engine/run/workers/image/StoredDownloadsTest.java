package pivm.engine.run.workers.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.run.workers.image.ImageTransfer.Sending;

/** The stored text about downloads and uploads, which earlier and later versions read as well. */
class StoredDownloadsTest {
  private static final Checksum SOURCE = new Checksum("md5", "ab".repeat(16));
  private static final Checksum ABC = new Checksum("md5", "900150983cd24fb0d6963f7d28e17f72");

  @TempDir Path folder;

  private Path metadata() throws IOException {
    try (var files = Files.newDirectoryStream(folder, "*.json")) {
      return files.iterator().next();
    }
  }

  @Test
  void theMetadataOfACachedFile() throws Exception {
    var entry = new CacheEntry(folder, "https://mirror.example/a.iso", "a.iso");
    entry.startPart("etag");
    assertThat(metadata()).content().startsWith("{\"mark\":\"etag\"");

    var file = new FetchedFile(entry.completeFile(), 3, SOURCE, ABC, false, "etag");
    entry.finish(Files.writeString(entry.part(), "abc"), file);
    String facts =
        "{\"size\":3,\"source\":\"%s\",\"stored\":\"%s\",\"mark\":\"etag\"".formatted(SOURCE, ABC);
    assertThat(metadata()).content().startsWith(facts);

    Files.writeString(metadata(), facts + ",\"boot\":\"another\"}");
    assertThat(entry.known(null, "etag")).isEqualTo(file);
    Files.writeString(metadata(), facts.replace(":3,", ":\"damaged\",") + "}");
    assertThat(entry.known(null, "etag")).isNull();
  }

  @Test
  void theJournalMarkOfAnUpload() {
    String mark = "sending 3 bytes of md5:900150983cd24fb0d6963f7d28e17f72";
    assertThat(new Sending(3, ABC).mark()).isEqualTo(mark);
    assertThat(Sending.of(List.of(mark, "something else"))).isEqualTo(new Sending(3, ABC));
  }
}
