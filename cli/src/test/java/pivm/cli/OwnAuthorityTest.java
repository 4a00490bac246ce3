package pivm.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.mcp.StdioServer;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.backupserver.Datastore;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StorageDefinition;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.observe.backupserver.BackupServers;
import pivm.engine.run.notice.Notice;
import pivm.engine.run.notice.NoticeSender;
import pivm.engine.run.workers.image.WebClient;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.TestDatabase;
import pivm.gitops.forge.ForgeDetector;
import pivm.gitops.git.RepositoryAddress;
import pivm.proxmox.https.Credentials;
import pivm.simulator.state.Certificate;

/**
 * Connects to servers whose certificate comes from a company's own authority. The tests of the
 * login do so for Proxmox, and {@code RegistryClientTest} for registries.
 */
@Tag("user")
class OwnAuthorityTest {
  private enum Kind {
    WEBHOOK,
    MAIL,
    MAIL_WITH_STARTTLS,
    DOWNLOAD,
    BACKUP_SERVER,
    FORGE,
    ASSISTANT,
    DATABASE
  }

  @Test
  void everyKindOfConnectionTrustsTheNamedBundleButOnlyForTheCertificatesOwnName(
      @TempDir Path folder) throws Exception {
    Path said = folder.resolve("said");
    var command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Connections.class.getName(),
            folder.toString());
    command.environment().clear();
    command.environment().put("SSL_CERT_FILE", folder.resolve("bundle.pem").toString());
    command.redirectErrorStream(true).redirectOutput(said.toFile()).start().waitFor();
    assertThat(Files.readAllLines(said))
        .containsAll(
            Stream.of(Kind.values())
                .flatMap(
                    kind -> Stream.of(kind + " localhost: trusted", kind + " 127.0.0.1: refused"))
                .toList());
  }

  /** Runs in a process of its own, which has the variable. */
  static final class Connections {
    private final Path folder;
    private final SSLContext tls;

    private Connections(Path folder) throws Exception {
      Certificate authority = Certificate.authority("Example CA");
      Files.writeString(folder.resolve("bundle.pem"), authority.pem());
      this.folder = folder;
      this.tls = authority.issue("localhost").context();
    }

    public static void main(String[] folder) throws Exception {
      var connections = new Connections(Path.of(folder[0]));
      for (Kind kind : Kind.values()) {
        for (String host : List.of("localhost", "127.0.0.1")) {
          boolean trusted = connections.speaks(kind, host);
          System.out.println(kind + " " + host + ": " + (trusted ? "trusted" : "refused"));
        }
      }
      System.exit(0);
    }

    /** True if the client sends anything once the connection is encrypted. */
    private boolean speaks(Kind kind, String host) throws IOException {
      var heard = new AtomicBoolean();
      try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
        Thread.ofVirtual().start(() -> listen(kind, server, heard));
        try {
          connect(kind, host, server.getLocalPort());
        } catch (Exception unanswered) {
          System.out.println(unanswered);
        }
      }
      return heard.get();
    }

    private void listen(Kind kind, ServerSocket server, AtomicBoolean heard) {
      while (!server.isClosed()) {
        try (Socket plain = server.accept()) {
          if (kind == Kind.MAIL_WITH_STARTTLS) {
            say(plain, "220 mail\r\n");
            answerLine(plain, "250-mail\r\n250 STARTTLS\r\n");
            answerLine(plain, "220 go on\r\n");
          } else if (kind == Kind.DATABASE) {
            // The request for TLS, and PostgreSQL's yes.
            plain.getInputStream().readNBytes(8);
            say(plain, "S");
          }
          try (Socket secure = tls.getSocketFactory().createSocket(plain, null, true)) {
            if (kind == Kind.MAIL) {
              say(secure, "220 mail\r\n");
            }
            if (secure.getInputStream().read() >= 0) {
              heard.set(true);
            }
          }
        } catch (IOException gone) {
          // The client has refused the certificate, or the attempt is over.
        }
      }
    }

    private static void answerLine(Socket client, String answer) throws IOException {
      int next;
      do {
        next = client.getInputStream().read();
      } while (next >= 0 && next != '\n');
      say(client, answer);
    }

    private static void say(Socket client, String text) throws IOException {
      client.getOutputStream().write(text.getBytes(UTF_8));
    }

    private void connect(Kind kind, String host, int port) throws Exception {
      String server = host + ":" + port;
      String web = "https://" + server;
      switch (kind) {
        case WEBHOOK -> notify(Map.of("PIVM_NOTIFICATIONS_WEBHOOK", web));
        case MAIL -> mail("smtps://" + server);
        case MAIL_WITH_STARTTLS -> mail("smtp://" + server);
        case DOWNLOAD -> {
          Duration limit = Duration.ofSeconds(60);
          new WebClient(System.getenv(), "test", limit, limit).page(URI.create(web + "/"));
        }
        case BACKUP_SERVER -> {
          Storage storage =
              StorageDefinition.of(
                  "pbs", Map.of("type", "pbs", "server", host, "port", Integer.toString(port)));
          BackupServers.refusal(
              storage,
              Objects.requireNonNull(Datastore.of(storage)),
              new Credentials.ApiToken("pivm@pbs!audit", "secret"),
              Instant.EPOCH);
        }
        case FORGE -> ForgeDetector.find(RepositoryAddress.of(web + "/lab/pve.git"), web, "token");
        case ASSISTANT -> {
          String ping = "{\"jsonrpc\": \"2.0\", \"id\": 1, \"method\": \"ping\"}\n";
          new StdioServer()
              .serve(
                  workspace(Map.of("PIVM_ASSISTANT_URL", web, "PIVM_ASSISTANT_TOKEN", "token")),
                  "test",
                  false,
                  new ByteArrayInputStream(ping.getBytes(UTF_8)),
                  OutputStream.nullOutputStream());
        }
        case DATABASE -> {
          String url = "postgresql://pivm@" + server + "/pivm?sslrootcert=system";
          try (var database = new Database(DatabaseAddress.parse(url), TestDatabase.KEY)) {
            database.requireWritable();
          }
        }
      }
    }

    private void mail(String server) throws InterruptedException {
      notify(
          Map.of(
              "PIVM_NOTIFICATIONS_MAIL", "ops@example.org",
              "PIVM_NOTIFICATIONS_SMTP", server,
              "PIVM_NOTIFICATIONS_SMTP_PASSWORD", "env:PASSWORD",
              "PASSWORD", "secret"));
    }

    private void notify(Map<String, String> settings) throws InterruptedException {
      NoticeSender.of(workspace(settings), () -> "lab")
          .test(new Notice(Notice.Event.FAILED, "1 failed", List.of(), "pivm plan"));
    }

    private Workspace workspace(Map<String, String> environment) {
      var all = new HashMap<>(environment);
      all.put("HOME", folder.toString());
      all.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
      return new Workspace(folder, folder, folder, all, Map.of(), System.out::println);
    }
  }
}
