package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.state.Access;

/** What the page has to survive. */
class PageFaultsTest {
  private static final String MORE_MEMORY =
      "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"local:vztmpl/EXISTING\", \"memory\":"
          + " 640}";
  private static final Access.Entry ADMIN =
      new Access.Entry("/vms/100", "user", "mara@pve", "PVEVMAdmin", true);
  private static final int OPEN = 200;

  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void start() throws Exception {
    site = new Site(folder, MORE_MEMORY);
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster.access().grant(ADMIN);
        });
  }

  @AfterEach
  void end() {
    site.close();
  }

  private Visitor mara() throws Exception {
    Visitor mara = new Visitor(site);
    assertThat(mara.login("mara@pve", "mara").statusCode()).isEqualTo(303);
    return mara;
  }

  private void assertNothingWasDone() {
    assertThat(site.value(100, "memory")).isEqualTo("512");
  }

  @Test
  void twoHundredOpenPagesHearOfAChangeAndOthersAreServedMeanwhile() throws Exception {
    Visitor root = site.root();
    var heard = new AtomicInteger();
    List<CompletableFuture<Void>> pages = new ArrayList<>();
    try (var browser = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create(site.address() + "/events"))
              .header("Cookie", root.cookie())
              .build();
      var open = new AtomicInteger();
      for (int i = 0; i < OPEN; i++) {
        pages.add(
            browser
                .sendAsync(request, HttpResponse.BodyHandlers.ofLines())
                .thenAcceptAsync(
                    answer -> {
                      open.incrementAndGet();
                      try (Stream<String> lines = answer.body()) {
                        if (lines.anyMatch(line -> line.startsWith("data:"))) {
                          heard.incrementAndGet();
                        }
                      }
                    },
                    task -> Thread.ofVirtual().start(task)));
      }
      site.await(() -> open.get() == OPEN);
      assertThat(root.get("/guests").body()).contains("ct100");
      site.lookAnew();
      CompletableFuture.allOf(pages.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
      assertThat(heard).hasValue(OPEN);
    }
  }

  @Test
  void whoHasLostTheRightSinceThePlanWasShownAppliesNothing() throws Exception {
    Visitor mara = mara();
    String form = mara.answers();
    assertThat(form).contains("plan=");
    site.simulation.cluster().change(cluster -> cluster.access().revoke(ADMIN));
    assertThat(mara.post("/apply", form).body())
        .contains("You no longer have permission to see or change these guests. Nothing was done.");
    assertNothingWasDone();
  }

  @Test
  void theRightIsAskedForAgainRightBeforeTheRun() throws Exception {
    Visitor mara = mara();
    String form = mara.answers();
    var approved = new AtomicBoolean();
    // It is withdrawn once the approval has been judged: when the manager looks at the cluster.
    site.simulation
        .cluster()
        .intercept((request, answer) -> {
          boolean asksRights = request.path().endsWith("/access/permissions");
          if (asksRights && request.parameters().containsValue("mara@pve")) {
            approved.set(true);
          } else if (approved.get() && request.path().endsWith("/cluster/resources")) {
            site.simulation.cluster().change(cluster -> cluster.access().revoke(ADMIN));
          }
          return answer.apply(request);
        });
    HttpResponse<String> begun = mara.post("/apply", form);
    assertThat(begun.statusCode()).as(begun.body()).isEqualTo(303);
    site.await(() -> site.root().get("/run").body().contains("VM.Config.Memory"));
    assertNothingWasDone();
  }

  @Test
  void aUserWhoWasDisabledIsAskedToLogInAndDoesNothing() throws Exception {
    Visitor mara = mara();
    String form = mara.answers();
    site.simulation
        .cluster()
        .change(cluster -> cluster.access().users().values().forEach(user -> user.enabled(false)));
    HttpResponse<String> answer = mara.post("/apply", form);
    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(answer.body()).contains("Your session has expired");
    assertNothingWasDone();
  }

  @Test
  void aLoginThatHasEndedMeanwhileDoesNothingAndIsSaid() throws Exception {
    Visitor root = site.root();
    String form = root.answers();
    assertThat(root.post("/logout", form).statusCode()).isEqualTo(303);
    HttpResponse<String> late = root.post("/apply", form);
    assertThat(late.statusCode()).isEqualTo(401);
    assertThat(late.body()).contains("Log in again; nothing was done");
    assertNothingWasDone();
  }

  @Test
  void anotherNameThanOursLeadsNowhereEvenWithALogin() throws Exception {
    Visitor root = site.root();
    for (String path : new String[] {"/", "/style.css", "/events"}) {
      assertThat(called("evil.example", path, root.cookie())).contains(" 421 ");
    }
    assertThat(called("pages.example.org", "/", root.cookie())).contains(" 200 ");
  }

  /** The first line of the answer to who was led here by a name. */
  private String called(String host, String path, String cookie) throws Exception {
    int port = URI.create(site.address()).getPort();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String request =
          "GET "
              + path
              + " HTTP/1.1\r\nHost: "
              + host
              + ":"
              + port
              + "\r\nCookie: "
              + cookie
              + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      InputStream answer = socket.getInputStream();
      return new String(answer.readNBytes(40), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void whoIsRefusedCanFinishTheirSentence() throws Exception {
    URI page = URI.create(site.address());
    try (Socket socket = new Socket(page.getHost(), page.getPort())) {
      socket.setSoTimeout(20_000);
      OutputStream out = socket.getOutputStream();
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      for (String path : new String[] {"/apply", "/hook", "/apply"}) {
        String head =
            "POST "
                + path
                + " HTTP/1.1\r\nHost: localhost\r\nOrigin: https://evil.example\r\n"
                + "Content-Length: 8\r\n\r\n";
        out.write(head.getBytes(StandardCharsets.US_ASCII));
        // long enough for a server that doesn't wait for the rest to answer and hang up
        Thread.sleep(200);
        out.write("of=100&a".getBytes(StandardCharsets.US_ASCII));
        assertThat(in.readLine()).as(path).startsWith("HTTP/1.1 ");
        int length = 0;
        for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
          assertThat(line).as(path).doesNotContainIgnoringCase("Connection: close");
          if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
            length = Integer.parseInt(line.substring(15).strip());
          }
        }
        for (int at = 0; at < length; at++) {
          assertThat(in.read()).isNotNegative();
        }
      }
    }
  }

  @Test
  void everyButtonIsDeafToOtherSites() throws Exception {
    Visitor root = site.root();
    String form = root.form("/guests/100") + "&of=100&do=power-off&with=4h";
    for (String path : new String[] {"/do", "/apply", "/hold", "/release", "/settle", "/stop"}) {
      for (String[] from :
          new String[][] {
            {"Origin", "https://evil.example"}, {"Origin", "null"}, {"Sec-Fetch-Site", "same-site"}
          }) {
        assertThat(root.post(path, form, from).body())
            .as(path)
            .contains("request came from another site");
      }
      String forged = form.replaceFirst("token=[^&]*", "token=guessed");
      assertThat(root.post(path, forged).body()).as(path).contains("This form has expired");
    }
    assertThat(site.runs(100)).isTrue();
  }
}
