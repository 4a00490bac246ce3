package pivm.engine.run.workers.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.image.Compression;
import pivm.simulator.mirror.Mirror;
import pivm.simulator.mirror.MirrorBehaviour;
import pivm.simulator.state.Certificate;

/** Downloads from servers that misbehave, redirect or can't be trusted. */
class FaultyImageServerTest extends FetcherScene {
  @Test
  void aServerThatLiesAboutTheLengthIsNotBelieved() {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.WrongLength(CONTENT.length + 10));
    assertThatThrownBy(() -> fetch("/a.iso", null))
        .isInstanceOf(WebException.class)
        .hasMessageContaining("ended after 3000000 of 3000010 bytes");
  }

  @Test
  void aPageInsteadOfAnImageIsRefused() {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.LoginPage());
    assertThatThrownBy(() -> fetch("/a.iso", null)).hasMessageContaining("is a web page");
    mirror.put("/b.iso", "\n<!DOCTYPE html><html>log in</html>");
    assertThatThrownBy(() -> fetch("/b.iso", null)).hasMessageContaining("is a web page");
  }

  @Test
  void aFileWithoutEndIsLeftWhenItIsLongerThanSaid() {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.Endless());
    var wanted =
        new ImageFetcher.FetchRequest(
            mirror.url("/a.iso"), "a.iso", Compression.NONE, null, null, 1_000_000L);
    assertThatThrownBy(() -> fetcher().fetch(wanted, (_, _) -> {}, log::add))
        .hasMessageContaining("is larger than the announced 1000000 bytes");
  }

  @Test
  void aFileWithoutLengthEndsWithTheConnection() throws Exception {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.WithoutLength());
    assertThat(fetch("/a.iso", sha256(CONTENT)).file()).hasBinaryContent(CONTENT);
  }

  @Test
  void aServerThatSaysNothingIsGivenUp() {
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.Silent());
    assertThatThrownBy(() -> fetch("/a.iso", null)).hasMessageContaining("did not respond in time");
  }

  @Test
  void otherAddressesAreFollowedButNotInCirclesNorOffTheWeb() throws Exception {
    mirror.put("/b.iso", CONTENT);
    mirror.put("/a.iso", CONTENT, new MirrorBehaviour.Redirect(302, "/b.iso"));
    assertThat(fetch("/a.iso", null).file()).hasBinaryContent(CONTENT);
    mirror.put("/c.iso", CONTENT, new MirrorBehaviour.Redirect(302, "/d.iso"));
    mirror.put("/d.iso", CONTENT, new MirrorBehaviour.Redirect(302, "/c.iso"));
    assertThatThrownBy(() -> fetch("/c.iso", null)).hasMessageContaining("in a loop");
    mirror.put("/e.iso", CONTENT, new MirrorBehaviour.Redirect(302, "file:///etc/passwd"));
    assertThatThrownBy(() -> fetch("/e.iso", null)).hasMessageContaining("not a web address");
  }

  /** Uses a self-signed certificate; everything else is as on the web. */
  @Test
  void anEncryptedAddressThatLeadsToAnUnencryptedOneIsFollowedOnlyWithAChecksum() throws Exception {
    Certificate own = Certificate.selfSigned("mirror.example");
    SSLContext server = own.context();
    environment.put(
        "SSL_CERT_FILE", Files.writeString(state.resolve("bundle.pem"), own.pem()).toString());
    try (Mirror encrypted =
        Mirror.startEncrypted(Mirror.ListingStyle.NGINX, server.getServerSocketFactory())) {
      mirror.put("/a.iso", CONTENT);
      encrypted.put("/a.iso", CONTENT, new MirrorBehaviour.Redirect(302, mirror.url("/a.iso")));
      encrypted.put("/b.iso", CONTENT);
      assertThat(encrypted.url("/a.iso")).startsWith("https://");
      assertThatThrownBy(() -> fetch(encrypted, "/a.iso", null))
          .hasMessageContaining("redirects to an unencrypted address")
          .hasMessageContaining("set a checksum");
      assertThat(mirror.requests()).isEmpty();
      assertThat(fetch(encrypted, "/a.iso", sha256(CONTENT)).file()).hasBinaryContent(CONTENT);
      assertThat(fetch(encrypted, "/b.iso", null).file()).hasBinaryContent(CONTENT);
    }
  }

  @Test
  void aCertificateThatNobodyVouchesForIsRefused() throws Exception {
    SSLContext server = Certificate.selfSigned("mirror.example").context();
    try (Mirror encrypted =
        Mirror.startEncrypted(Mirror.ListingStyle.NGINX, server.getServerSocketFactory())) {
      encrypted.put("/a.iso", CONTENT);
      assertThatThrownBy(() -> fetch(encrypted, "/a.iso", sha256(CONTENT)))
          .hasMessageContaining("the connection can't be trusted");
    }
  }
}
