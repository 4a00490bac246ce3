package pivm.engine.report.notice;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends mail through the local mail system, which every Proxmox node has. The mail system queues
 * messages while the receiving server is unavailable.
 *
 * @param program {@code sendmail} or a compatible program
 */
record LocalMail(String program, List<String> to) implements NoticeChannel {
  private static final long SECONDS = 30;

  /** {@code EX_TEMPFAIL} of sysexits.h. */
  private static final int LATER = 75;

  @Override
  public String name() {
    return "mail to " + String.join(", ", to);
  }

  @Override
  public void send(Notice notice, String cluster) throws IOException, InterruptedException {
    Process sending = new ProcessBuilder(program, "-i", "-t").redirectErrorStream(true).start();
    try {
      try (var out = sending.getOutputStream()) {
        out.write(NoticeMail.of(notice, cluster, to, "\n").getBytes(StandardCharsets.US_ASCII));
      }
      if (!sending.waitFor(SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(program + " did not accept it within " + SECONDS + " s");
      }
      if (sending.exitValue() != 0) {
        String output =
            new String(sending.getInputStream().readNBytes(500), StandardCharsets.UTF_8).strip();
        String why = program + " ended with " + sending.exitValue() + ": " + output;
        throw sending.exitValue() == LATER ? new IOException(why) : new NoticeRefused(why);
      }
    } finally {
      sending.destroyForcibly();
    }
  }
}
