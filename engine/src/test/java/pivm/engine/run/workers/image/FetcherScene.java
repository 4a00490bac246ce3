package pivm.engine.run.workers.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.image.Compression;
import pivm.engine.model.manifest.Checksum;
import pivm.proxmox.TimeSource;
import pivm.simulator.mirror.Mirror;

/** A local mirror and an empty cache for download tests. */
abstract class FetcherScene {
  static final byte[] CONTENT = content(3_000_000);

  @TempDir Path state;
  final Mirror mirror = Mirror.start(Mirror.ListingStyle.NGINX);
  final List<String> log = new ArrayList<>();
  final Map<String, String> environment = new HashMap<>();

  static byte[] content(int length) {
    var bytes = new byte[length];
    new Random(7).nextBytes(bytes);
    return bytes;
  }

  @AfterEach
  void close() {
    mirror.close();
  }

  /** A clock that never waits. */
  static final class Hurried implements TimeSource {
    @Override
    public java.time.Instant now() {
      return java.time.Instant.now();
    }

    @Override
    public void sleep(Duration duration) {}
  }

  ImageFetcher fetcher() {
    var web = new WebClient(environment, "test", Duration.ofSeconds(2), Duration.ofSeconds(1));
    return new ImageFetcher(
        web, new ImageCache(state.resolve("images/cache")), new Hurried(), null);
  }

  ImageFetcher.FetchRequest wanted(String path, @Nullable Checksum checksum) {
    String name = Compression.of(path).without(path.substring(1));
    return new ImageFetcher.FetchRequest(
        mirror.url(path), name, Compression.of(path), checksum, null, null);
  }

  FetchedFile fetch(String path, @Nullable Checksum checksum) throws Exception {
    return fetcher().fetch(wanted(path, checksum), (_, _) -> {}, log::add);
  }

  static Checksum sha256(byte[] content) {
    return new Checksum("sha256", Mirror.sha256(content));
  }

  void afterABoot() throws IOException {
    try (var files = Files.newDirectoryStream(state.resolve("images/cache"), "*.json")) {
      for (Path facts : files) {
        String before = Files.readString(facts);
        String after = before.replaceFirst("(\"boot\": ?)\"[^\"]+\"", "$1\"another\"");
        assertThat(after).isNotEqualTo(before);
        Files.writeString(facts, after);
      }
    }
  }

  List<String> files() {
    try (var all = Files.list(state.resolve("images/cache"))) {
      return all.map(file -> file.getFileName().toString()).toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  FetchedFile fetch(Mirror from, String path, @Nullable Checksum checksum) throws Exception {
    var wanted =
        new ImageFetcher.FetchRequest(
            from.url(path), path.substring(1), Compression.NONE, checksum, null, null);
    return fetcher().fetch(wanted, (_, _) -> {}, log::add);
  }
}
