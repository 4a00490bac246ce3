package pivm.engine.run.workers.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.kinds.image.ImageFile;
import pivm.engine.kinds.image.OfferedFile;
import pivm.engine.kinds.image.WebAddresses;
import pivm.engine.model.manifest.Checksum;
import pivm.simulator.mirror.Mirror;
import pivm.simulator.mirror.MirrorBehaviour;
import pivm.simulator.mirror.Pages;

class SourceReaderTest {
  private static final byte[] ONE = {1};
  private static final byte[] TWO = {2};

  private Mirror mirror = Mirror.start(Mirror.ListingStyle.NGINX);
  private final SourceReader reader =
      new SourceReader(
          new WebClient(Map.of(), "test", Duration.ofMinutes(2), Duration.ofMinutes(2)));

  @AfterEach
  void close() {
    mirror.close();
  }

  @ParameterizedTest
  @EnumSource(Mirror.ListingStyle.class)
  void aListingGivesTheNewestWithTheChecksumBesideIt(Mirror.ListingStyle look) throws Exception {
    mirror.close();
    mirror = Mirror.start(look);
    mirror
        .put("/iso/debian-12.9.0-amd64-netinst.iso", ONE)
        .put("/iso/debian-12.10.0-amd64-netinst.iso", TWO)
        .put("/iso/debian-12.10.0-amd64-netinst.iso.torrent", ONE)
        .withChecksums("/iso/");
    OfferedFile newest =
        reader.newest(mirror.url("/iso/"), "debian-[0-9.]+-amd64-netinst[.]iso", null, null);
    assertThat(newest.version()).isEqualTo("12.10.0");
    assertThat(newest.address()).isEqualTo(mirror.url("/iso/debian-12.10.0-amd64-netinst.iso"));
    assertThat(newest.checksum()).isEqualTo(new Checksum("sha256", Mirror.sha256(TWO)));
  }

  @Test
  void theNewestFolderOfVersionsIsLookedInAndAnEmptyOnePassedOver() throws Exception {
    mirror
        .put("/r/9.9/os.iso", ONE)
        .put("/r/9.10/os.iso", TWO)
        .put("/r/9.11/README", ONE)
        .put("/r/latest/os.iso", ONE);
    OfferedFile newest = reader.newest(mirror.url("/r/${version}/"), "os[.]iso", null, null);
    assertThat(newest.address()).isEqualTo(mirror.url("/r/9.10/os.iso"));
    assertThat(newest.version()).isEqualTo("9.10");
  }

  @Test
  void aPageOfReleasesNeedsTheVersionAsAFolder() throws Exception {
    mirror
        .put("/o/r/releases", Pages.releases("o/r", List.of("12.4", "12.3")))
        .behave("/o/r/releases", new MirrorBehaviour.Honest())
        .put("/o/r/releases/expanded_assets/12.4", Pages.assets("o/r", "12.4", List.of("x.txt")))
        .put(
            "/o/r/releases/expanded_assets/12.3",
            Pages.assets("o/r", "12.3", List.of("haos_ova-12.3.qcow2.xz", "SHA256SUMS")))
        .put(
            "/o/r/releases/download/12.3/SHA256SUMS",
            Mirror.sha256(ONE) + "  haos_ova-12.3.qcow2.xz\n");
    OfferedFile newest =
        reader.newest(
            mirror.url("/o/r/releases"), "haos_ova-${v}.*".replace("${v}", ""), null, null);
    assertThat(newest.address())
        .isEqualTo(mirror.url("/o/r/releases/download/12.3/haos_ova-12.3.qcow2.xz"));
    assertThat(newest.checksum()).isEqualTo(new Checksum("sha256", Mirror.sha256(ONE)));
  }

  @Test
  void aListOfChecksumsThatIsNamedMustHaveTheFile() {
    mirror.put("/iso/a-1.iso", ONE).put("/sums", "nothing here\n");
    assertThatThrownBy(
            () -> reader.newest(mirror.url("/iso/"), "a-.*iso", null, mirror.url("/sums")))
        .hasMessageContaining("has no checksum for a-1.iso");
  }

  @Test
  void nothingThatFitsIsTold() {
    mirror.put("/iso/a-1.iso", ONE);
    assertThatThrownBy(() -> reader.newest(mirror.url("/iso/"), "b-.*", null, null))
        .hasMessageEndingWith("/iso/ has no file matching b-.*");
  }

