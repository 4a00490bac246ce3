package pivm.engine.run.notice;

import jakarta.mail.Address;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.smtp.SMTPTransport;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.https.MachineTrust;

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
  private static final String MILLIS = "10000";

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
    talk(transport -> {
      var message = NoticeMail.of(notice, cluster, from, to);
      transport.sendMessage(message, NoticeMail.addresses(to));
    });
  }

  /** Logs in and names the sender and the recipients, but sends no message. */
  @Override
  public void check() throws IOException {
    talk(transport -> {
      transport.issueCommand("MAIL FROM:<" + from + ">", 250);
      for (String one : to) {
        int code = transport.simpleCommand("RCPT TO:<" + one + ">");
        if (code / 100 != 2) {
          throw replied(transport.getLastServerResponse(), false);
        }
      }
    });
  }

  /** What is said to the server after the login. */
  private interface Dialogue {
    void hold(SMTPTransport transport) throws MessagingException, IOException;
  }

  private void talk(Dialogue dialogue) throws IOException {
    boolean secure = "smtps".equals(server.getScheme());
    var transport = new SMTPTransport(session(secure), null);
    // The library would repeat the user as the identity to act as, which some servers refuse.
    transport.setAuthorizationID("");
    String user = password == null ? null : Objects.requireNonNullElse(server.getUserInfo(), from);
    try {
      transport.connect(
          server.getHost(),
          server.getPort() > 0 ? server.getPort() : secure ? 465 : 25,
          user,
          password);
      dialogue.hold(transport);
    } catch (MessagingException failed) {
      throw explained(failed);
    } finally {
      try {
        transport.close();
      } catch (MessagingException gone) {
        // The server has answered already; an error here would have the mail sent twice.
      }
    }
  }

  private Session session(boolean secure) {
    var settings = new Properties();
    Map.of(
            "connectiontimeout",
            MILLIS,
            "timeout",
            MILLIS,
            "from",
            from,
            // Looking up this machine's name can take as long as a DNS timeout.
            "localhost",
            "[127.0.0.1]",
            "sendpartial",
            true,
            "quitwait",
            false,
            "ssl.enable",
            secure,
            "ssl.checkserveridentity",
            true,
            "starttls.required",
            password != null && !secure)
        .forEach((name, value) -> settings.setProperty("mail.smtp." + name, value.toString()));
    settings.setProperty("mail.smtp.auth.mechanisms", "PLAIN LOGIN");
    if (secure || password != null) {
      settings.put("mail.smtp.ssl.socketFactory", MachineTrust.ofProcess().sockets());
      // After a failure, the library would connect again with Java's own authorities.
      settings.setProperty("mail.smtp.socketFactory.fallback", "false");
    }
    return Session.getInstance(settings);
  }

  private IOException explained(MessagingException failed) {
    String message = String.valueOf(failed.getMessage());
    if (failed.getCause() instanceof IOException cause) {
      return cause;
    }
    if (message.startsWith("STARTTLS is required")) {
      return new IOException(
          server.getHost() + " doesn't offer encryption, so the password was not sent");
    }
    if (!message.matches("(?s)[45]\\d\\d.*")
        && failed instanceof SendFailedException partly
        && failed.getCause() instanceof SMTPAddressFailedException refused) {
      Address[] sent = partly.getValidSentAddresses();
      return replied(
          String.valueOf(refused.getMessage()).strip() + " to " + refused.getAddress(),
          sent != null && sent.length > 0);
    }
    return message.matches("(?s)\\d{3}.*")
        ? replied(message, false)
        : new IOException("the mail server failed: " + message.strip(), failed);
  }

  /**
   * Codes from 500 on are permanent errors (RFC 5321, section 4.2.1).
   *
   * @param partly true if other recipients have got the mail
   */
  private static IOException replied(String reply, boolean partly) {
    String why = "the mail server replied: " + reply.strip().replace('\n', ' ');
    return partly || reply.startsWith("5") ? new NoticeRefused(why, partly) : new IOException(why);
  }
}
