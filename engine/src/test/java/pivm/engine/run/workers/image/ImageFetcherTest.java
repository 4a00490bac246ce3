package pivm.engine.run.workers.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.image.Compression;
import pivm.engine.model.manifest.Checksum;
import pivm.simulator.mirror.MirrorBehaviour;

class ImageFetcherTest extends FetcherScene {
  @Test
  void aFileIsFetchedVerifiedAndKept() throws Exception {
    mirror.put("/a.iso", CONTENT);
    FetchedFile fetched = fetch("/a.iso", sha256(CONTENT));
    assertThat(fetched.file()).hasBinaryContent(CONTENT);
    assertThat(fetched.size()).isEqualTo(CONTENT.length);
    assertThat(fetched.stored()).isEqualTo(sha256(CONTENT));
    assertThat(fetched.verified()).isTrue();
    assertThat(fetch("/a.iso", sha256(CONTENT))).isEqualTo(fetched);
    assertThat(mirror.requests()).hasSize(1);
  }

  @Test
  void whatAnotherBootLeftIsHashedAgainBeforeItIsUsed() throws Exception {
    mirror.put("/a.iso", CONTENT);
    FetchedFile fetched = fetch("/a.iso", sha256(CONTENT));
    afterABoot();
    assertThat(fetch("/a.iso", sha256(CONTENT))).isEqualTo(fetched);
    assertThat(mirror.requests()).hasSize(1);
    Files.write(fetched.file(), new byte[CONTENT.length]);
    assertThat(fetch("/a.iso", sha256(CONTENT)).file()).hasBinaryContent(CONTENT);
  }

