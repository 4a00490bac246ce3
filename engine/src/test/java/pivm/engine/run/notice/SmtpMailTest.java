package pivm.engine.run.notice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends mail through a test server, which may reject it. */
class SmtpMailTest {
  private static final Notice NOTICE =
      new Notice(Notice.Event.FAILED, "1 failed\r\nBcc: x@y", List.of(".", "web-1 ü"), "pivm plan")
          .on("https://pve-1:8007");

  /** Responds like a mail server, except for one configurable reply. */
  private static final class MailServer implements AutoCloseable {
    private final ServerSocket socket = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final String refused;

    MailServer(String refused) throws IOException {
      this.refused = refused;
      Thread.ofVirtual().start(this::serve);
    }

    private void serve() {
      try (Socket one = socket.accept();
          var in =
              new BufferedReader(
                  new InputStreamReader(one.getInputStream(), StandardCharsets.US_ASCII))) {
        say(one, "220 mail.example.org");
        boolean data = false;
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          heard.add(line);
          if (data && !line.equals(".")) {
            continue;
          }
          data = line.equals("DATA");
          say(
              one,
              !refused.isEmpty() && line.startsWith(refused)
                  ? "550 not here"
                  : line.startsWith("EHLO")
                      ? "250-mail\r\n250 SIZE 1000"
                      : data ? "354 go" : "250 ok");
        }
      } catch (IOException gone) {
        // The client has already closed the connection.
      }
    }

    private static void say(Socket to, String line) throws IOException {
      to.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    SmtpMail mail(@Nullable String password) {
      return new SmtpMail(
          URI.create("smtp://127.0.0.1:" + socket.getLocalPort()),
          password,
          "pivm@example.org",
          List.of("ops@example.org", "mara@example.org"));
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void aSendmailThatCannotReachItsQueueIsEndedAndTheLocalServerGetsTheMail(@TempDir Path folder)
      throws Exception {
    Path program = folder.resolve("sendmail");
    Files.writeString(
        program,
"""
#!/bin/sh
cat >/dev/null
echo 'postdrop: warning: mail_queue_enter: create file maildrop/1.2: Permission denied' >&2
sleep 60
""");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    SmtpMail closed;
    try (var server = new MailServer("")) {
      closed = server.mail(null);
      new LocalMail(program.toString(), false, closed).send(NOTICE, "lab");
      assertThat(server.heard).contains("RCPT TO:<ops@example.org>", "DATA");
    }
    assertThatThrownBy(() -> new LocalMail(program.toString(), true, closed).check())
        .hasMessageContainingAll("from a sandbox", "start Postfix");
  }

  /** The mail is larger than a pipe's buffer, so the program always ends before it is written. */
  @ParameterizedTest
  @CsvSource({"78, ended with 78: no configuration file", "0, ended without reading the mail"})
  void aSendmailThatEndsWithoutReadingSaysWhy(int code, String why, @TempDir Path folder)
      throws IOException {
    Path program = folder.resolve("sendmail");
    Files.writeString(program, "#!/bin/sh\necho no configuration file\nexit " + code + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    var large = new Notice(Notice.Event.FAILED, "1 failed", List.of("x".repeat(2_000_000)), "");
    LocalMail mail = LocalMail.of(program.toString(), null, List.of("ops@example.org"));

    assertThatThrownBy(() -> mail.send(large, "lab")).hasMessageContaining(why);
  }

  @Test
  void aCheckNamesTheRecipientsAndSendsNothing() throws Exception {
    try (var server = new MailServer("RCPT TO:<mara")) {
      assertThatThrownBy(server.mail(null)::check).hasMessageContaining("550 not here");
      assertThat(server.heard).doesNotContain("DATA");
    }
  }

  @Test
  void itIsHandedToTheServerForEachAddressWithALinkToThePlan() throws Exception {
    try (var server = new MailServer("")) {
      server.mail(null).send(NOTICE, "pve-1");
      assertThat(server.heard)
          .contains(
              "MAIL FROM:<pivm@example.org>",
              "RCPT TO:<ops@example.org>",
              "RCPT TO:<mara@example.org>",
              "To: ops@example.org, mara@example.org")
          .noneMatch(line -> line.startsWith("Bcc"));
      // The server may still be reading QUIT.
      List<String> heard = List.copyOf(server.heard);
      List<String> body = heard.subList(heard.indexOf("") + 1, heard.indexOf("."));
      assertThat(
              new String(Base64.getDecoder().decode(String.join("", body)), StandardCharsets.UTF_8))
          .contains("web-1 ü", "Plan: https://pve-1:8007/plan");
    }
  }

  @Test
  void whatAServerRefusesIsToldAsItSaysIt() throws Exception {
    try (var server = new MailServer("RCPT")) {
      assertThatThrownBy(() -> server.mail(null).send(NOTICE, "pve-1"))
          .hasMessageStartingWith("the mail server replied: 550 not here");
    }
  }

  @Test
  void oneRefusedAddressKeepsNobodyElseFromHearingIt() throws Exception {
    try (var server = new MailServer("RCPT TO:<ops")) {
      assertThatThrownBy(() -> server.mail(null).send(NOTICE, "pve-1"))
          .isInstanceOf(NoticeRefused.class)
          .hasMessageContaining("ops@example.org");
      assertThat(server.heard).contains("DATA", ".");
    }
  }

  @Test
  void noPasswordIsSentUnencrypted() throws Exception {
    try (var server = new MailServer("")) {
      assertThatThrownBy(() -> server.mail("canary").send(NOTICE, "pve-1"))
          .hasMessageContaining("doesn't offer encryption");
      assertThat(server.heard).noneMatch(line -> line.startsWith("AUTH"));
      assertThat(server.mail("canary").toString()).doesNotContain("canary");
    }
  }
}
