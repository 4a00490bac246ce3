package pivm.engine.run.notice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.Document;
import pivm.engine.store.FileStore;

/** Notices are sent once through every channel, and retried only where that failed. */
class NoticeSenderTest {
  private static final Instant NOW = Instant.parse("2026-12-23T12:00:00Z");
  private static final Notice NOTICE =
      new Notice(
          Notice.Event.FAILED,
          "1 guest done. 1 failed.",
          List.of("web-1 \"quoted\" ü: failed"),
          "pivm history ab12");

  @TempDir private Path folder;
  private final List<String> trouble = new ArrayList<>();

  private NoticeSender notices(NoticeChannel... channels) {
    return new NoticeSender(
        new Document(new FileStore(folder.resolve("notices")), "notices"),
        () -> "pve-1",
        Set.of("failed"),
        List.of(channels),
        trouble::add);
  }

  /** A channel that accepts notices as soon as it is available. */
  private static final class Way implements NoticeChannel {
    private final List<Notice> taken = new ArrayList<>();
    private boolean away;

    @Override
    public String name() {
      return "way";
    }

    @Override
    public void send(Notice notice, String cluster) throws IOException {
      if (away) {
        throw new IOException("it is away");
      }
      taken.add(notice);
    }
  }

  @Test
  void eachIsToldOnceAndAgainAfterAWeek() throws Exception {
    var way = new Way();
    notices(way).sendOnce(NOTICE, NOW);
    notices(way).sendOnce(NOTICE, NOW.plusSeconds(60));
    notices(way).sendOnce(new Notice(Notice.Event.DONE, "All done", List.of(), ""), NOW);
    assertThat(way.taken).containsExactly(NOTICE);
    notices(way).sendOnce(NOTICE, NOW.plus(Duration.ofDays(8)));
    assertThat(way.taken).hasSize(2);
  }

  @Test
  void whatAKilledSenderHadBegunIsSentThoughTheClockWasPutBack() throws Exception {
    NoticeChannel killed =
        new NoticeChannel() {
          @Override
          public String name() {
            return "way";
          }

          @Override
          public void send(Notice notice, String cluster) {
            throw new IllegalStateException("killed");
          }
        };
    assertThatThrownBy(() -> notices(killed).sendOnce(NOTICE, NOW)).hasMessage("killed");
    var way = new Way();
    notices(way).again(NOW.plusSeconds(30));
    assertThat(way.taken).isEmpty();
    notices(way).again(NOW.minus(Duration.ofDays(1)));
    assertThat(way.taken).containsExactly(NOTICE);
  }

  @Test
  void whatWasNotTakenIsSentWithTheNext() throws Exception {
    var way = new Way();
    way.away = true;
    notices(way).sendOnce(NOTICE, NOW);
    assertThat(trouble).containsExactly("Not sent by way, will retry: it is away");
    way.away = false;
    notices(way)
        .sendOnce(new Notice(Notice.Event.FAILED, "more", List.of(), ""), NOW.plusSeconds(9));
    assertThat(way.taken).extracting(Notice::title).containsExactly(NOTICE.title(), "more");
  }

  @Test
  void whatWasNotTakenIsSentLaterWithoutAnotherNotice() throws Exception {
    var way = new Way();
    way.away = true;
    notices(way).sendOnce(NOTICE, NOW);
    notices(way).again(NOW.plusSeconds(120));
    way.away = false;
    notices(way).again(NOW.plus(Duration.ofDays(2)));
    notices(way).again(NOW.plus(Duration.ofDays(2)));
    assertThat(way.taken).containsExactly(NOTICE);
  }

  @Test
  void whatOneProcessIsSendingNoOtherSendsToo() throws Exception {
    var way = new Way();
    NoticeChannel slow =
        new NoticeChannel() {
          @Override
          public String name() {
            return way.name();
          }

          @Override
          public void send(Notice notice, String cluster) throws IOException, InterruptedException {
            notices(way).again(NOW.plusSeconds(1));
            way.send(notice, cluster);
          }
        };
    notices(slow).sendOnce(NOTICE, NOW);
    assertThat(way.taken).containsExactly(NOTICE);
  }

  @Test
  void aWayThatIsAwayIsTriedOnceEachTime() throws Exception {
    var way = new Way();
    way.away = true;
    for (int i = 0; i < 3; i++) {
      notices(way).sendOnce(new Notice(Notice.Event.FAILED, "no " + i, List.of(), ""), NOW);
    }
    assertThat(trouble).hasSize(3);
    way.away = false;
    notices(way).sendOnce(NOTICE, NOW);
    assertThat(way.taken).hasSize(4);
  }

  @Test
  void wrongSettingsEndNoRunAndAreToldWithoutWhatTheyHold() throws Exception {
    for (String[] one :
        new String[][] {
          {"https://chat.example/hook canary", "file:token"},
          {"https://chat.example/hook/canary", "env:MISSING"}
        }) {
      var site =
          new Workspace(
              folder,
              folder,
              folder,
              Map.of(
                  "PIVM_NOTIFICATIONS_WEBHOOK",
                  one[0],
                  "PIVM_NOTIFICATIONS_TOKEN",
                  one[1],
                  "PIVM_NOTIFICATIONS_EVENTS",
                  "failed,failed",
                  "PIVM_SETUP_STATE_DIR",
                  folder.resolve("state").toString()),
              Map.of(),
              trouble::add);
      NoticeSender.of(site, () -> "pve-1").sendOnce(NOTICE, NOW);
    }
    assertThat(trouble)
        .hasSize(2)
        .allMatch(line -> line.startsWith("error: No webhook was called: "));
    assertThat(trouble).noneMatch(line -> line.contains("canary"));
  }