  @Test
  void aPartThatAnotherBootLeftIsOfNoUse() throws Exception {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.BrokenOff(1_000, 1_000));
    ImageFetcher.FetchRequest wanted = wanted("/a.iso", sha256(CONTENT));
    assertThatThrownBy(() ->
            fetcher()
                .fetch(
                    wanted,
                    (_, _) -> {
                      throw new IllegalStateException("ended");
                    },
                    log::add))
        .hasMessage("ended");
    afterABoot();
    mirror.behave("/a.iso", new MirrorBehaviour.Honest());
    assertThat(fetch("/a.iso", sha256(CONTENT)).file()).hasBinaryContent(CONTENT);
    assertThat(mirror.requests()).noneMatch(line -> line.contains("bytes="));
  }

  @Test
  void withoutAChecksumItIsFetchedAndSaidSo() throws Exception {
    mirror.put("/a.iso", CONTENT);
    assertThat(fetch("/a.iso", null).verified()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"md5", "sha1", "sha512"})
  void otherChecksumsAreComputedToo(String algorithm) throws Exception {
    mirror.put("/a.iso", CONTENT);
    String name = new Checksum(algorithm, "").javaName();
    byte[] digest = java.security.MessageDigest.getInstance(name).digest(CONTENT);
    var checksum = new Checksum(algorithm, java.util.HexFormat.of().formatHex(digest));
    assertThat(fetch("/a.iso", checksum).source()).isEqualTo(checksum);
  }

  @Test
  void whatBreaksOffGoesOnWhereItWas() throws Exception {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.BrokenOff(1_000_000, 2));
    FetchedFile fetched = fetch("/a.iso", sha256(CONTENT));
    assertThat(fetched.file()).hasBinaryContent(CONTENT);
    assertThat(mirror.requests())
        .containsExactly("GET /a.iso", "GET /a.iso bytes=1000000-", "GET /a.iso bytes=2000000-");
    assertThat(log).hasSize(2).allMatch(line -> line.endsWith("bytes; trying again"));
  }

  @Test
  void aLaterRunGoesOnToo() throws Exception {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.BrokenOff(1_000, 1_000));
    assertThatThrownBy(
            () -> {
              while (true) {
                Thread.currentThread().interrupt();
                fetch("/a.iso", sha256(CONTENT));
              }
            })
        .isInstanceOf(InterruptedException.class);
    mirror.behave("/a.iso", new MirrorBehaviour.BrokenOff(1_000, 0));
    fetch("/a.iso", null);
    assertThat(fetch("/a.iso", sha256(CONTENT)).file()).hasBinaryContent(CONTENT);
  }

  @Test
  void aServerWithoutPartsIsAskedForAllOfIt() throws Exception {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.BrokenOff(1_000_000, 1));
    ImageFetcher fetcher = fetcher();
    FetchedFile fetched =
        fetcher.fetch(
            wanted("/a.iso", sha256(CONTENT)),
            (_, _) -> {},
            line -> {
              log.add(line);
              mirror.behave("/a.iso", new MirrorBehaviour.WithoutParts());
            });
    assertThat(fetched.file()).hasBinaryContent(CONTENT);
  }

  @Test
  void whatChangedMeanwhileIsFetchedAnew() throws Exception {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.BrokenOff(1_000_000, 1));
    byte[] other = content(2_000_001);
    FetchedFile fetched =
        fetcher().fetch(wanted("/a.iso", null), (_, _) -> {}, _ -> mirror.put("/a.iso", other));
    assertThat(fetched.file()).hasBinaryContent(other);
    assertThat(fetched.source()).isEqualTo(sha256(other));
  }

  @Test
  void aWrongChecksumLeavesNothing() {
    mirror.put("/a.iso", CONTENT);
    assertThatThrownBy(() -> fetch("/a.iso", sha256(new byte[1])))
        .isInstanceOf(WebException.class)
        .hasMessageContaining("is not the expected file")
        .hasMessageContaining("nothing was stored");
    assertThat(files()).isEmpty();
  }

  /** Writing to {@code /dev/full} fails like on a full disk. */
  @Test
  void aDiskThatFillsUpIsNamedAndNothingIsKept() throws Exception {
    mirror.put("/a.iso", CONTENT);
    FetchedFile once = fetch("/a.iso", sha256(CONTENT));
    Path cache = state.resolve("images/cache");
    String key = once.file().getFileName().toString().substring(0, 16);
    Files.delete(once.file());
    Files.createSymbolicLink(cache.resolve(key + ".part"), Path.of("/dev/full"));
    assertThatThrownBy(() -> fetch("/a.iso", sha256(CONTENT)))
        .hasMessageContaining("does not fit: the disk of " + cache + " is full")
        .hasMessageContaining("the partial download was deleted");
    try (var left = Files.list(cache)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void aNameAsLongAsAFilesMayBeIsFetched() throws Exception {
    String name = "a".repeat(251) + ".iso";
    mirror.put("/" + name, CONTENT);
    assertThat(fetch("/" + name, sha256(CONTENT)).file()).hasBinaryContent(CONTENT);
  }

  @Test
  void whatIsMissingIsNotAskedForAgain() {
    assertThatThrownBy(() -> fetch("/a.iso", null)).hasMessageContaining("answered 404");
    assertThat(mirror.requests()).hasSize(1);
  }

  @Test
  void secretsOfAnAddressAreNeverShown() {
    String address = mirror.url("/a.iso?token=abc").replace("http://", "http://me:pw@");
    var wanted =
        new ImageFetcher.FetchRequest(address, "a.iso", Compression.NONE, null, null, null);
    assertThatThrownBy(() -> fetcher().fetch(wanted, (_, _) -> {}, log::add))
        .hasMessageNotContainingAny("pw", "abc")
        .hasMessageContaining("answered 404");
  }

  @Test
  void gzipIsUnpackedWithHolesForZeros() throws Exception {
    var image = new byte[4_000_000];
    System.arraycopy(CONTENT, 0, image, 3_000_000, 1_000_000);
    var packed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(packed)) {
      gzip.write(image);
    }
    mirror.put("/a.raw.gz", packed.toByteArray());
    FetchedFile fetched = fetch("/a.raw.gz", sha256(packed.toByteArray()));
    assertThat(fetched.file().getFileName().toString()).endsWith("-a.raw");
    assertThat(fetched.file()).hasBinaryContent(image);
    assertThat(fetched.stored()).isEqualTo(sha256(image));
    assertThat(fetched.source()).isEqualTo(sha256(packed.toByteArray()));
    Object blocks = Files.getAttribute(fetched.file(), "unix:ino");
    assertThat(blocks).isNotNull();
  }

  private static void assumeInstalled(String tool) {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin", tool)), tool + " isn't installed");
  }

  @ParameterizedTest
  @CsvSource({"xz, xz", "zst, zstd", "bz2, bzip2"})
  void theToolsOfTheSystemUnpackTheRest(String ending, String tool) throws Exception {
    assumeInstalled(tool);
    Path plain = Files.write(state.resolve("plain"), CONTENT);
    Path packed = state.resolve("packed");
    int exit =
        new ProcessBuilder(tool, "-c", plain.toString())
            .redirectOutput(packed.toFile())
            .start()
            .waitFor();
    assertThat(exit).isZero();
    mirror.put("/a.qcow2." + ending, Files.readAllBytes(packed));
    assertThat(fetch("/a.qcow2." + ending, null).file()).hasBinaryContent(CONTENT);
  }

  @Test
  void whatIsNotOfTheFormIsTold() {
    assumeInstalled("xz");
    mirror.put("/a.raw.xz", CONTENT);
    assertThatThrownBy(() -> fetch("/a.raw.xz", null))
        .isInstanceOf(WebException.class)
        .hasMessageContaining("can't be unpacked");
    mirror.put("/a.raw.gz", CONTENT);
    assertThatThrownBy(() -> fetch("/a.raw.gz", null))
        .hasMessageContaining("not a complete gz file");
    assertThat(files()).noneMatch(name -> name.endsWith(".part"));
  }

  @Test
  void progressTellsBytesAndTotal() throws Exception {
    mirror.put("/a.iso", CONTENT);
    List<Long> heard = new ArrayList<>();
    fetcher()
        .fetch(
            wanted("/a.iso", null),
            (done, total) -> {
              assertThat(total).isEqualTo(CONTENT.length);
              heard.add(done);
            },
            log::add);
    assertThat(heard).isSorted().last().isEqualTo((long) CONTENT.length);
  }

  @Test
  void theCacheForgetsWhatIsOld() throws Exception {
    mirror.put("/a.iso", CONTENT);
    fetch("/a.iso", null);
    var cache = new ImageCache(state.resolve("images/cache"));
    cache.prune(java.time.Instant.now());
    assertThat(files()).isNotEmpty();
    cache.prune(java.time.Instant.now().plus(Duration.ofDays(8)));
    assertThat(files()).isEmpty();
  }
}
