package pivm.engine.run.notice;

import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;

/** Formats a notification as mail. */
final class NoticeMail {
  private static final int LONGEST_SUBJECT = 200;

  static MimeMessage of(Notice notice, String cluster, String from, List<String> to)
      throws MessagingException, IOException {
    var settings = new Properties();
    // The message's id ends with this domain. Without one, the library would look it up.
    settings.setProperty("mail.from", from.contains("@") ? from : "pivm@localhost");
    var message = new MimeMessage(Session.getInstance(settings));
    message.setFrom(new InternetAddress(from, "PIVM"));
    message.setRecipients(Message.RecipientType.TO, addresses(to));
    int[] subject =
        ("[" + cluster + "] " + notice.title())
            .replaceAll("\\p{Cntrl}+", " ")
            .codePoints()
            .limit(LONGEST_SUBJECT)
            .toArray();
    message.setSubject(new String(subject, 0, subject.length), "utf-8");
    message.setHeader("Auto-Submitted", "auto-generated");
    message.setText(notice.text(), "utf-8");
    message.setHeader("Content-Transfer-Encoding", "base64");
    return message;
  }

  /** Returns the input for {@code sendmail}, which adds the sender and the message's id itself. */
  static String forSendmail(Notice notice, String cluster, List<String> to) throws IOException {
    var text = new ByteArrayOutputStream();
    try {
      of(notice, cluster, "pivm", to).writeTo(text, new String[] {"From", "Message-ID"});
    } catch (MessagingException wrong) {
      throw new NoticeRefused(String.valueOf(wrong.getMessage()));
    }
    return text.toString(StandardCharsets.US_ASCII).replace("\r\n", "\n").stripTrailing() + "\n";
  }

  static InternetAddress[] addresses(List<String> to) throws MessagingException {
    return InternetAddress.parseHeader(String.join(", ", to), false);
  }

  private NoticeMail() {}
}