  private String posted(URI[] at, String path, String template) throws Exception {
    var bodies = new ArrayList<String>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          bodies.add(
              exchange.getRequestHeaders().getFirst("Authorization")
                  + " "
                  + exchange.getRequestHeaders().getFirst("Title")
                  + " "
                  + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    try {
      at[0] = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
      new Webhook(at[0], "canary", template.isEmpty() ? null : template).send(NOTICE, "pve-1");
    } finally {
      server.stop(0);
    }
    return bodies.getFirst();
  }

  @Test
  void aWebhookGetsJsonOrWhatATemplateSays() throws Exception {
    var at = new URI[1];
    assertThat(posted(at, "/hook", ""))
        .startsWith("Bearer canary null {")
        .contains("\"event\":\"failed\"", "web-1 \\\"quoted\\\" ü: failed");
    assertThat(posted(at, "/hook", "{\"text\": \"{title}, {cluster}\"}"))
        .endsWith("{\"text\": \"1 guest done. 1 failed., pve-1\"}");
    assertThat(posted(at, "/topic", "ntfy")).contains("=?utf-8?B?", "\nNext: pivm history ab12\n");
    assertThat(new Webhook(at[0], "canary", null).name()).doesNotContain("canary");
  }

  @Test
  void mailIsHandedToThisMachinesMailSystem() throws Exception {
    Path program = folder.resolve("sendmail");
    Files.writeString(program, "#!/bin/sh\ncat > " + folder.resolve("mail") + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    LocalMail.of(program.toString(), null, List.of("ops@example.org"))
        .send(NOTICE, "pve-1\nBcc: x@y");

    String mail = Files.readString(folder.resolve("mail"));
    assertThat(mail.lines())
        .contains("To: ops@example.org", "Subject: [pve-1 Bcc: x@y] 1 guest done. 1 failed.")
        .noneMatch(line -> line.startsWith("Bcc") || line.startsWith("From"));
    String body = mail.substring(mail.indexOf("\n\n") + 2).replace("\n", "");
    assertThat(new String(Base64.getDecoder().decode(body), StandardCharsets.UTF_8))
        .isEqualTo(NOTICE.text());
  }

  /** A channel that rejects a single notice. */
  private static final class Picky implements NoticeChannel {
    private final List<String> taken = new ArrayList<>();
    private String bad = "bad";

    @Override
    public String name() {
      return "way";
    }

    @Override
    public void send(Notice notice, String cluster) throws IOException {
      if (notice.title().equals(bad)) {
        throw new NoticeRefused("it answers with 400");
      }
      taken.add(notice.title());
    }
  }

  private static Notice notice(String title) {
    return new Notice(Notice.Event.FAILED, title, List.of(), "");
  }

  @Test
  void whatIsRefusedHoldsUpNoOtherAndIsSeen() throws Exception {
    var way = new Picky();
    notices(way).sendOnce(notice("bad"), NOW);
    notices(way).sendOnce(notice("good"), NOW.plusSeconds(1));
    assertThat(way.taken).containsExactly("good");
    assertThat(trouble).containsExactly("Not sent by way, the others are: it answers with 400");
    var site =
        new Workspace(
            folder,
            folder,
            folder,
            Map.of("PIVM_SETUP_STATE_DIR", folder.toString()),
            Map.of(),
            trouble::add);
    assertThat(NoticeSender.undelivered(site))
        .containsExactly("1 notice was refused by way: it answers with 400");

    way.bad = "";
    notices(way).again(NOW.plus(Duration.ofHours(2)));
    assertThat(way.taken).containsExactly("good", "bad");
    assertThat(NoticeSender.undelivered(site)).isEmpty();
  }

  @Test
  void whatIsTooLongForNtfyIsCutBetweenLinesAndSaysWhereTheRestIs() {
    var lines = new ArrayList<String>();
    for (int i = 0; i < 90; i++) {
      lines.add("shut down, then destroy with its disks: lxc " + i + " köln-" + "ü".repeat(i));
    }
    var much = new Notice(Notice.Event.APPROVAL, "90 wait", lines, "pivm approve 1a2b");
    String text = much.text(4096);
    assertThat(text.getBytes(StandardCharsets.UTF_8).length).isBetween(3800, 4096);
    List<String> told = text.lines().toList();
    assertThat(told).endsWith("Next: pivm approve 1a2b");
    int shown = (int) told.stream().filter(lines::contains).count();
    assertThat(told).contains("… and " + (90 - shown) + " more lines");
    assertThat(new Notice(Notice.Event.FAILED, "ü".repeat(9000), lines, "").text(4096))
        .satisfies(
            cut -> assertThat(cut.getBytes(StandardCharsets.UTF_8).length).isBetween(4000, 4096))
        .contains("pivm status");
    assertThat(NOTICE.text(4096)).isEqualTo(NOTICE.text());
  }

  @Test
  void aChannelThatTimedOutIsNotWaitedForAgainAtOnce() throws Exception {
    var attempts = new AtomicInteger();
    var slow =
        new NoticeChannel() {
          @Override
          public String name() {
            return "slow";
          }

          @Override
          public void send(Notice notice, String cluster) throws IOException {
            attempts.incrementAndGet();
            throw new SocketTimeoutException("no answer");
          }
        };
    notices(slow).sendOnce(notice("first"), NOW);
    notices(slow).sendOnce(notice("second"), NOW.plusSeconds(20));
    assertThat(attempts).hasValue(1);
    notices(slow).again(NOW.plusSeconds(300));
    assertThat(attempts).hasValue(2);
  }

  @Test
  void aNoticeHasNoPassword() {
    var failed = new Notice(Notice.Event.FAILED, "TOKEN=hunter2", List.of("pw: hunter2"), "");
    assertThat(failed.text()).contains("TOKEN=").doesNotContain("hunter2");
  }
}