  @Test
  void whatDoesNotAnswerOrNeverEndsIsGivenUpInTime() {
    mirror.put("/silent/", ONE, new MirrorBehaviour.Silent());
    mirror.put("/slow/", new byte[100_000], new MirrorBehaviour.Slow(10, 50));
    mirror.put("/endless/", ONE, new MirrorBehaviour.Endless());
    var impatient =
        new SourceReader(
            new WebClient(Map.of(), "test", Duration.ofMillis(700), Duration.ofSeconds(5)));
    for (String page : List.of("/silent/", "/slow/", "/endless/")) {
      assertThatThrownBy(() -> impatient.newest(mirror.url(page), "x", null, null))
          .isInstanceOf(WebException.class)
          .message()
          .containsAnyOf("did not respond within", "did not finish within", "is larger than");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLongListingWithOddNamesAndAListOfMixedFormsGivesTheNewest(Mirror.ListingStyle look)
      throws Exception {
    try (Mirror crowded = Mirror.start(look)) {
      var sums = new StringBuilder();
      for (int i = 0; i < 600; i++) {
        String name = "My OS+x " + (i / 100) + "." + (i % 100) + " (live).iso";
        byte[] content = {(byte) i, (byte) (i >> 8)};
        crowded.put("/odd names/" + name, content);
        String sum = Mirror.sha256(content);
        sums.append(
            switch (i % 3) {
              case 0 -> sum + " *" + name + "\n";
              case 1 -> "SHA256 (" + name + ") = " + sum + "\n";
              default -> sum + "  ./" + name + "\n";
            });
      }
      crowded.put("/odd names/SHA256SUMS", sums.toString());
      OfferedFile newest =
          reader.newest(
              crowded.url("/odd%20names/"), "My OS[+]x ([0-9.]+) [(]live[)][.]iso", null, null);
      assertThat(newest.version()).isEqualTo("5.99");
      assertThat(newest.checksum())
          .isEqualTo(new Checksum("sha256", Mirror.sha256(new byte[] {87, 2})));
      assertThat(reader.described(newest).size()).isEqualTo(2);
      assertThat(ImageFile.of(newest.name(), null, null).volume())
          .isEqualTo("iso/My_OS_x_5.99__live_.iso");
    }
  }

  @Test
  void aServerThatAnswersForFilesOnlyIsAskedForTheFile() throws Exception {
    mirror.put("/a.iso", new byte[1234], new MirrorBehaviour.WithoutHead());
    OfferedFile described = reader.described(OfferedFile.of("a.iso", mirror.url("/a.iso")));
    assertThat(described.size()).isEqualTo(1234);
    assertThat(described.mark()).isNotNull();
  }

  @Test
  void aChecksumThatIsGivenStandsBeforeOneThatIsFound() throws Exception {
    mirror.put("/g/a-1.iso", new byte[1]).withChecksums("/g/");
    var given = new Checksum("sha512", "ab".repeat(64));
    assertThat(reader.newest(mirror.url("/g/"), "a-.*iso", given, null).checksum())
        .isEqualTo(given);
  }

  @ParameterizedTest
  @CsvSource({
    "https://h/a, http://h/a, true",
    "HTTPS://h/a, http://h/a, true",
    "https://h/a, https://m/a, false",
    "http://h/a, http://m/a, false",
    "http://h/a, https://m/a, false"
  })
  void onlyFromAnEncryptedAddressIsEncryptionLost(URI from, URI to, boolean lost) {
    assertThat(WebAddresses.losesEncryption(from, to)).isEqualTo(lost);
  }

  @Test
  void anUnknownHostAndAClosedPortAreTold() {
    assertThatThrownBy(() -> reader.newest("http://no-such-host.invalid/", "x", null, null))
        .message()
        .containsAnyOf("unknown host", "did not respond within");
    assertThatThrownBy(() -> reader.newest("http://127.0.0.1:1/", "x", null, null))
        .hasMessageContaining("refused");
  }

  @ParameterizedTest
  @CsvSource({
    "SHA256SUMS, UTF-16, HEX  a-1.iso, not UTF-8 text",
    "a-1.iso.sha256, UTF-8, SHA256 HEX a-1.iso, has no checksum for a-1.iso"
  })
  void aListOfChecksumsThatIsNotUnderstoodStopsTheDownload(
      String list, String charset, String line, String reason) {
    mirror
        .put("/iso/a-1.iso", ONE)
        .put(
            "/iso/" + list,
            line.replace("HEX", Mirror.sha256(ONE)).getBytes(Charset.forName(charset)));
    assertThatThrownBy(() -> reader.newest(mirror.url("/iso/"), "a-.*iso$", null, null))
        .hasMessageContainingAll(list, reason);
  }
}
