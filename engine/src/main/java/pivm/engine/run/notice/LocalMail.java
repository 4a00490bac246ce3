package pivm.engine.run.notice;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends mail through the local mail system, which every Proxmox node has. The mail system queues
 * messages while the receiving server is unavailable.
 *
 * <p>Postfix's {@code sendmail} writes to a queue folder with the rights of a special group. In the
 * sandbox of a systemd unit it can't, and retries forever. The mail then goes to the same Postfix
 * over SMTP.
 *
 * @param program {@code sendmail} or a compatible program
 * @param queueClosed true if the program is known to be unable to reach its queue
 * @param server the local mail system's SMTP server
 */
record LocalMail(String program, boolean queueClosed, SmtpMail server) implements NoticeChannel {

  private static final Path POSTFIX_QUEUE = Path.of("/var/spool/postfix/maildrop");
  private static final String POSTFIX = "/usr/sbin/sendmail";

  /** The function that Postfix names when it can't create a file in its queue. */
  private static final String QUEUE_ERROR = "mail_queue_enter";

  private static final int SECONDS = 10;
  private static final int LOOKS_PER_SECOND = 10;
  private static final int MOST_OUTPUT = 500;

  /** {@code EX_TEMPFAIL} of sysexits.h. */
  private static final int LATER = 75;

  /**
   * @param from the sender over SMTP; null for this user, whom Postfix completes with its own
   *     domain, as it does for {@code sendmail}
   */
  static LocalMail of(String program, @Nullable String from, List<String> to) {
    String sender = from == null ? System.getProperty("user.name", "root") : from;
    return new LocalMail(
        program,
        program.equals(POSTFIX) && isQueueClosed(),
        new SmtpMail(URI.create("smtp://127.0.0.1:25"), null, sender, to));
  }

  /** A process that may not gain privileges doesn't get the queue's group (proc(5)). */
  private static boolean isQueueClosed() {
    try {
      return Files.isDirectory(POSTFIX_QUEUE)
          && Files.exists(Path.of("/usr/sbin/postdrop"))
          && !Files.isWritable(POSTFIX_QUEUE)
          && Files.readAllLines(Path.of("/proc/self/status")).contains("NoNewPrivs:\t1");
    } catch (IOException unknown) {
      return false;
    }
  }

  @Override
  public String name() {
    return "mail to " + String.join(", ", server.to());
  }

  @Override
  public void check() throws IOException {
    if (queueClosed) {
      try {
        server.check();
      } catch (IOException failed) {
        throw explained(failed);
      }
    } else if (!Files.isExecutable(Path.of(program))) {
      throw new IOException(
          program + " doesn't exist; install a mail system, or set notifications.smtp");
    }
  }

  @Override
  public void send(Notice notice, String cluster) throws IOException, InterruptedException {
    if (queueClosed || !queued(NoticeMail.forSendmail(notice, cluster, server.to()))) {
      try {
        server.send(notice, cluster);
      } catch (IOException failed) {
        throw explained(failed);
      }
    }
  }

  private IOException explained(IOException failed) {
    if (failed instanceof NoticeRefused) {
      return failed;
    }
    String why =
        "sendmail can't reach Postfix's queue from a sandbox, and SMTP to "
            + server.server().getAuthority()
            + " failed ("
            + failed.getMessage()
            + "); start Postfix and let it listen there, or set notifications.smtp";
    return failed instanceof InterruptedIOException
        ? new InterruptedIOException(why)
        : new IOException(why, failed);
  }

  /** Returns false if the program didn't take it all; its output and exit code then tell why. */
  private static boolean write(String mail, Process sending) {
    try (var out = sending.getOutputStream()) {
      out.write(mail.getBytes(StandardCharsets.US_ASCII));
      return true;
    } catch (IOException unread) {
      return false;
    }
  }

  /** Returns false if the program can't write to its queue. */
  private boolean queued(String mail) throws IOException, InterruptedException {
    Process sending = new ProcessBuilder(program, "-i", "-t").redirectErrorStream(true).start();
    try {
      boolean written = write(mail, sending);
      var output = new StringBuilder();
      for (int look = 0; look < SECONDS * LOOKS_PER_SECOND; look++) {
        boolean ended = sending.waitFor(1000 / LOOKS_PER_SECOND, TimeUnit.MILLISECONDS);
        var in = sending.getInputStream();
        byte[] more = in.readNBytes(Math.clamp(MOST_OUTPUT - output.length(), 0, in.available()));
        output.append(new String(more, StandardCharsets.UTF_8));
        if (ended && sending.exitValue() == 0) {
          if (!written) {
            throw new IOException(program + " ended without reading the mail");
          }
          return true;
        }
        if (output.indexOf(QUEUE_ERROR) >= 0) {
          return false;
        }
        if (ended) {
          String why =
              program + " ended with " + sending.exitValue() + ": " + output.toString().strip();
          throw sending.exitValue() == LATER ? new IOException(why) : new NoticeRefused(why);
        }
      }
      throw new InterruptedIOException(program + " did not accept it within " + SECONDS + " s");
    } finally {
      if (sending.isAlive()) {
        sending.descendants().forEach(ProcessHandle::destroyForcibly);
      }
      sending.destroyForcibly();
    }
  }
}
