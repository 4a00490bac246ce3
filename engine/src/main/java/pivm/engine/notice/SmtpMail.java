package pivm.engine.notice;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends mail through a configured SMTP server (RFC 5321).
 *
 * @param server {@code smtp://mail.example.org:587} or {@code smtps://}; with a user if it requires
 *     a login
 * @param password the user's password, only sent over an encrypted connection; null if there is
 *     none
 */
record SmtpMail(URI server, @Nullable String password, String from, List<String> to)
    implements NoticeChannel {
  private static final int MILLIS = 10_000;
  private static final int PLAIN = 25;
  private static final int SECURE = 465;
  private static final int MOST_LINES = 100;
  private static final String END = "\r\n";

  /** A record's default {@code toString} would reveal the password. */
  @Override
  public String toString() {
    return name();
  }

  @Override
  public String name() {
    return "mail to " + String.join(", ", to) + " by " + server.getHost();
  }

  @Override
  public void send(Notice notice, String cluster) throws IOException {
    talk(session -> sendMessage(session, notice, cluster));
  }

  /** Logs in and names the sender and the recipients, but sends no message. */
  @Override
  public void check() throws IOException {
    talk(session -> {
      begin(session);
      for (String one : to) {
        session.ask("RCPT TO:<" + one + ">", "2");
      }
      session.writeLine("QUIT");
    });
  }

  /** What is said to the server after the greeting. */
  private interface Dialogue {
    void hold(SmtpSession session) throws IOException;
  }

  private void talk(Dialogue dialogue) throws IOException {
    boolean secure = "smtps".equals(server.getScheme());
    int port = server.getPort() > 0 ? server.getPort() : secure ? SECURE : PLAIN;
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.getHost(), port), MILLIS);
      socket.setSoTimeout(MILLIS);
      if (secure) {
        try (var session = new SmtpSession(encrypted(socket))) {
          session.expect("2");
          session.greet();
          deliver(session, dialogue);
        }
        return;
      }
      var session = new SmtpSession(socket);
      session.expect("2");
      String offers = session.greet();
      if (password == null) {
        deliver(session, dialogue);
        return;
      }
      if (!offers.contains("STARTTLS")) {
        throw new IOException(
            server.getHost() + " doesn't offer encryption, so the password was not sent");
      }
      session.ask("STARTTLS", "2");
      try (var hidden = new SmtpSession(encrypted(socket))) {
        hidden.greet();
        deliver(hidden, dialogue);
      }
    }
  }

  private Socket encrypted(Socket plain) throws IOException {
    var factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
    var socket = (SSLSocket) factory.createSocket(plain, server.getHost(), plain.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private static void deliver(SmtpSession session, Dialogue dialogue) throws IOException {
    try {
      dialogue.hold(session);
    } catch (UnexpectedReply other) {
      throw other.isPermanent() ? new NoticeRefused(String.valueOf(other.getMessage())) : other;
    }
  }

  private void begin(SmtpSession session) throws IOException {
    if (password != null) {
      String user = Objects.requireNonNullElse(server.getUserInfo(), from);
      byte[] login = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
      session.ask("AUTH PLAIN " + Base64.getEncoder().encodeToString(login), "2");
    }
    session.ask("MAIL FROM:<" + from + ">", "2");
  }

  private void sendMessage(SmtpSession session, Notice notice, String cluster) throws IOException {
    begin(session);
    IOException refused = null;
    int taken = 0;
    for (String one : to) {
      try {
        session.ask("RCPT TO:<" + one + ">", "2");
        taken++;
      } catch (UnexpectedReply other) {
        refused =
            other.isPermanent() ? new NoticeRefused(other.getMessage() + " to " + one) : other;
      }
    }
    if (refused != null && taken == 0) {
      throw refused;
    }
    session.ask("DATA", "3");
    String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC));
    String host = from.contains("@") ? from.substring(from.indexOf('@') + 1) : "localhost";
    // No line starts with a dot, so none has to be escaped.
    session.ask(
        "From: PIVM <"
            + from
            + ">"
            + END
            + "Date: "
            + date
            + END
            + "Message-ID: <"
            + UUID.randomUUID()
            + "@"
            + host
            + ">"
            + END
            + NoticeMail.of(notice, cluster, to, END)
            + ".",
        "2");
    session.writeLine("QUIT");
    if (refused != null) {
      throw new NoticeRefused(String.valueOf(refused.getMessage()), true);
    }
  }

  /** Thrown if the server's reply is not the expected one. */
  private static final class UnexpectedReply extends IOException {
    private final String line;

    UnexpectedReply(String line) {
      super("the mail server replied: " + line);
      this.line = line;
    }

    /** True if the error is permanent (RFC 5321, section 4.2.1). */
    boolean isPermanent() {
      return line.startsWith("5");
    }
  }

  /** An SMTP session. */
  private static final class SmtpSession implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    SmtpSession(Socket socket) throws IOException {
      this.socket = socket;
      this.in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    }

    private void writeLine(String words) throws IOException {
      socket.getOutputStream().write((words + END).getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().flush();
    }

    String greet() throws IOException {
      String self = InetAddress.getLoopbackAddress().getHostAddress();
      return ask("EHLO [" + self + "]", "2");
    }

    String ask(String words, String good) throws IOException {
      writeLine(words);
      return expect(good);
    }

    /** Reads all lines of a reply. The last line has a space after its status code. */
    String expect(String good) throws IOException {
      var reply = new StringBuilder();
      for (int i = 0; i < MOST_LINES; i++) {
        String line = in.readLine();
        if (line == null) {
          throw new IOException("the mail server closed the connection");
        }
        reply.append(line).append('\n');
        if (line.length() < 4 || line.charAt(3) != '-') {
          if (!line.startsWith(good)) {
            throw new UnexpectedReply(line);
          }
          return reply.toString();
        }
      }
      throw new IOException("the mail server's reply is too long");
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
